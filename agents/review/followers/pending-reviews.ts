import type { MeshEvent } from '#protocols/events/event.ts';
import { timestamp } from '#protocols/time.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { Follower } from '#roles/background/follower.ts';
import type { FollowerParts } from '#roles/orchestrator/capability.ts';
import type { CommittedRecord } from '#roles/ports/store/journal.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import { listOpenPullsAt } from '../queries/commit-pulls.ts';
import { appendRetry, requestReviewNow } from '../queries/retry-review.ts';
import { deriveRetryId, type RetriedTask } from '../queries/review-retry.ts';
import { toPendingReview } from '../tables/pending-reviews.ts';
import { dropReplacedDeadLetters } from './replaced-dead-letters.ts';
import { findReturnedHead } from './returned-head.ts';
import { findRerunCommit } from './review-rerun.ts';

export type PendingReviewsParts = Pick<FollowerParts, 'journal' | 'tables' | 'runtime' | 'isOwner'>;

type PendingReview = Omit<Row<'owed_reviews'>, 'epoch' | 'seq'> & Pick<RetriedTask, 'team'>;

/** Minimum delay from a failure to its retry, and from a start to the first one: the node must discover the others. */
const MIN_WAIT_MS = 15_000;
/** Interval at which a node that does not own the subject checks whether the owner has retried, or is down. */
const STANDBY_POLL_MS = 60_000;
/** Recent events that a starting node searches for a "Re-run" that no node has executed. */
const CATCH_UP_EVENTS = 500;

/**
 * Retries incomplete reviews (W10): at the time that their result names, or as soon as the model may be available
 * again. Also requests a review for a head that has returned, and after "Re-run" on its check. The request is an event
 * whose id is derived from the task, so several owners make one request.
 */
export class PendingReviews extends Follower {
  readonly #parts: PendingReviewsParts;
  /** By the id of their retry, with its time on the monotonic clock. */
  readonly #pending = new Map<string, { readonly review: PendingReview; readonly dueAt: number }>();

  constructor(parts: PendingReviewsParts) {
    super('cannot retry a pending review', parts.runtime);
    this.#parts = parts;
  }

  protected async catchUp(): Promise<void> {
    const { tables } = this.#parts;
    for (const [, review] of await rangeRows(tables, 'owed_reviews')) {
      const isRestarted = (getRow(tables, 'cards', review.origin)?.at ?? 0) > review.at;
      if (getRow(tables, 'ids', deriveRetryId(review)) === undefined) this.#schedule(review, isRestarted);
    }
    for (const [, { eventId, type, at }] of await rangeRows(tables, 'events', { limit: CATCH_UP_EVENTS })) {
      const { event } = type.endsWith('.rerequested') ? await loadEventHistory(eventId, this.#parts) : {};
      if (event !== undefined) this.schedule(`re-run ${eventId}`, () => this.#rerun(event, at));
    }
  }

  onCommit({ position, decoded, own }: CommittedRecord): void {
    if (!decoded.ok) return;
    const { record } = decoded;
    if (record.type === 'event' && findRerunCommit(record.event))
      this.schedule(`re-run ${record.event.id}`, () => this.#rerun(record.event, record.at));
    // A node that has started again may have a new key. Later cards, such as those after an apply, change no key.
    if (record.type === 'card' && position.seq === 0)
      this.#expedite(({ origin, at }) => origin === position.origin && at < record.at);
    const isKnownHead = record.type === 'distribution' && record.reviewedFor !== undefined;
    if (isKnownHead && record.kind === 'pr_updated') this.#checkReturnedHead(record.subject);
    if (record.type === 'settled' && own && this.#parts.tables.get('review_ends', record.eventId))
      this.schedule(`dead letters before ${record.eventId}`, () =>
        dropReplacedDeadLetters(record.eventId, this.#parts),
      );
    if (record.type !== 'done') return;
    if (record.result.review !== undefined)
      this.#checkReturnedHead(getEventRow(record.eventId, this.#parts.tables)?.subject);
    const review = toPendingReview({ position, record });
    if (review !== undefined) this.#schedule(review, false);
    const { general, cluster, incomplete } = record.result;
    if (!getAnswerer(record.result).judges || incomplete !== undefined) return;
    this.#expedite((each) => each.general === general && each.cluster === cluster && each.at < record.at);
  }

  /** Retries only what had failed before the click, so every orchestrator can do it, and at each start. */
  async #rerun(event: MeshEvent, at: number): Promise<void> {
    const sha = findRerunCommit(event);
    for (const subject of sha === undefined ? [] : await listOpenPullsAt(event, sha, this.#parts.tables))
      await requestReviewNow(subject, this.#parts, ({ since }) => since <= at);
  }

  #checkReturnedHead(subject: string | undefined): void {
    if (subject !== undefined) this.schedule(subject, () => this.#scheduleReturn(subject));
  }

  async #scheduleReturn(subject: string): Promise<void> {
    const returned = await findReturnedHead(subject, this.#parts);
    if (returned === undefined) return;
    const { eventId, head, outdated } = returned;
    const at = timestamp(this.#parts.runtime);
    for (const { slot, general, done, plan } of outdated) {
      if (done === undefined) continue;
      const { cluster } = done.result;
      const task = { eventId, slot, general, cluster, head, team: plan.team };
      this.#schedule({ ...task, origin: done.by, at, cause: '', retryAt: at }, false);
    }
  }

  #expedite(isRecovered: (review: PendingReview) => boolean): void {
    for (const { review } of this.#pending.values()) if (isRecovered(review)) this.#schedule(review, true);
  }

  #schedule(review: PendingReview, isLikelyRecovered: boolean): void {
    const { runtime } = this.#parts;
    if (!this.isRunning) return;
    const id = deriveRetryId(review);
    // Never longer than the result intended, whatever this node's clock says.
    const remainingMs = Math.min(review.retryAt - runtime.wall(), review.retryAt - review.at);
    const wait = isLikelyRecovered && review.cause === 'model' ? MIN_WAIT_MS : Math.max(MIN_WAIT_MS, remainingMs);
    const dueAt = Math.min(runtime.monotonic() + wait, this.#pending.get(id)?.dueAt ?? Number.POSITIVE_INFINITY);
    this.#pending.set(id, { review, dueAt });
    this.schedule(id, () => this.#requestOrStandBy(id), dueAt - runtime.monotonic());
  }

  async #requestOrStandBy(id: string): Promise<number | undefined> {
    const { review } = this.#pending.get(id) ?? {};
    if (review !== undefined && !(await this.#requestRetry(review))) return STANDBY_POLL_MS;
    this.#pending.delete(id);
    return undefined;
  }

  /** @returns whether nothing is left to do */
  async #requestRetry(review: PendingReview): Promise<boolean> {
    const { tables, isOwner } = this.#parts;
    const { event } = await loadEventHistory(review.eventId, this.#parts);
    if (event === undefined || getRow(tables, 'ids', deriveRetryId(review)) !== undefined) return true;
    const asks = Object.values(getRow(tables, 'reviews', event.subject) ?? {});
    const [newest] = asks
      .filter(({ generals }) => generals.includes(review.general))
      .sort((a, b) => b.number - a.number);
    // The review of a newer head starts from the last complete one, so it covers this.
    if (newest !== undefined && newest.at > review.at && newest.head !== review.head) return true;
    if (!isOwner(event.subject)) return false;
    await appendRetry(review, this.#parts);
    return true;
  }
}
