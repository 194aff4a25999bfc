import { errorMessage } from '../../../protocols/errors.ts';
import { timestamp } from '../../../protocols/time.ts';
import { deriveRetryId } from '../../policy/review-retry.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { CommittedRecord, Journal } from '../../ports/store/journal.ts';
import { type EventHistoryParts, loadEventHistory } from '../../replica/queries/event-histories.ts';
import { appendRetry } from '../../replica/queries/retry-review.ts';
import { getEventRow } from '../../replica/queries/subject-events.ts';
import { toOwedReview } from '../../replica/tables/pending-reviews.ts';
import { getRow, type Row, rangeRows } from '../../replica/tables/rows.ts';
import { DelayQueue } from '../delay-queue.ts';
import { findReturnedHead } from './returned-head.ts';

export interface OwedReviewsParts extends EventHistoryParts {
  readonly journal: EventHistoryParts['journal'] & Pick<Journal, 'append'>;
  readonly runtime: Runtime;
  /** Whether this node owns the subject. */
  readonly isOwner: (subject: string) => boolean;
}

type OwedReview = Omit<Row<'owed_reviews'>, 'epoch' | 'seq'>;

/** Minimum delay from a failure to its retry, and from a start to the first one: the node must discover the others. */
const MIN_WAIT_MS = 15_000;
/** Interval at which a node that does not own the subject checks whether the owner has retried, or is gone. */
const STANDBY_POLL_MS = 60_000;

/**
 * Retries incomplete reviews (W10): at the time that their result names, or as soon as the model may be available
 * again. Also requests a review for a head that has returned. The request is an event whose id is derived from the
 * task, so several owners make one request.
 */
export class OwedReviews {
  readonly #parts: OwedReviewsParts;
  /** By the id of their retry, with its time on the monotonic clock. */
  readonly #owed = new Map<string, { readonly owed: OwedReview; readonly dueAt: number }>();
  readonly #due: DelayQueue;
  readonly #inFlight = new Set<Promise<void>>();
  #isRunning = false;

  constructor(parts: OwedReviewsParts) {
    this.#parts = parts;
    this.#due = new DelayQueue(parts.runtime, (id) => this.#track(this.#requestOrStandBy(id)));
  }

  async start(): Promise<void> {
    const { tables } = this.#parts;
    this.#isRunning = true;
    for (const [, owed] of await rangeRows(tables, 'owed_reviews')) {
      const isRestarted = (getRow(tables, 'cards', owed.origin)?.at ?? 0) > owed.at;
      if (getRow(tables, 'ids', deriveRetryId(owed)) === undefined) this.#schedule(owed, isRestarted);
    }
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    this.#due.stop();
    await Promise.all(this.#inFlight);
  }

  onCommit({ position, decoded }: CommittedRecord): void {
    if (!decoded.ok) return;
    const { record } = decoded;
    // A node that has started again may have a new key.
    if (record.type === 'card') this.#expedite(({ origin, at }) => origin === position.origin && at < record.at);
    const isKnownHead = record.type === 'distribution' && record.reviewedFor !== undefined;
    if (isKnownHead && record.kind === 'pr_updated') this.#checkReturnedHead(record.subject);
    if (record.type !== 'done') return;
    if (record.result.review !== undefined)
      this.#checkReturnedHead(getEventRow(record.eventId, this.#parts.tables)?.subject);
    const owed = toOwedReview({ position, record });
    if (owed !== undefined) this.#schedule(owed, false);
    const { general, cluster, engine, incomplete } = record.result;
    if (engine !== 'model' || incomplete !== undefined) return;
    this.#expedite((each) => each.general === general && each.cluster === cluster && each.at < record.at);
  }

  #checkReturnedHead(subject: string | undefined): void {
    if (subject !== undefined && this.#isRunning) this.#track(this.#scheduleReturn(subject));
  }

  async #scheduleReturn(subject: string): Promise<void> {
    const returned = await findReturnedHead(subject, this.#parts);
    if (returned === undefined) return;
    const { eventId, head, outdated } = returned;
    const at = timestamp(this.#parts.runtime);
    for (const { slot, general, done } of outdated) {
      if (done === undefined) continue;
      const { cluster } = done.result;
      this.#schedule({ origin: done.by, at, eventId, slot, general, cluster, head, cause: '', retryAt: at }, false);
    }
  }

  #expedite(isRecovered: (owed: OwedReview) => boolean): void {
    for (const { owed } of this.#owed.values()) if (isRecovered(owed)) this.#schedule(owed, true);
  }

  #schedule(owed: OwedReview, isLikelyRecovered: boolean): void {
    const { runtime } = this.#parts;
    if (!this.#isRunning) return;
    const id = deriveRetryId(owed);
    // Never longer than the result intended, whatever this node's clock says.
    const remainingMs = Math.min(owed.retryAt - runtime.wall(), owed.retryAt - owed.at);
    const wait = isLikelyRecovered && owed.cause === 'model' ? MIN_WAIT_MS : Math.max(MIN_WAIT_MS, remainingMs);
    const dueAt = Math.min(runtime.monotonic() + wait, this.#owed.get(id)?.dueAt ?? Number.POSITIVE_INFINITY);
    this.#owed.set(id, { owed, dueAt });
    this.#due.set(id, dueAt);
  }

  #track(work: Promise<void>): void {
    const tracked = work
      .catch((error: unknown) =>
        this.#parts.runtime.log.error({ problem: errorMessage(error) }, 'cannot ask for a review again'),
      )
      .finally(() => this.#inFlight.delete(tracked));
    this.#inFlight.add(tracked);
  }

  async #requestOrStandBy(id: string): Promise<void> {
    const { owed } = this.#owed.get(id) ?? {};
    try {
      if (owed !== undefined && (await this.#requestRetry(owed))) this.#owed.delete(id);
    } finally {
      if (this.#isRunning && this.#owed.has(id)) this.#due.set(id, this.#parts.runtime.monotonic() + STANDBY_POLL_MS);
    }
  }

  /** @returns whether nothing is left to do */
  async #requestRetry(owed: OwedReview): Promise<boolean> {
    const { tables, isOwner } = this.#parts;
    const { event } = await loadEventHistory(owed.eventId, this.#parts);
    if (event === undefined || getRow(tables, 'ids', deriveRetryId(owed)) !== undefined) return true;
    const asks = Object.values(getRow(tables, 'reviews', event.subject) ?? {});
    const [newest] = asks.filter(({ generals }) => generals.includes(owed.general)).sort((a, b) => b.number - a.number);
    // The review of a newer head starts from the last complete one, so it covers this.
    if (newest !== undefined && newest.at > owed.at && newest.head !== owed.head) return true;
    if (!isOwner(event.subject)) return false;
    await appendRetry(owed, this.#parts);
    return true;
  }
}
