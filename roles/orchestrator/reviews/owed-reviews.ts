import { messageOf } from '../../../protocols/errors.ts';
import type { MeshEvent } from '../../../protocols/event.ts';
import { digestOf, type EventId, eventIdOf } from '../../../protocols/ids.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import { timestamp } from '../../../protocols/time.ts';
import { commandsIn } from '../../policy/commands.ts';
import { retryIn } from '../../policy/review.ts';
import type { Committed, Journal } from '../../ports/journal.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { loadStory, type StoryParts } from '../../replica/queries/event-histories.ts';
import { lineOf } from '../../replica/queries/subject-events.ts';
import { owedIn } from '../../replica/tables/owed-reviews.ts';
import { getRow, type Row, rangeRows } from '../../replica/tables/rows.ts';
import { DelayQueue } from '../delay-queue.ts';
import { returnedHeadOf } from './returned-head.ts';

export interface OwedReviewsParts extends StoryParts {
  readonly journal: StoryParts['journal'] & Pick<Journal, 'append'>;
  readonly runtime: Runtime;
  /** Whether this node owns the subject. */
  readonly isOwner: (subject: string) => boolean;
}

type Owed = Omit<Row<'owed_reviews'>, 'epoch' | 'seq'>;

/** Least time from a failure to its retry, and from a start to the first one: the node must hear of the others. */
const MIN_WAIT_MS = 15_000;
/** How often a node that does not own the subject looks whether the owner has asked, or is gone. */
const STAND_BY_MS = 60_000;

/**
 * Asks again for reviews that were not whole (W10): at the time that their result names, or as soon as the model may be
 * back. Also asks for a head that has returned. The request is an event whose id follows from the task, so several owners make one request.
 */
export class OwedReviews {
  readonly #parts: OwedReviewsParts;
  /** By the id of their retry, with its time on the monotonic clock. */
  readonly #owed = new Map<string, { readonly owed: Owed; readonly dueAt: number }>();
  readonly #due: DelayQueue;
  readonly #asking = new Set<Promise<void>>();
  #isRunning = false;

  constructor(parts: OwedReviewsParts) {
    this.#parts = parts;
    this.#due = new DelayQueue(parts.runtime, (id) => this.#track(this.#askOrStandBy(id)));
  }

  async start(): Promise<void> {
    const { tables } = this.#parts;
    this.#isRunning = true;
    for (const [, owed] of await rangeRows(tables, 'owed_reviews')) {
      const isRestarted = (getRow(tables, 'cards', owed.origin)?.at ?? 0) > owed.at;
      if (getRow(tables, 'ids', retryIdOf(owed)) === undefined) this.#schedule(owed, isRestarted);
    }
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    this.#due.stop();
    await Promise.all(this.#asking);
  }

  note({ position, decoded }: Committed): void {
    if (!decoded.ok) return;
    const { record } = decoded;
    // A node that has started again may have a new key.
    if (record.type === 'card') this.#hasten(({ origin, at }) => origin === position.origin && at < record.at);
    const isKnownHead = record.type === 'distribution' && record.reviewedFor !== undefined;
    if (isKnownHead && record.kind === 'pr_updated') this.#noteReturn(record.subject);
    if (record.type !== 'done') return;
    if (record.result.review !== undefined) this.#noteReturn(lineOf(record.eventId, this.#parts.tables)?.subject);
    const owed = owedIn({ position, record });
    if (owed !== undefined) this.#schedule(owed, false);
    const { general, cluster, engine, incomplete } = record.result;
    if (engine !== 'model' || incomplete !== undefined) return;
    this.#hasten((each) => each.general === general && each.cluster === cluster && each.at < record.at);
  }

  #noteReturn(subject: string | undefined): void {
    if (subject !== undefined && this.#isRunning) this.#track(this.#scheduleReturn(subject));
  }

  async #scheduleReturn(subject: string): Promise<void> {
    const returned = await returnedHeadOf(subject, this.#parts);
    if (returned === undefined) return;
    const { eventId, head, outdated } = returned;
    const at = timestamp(this.#parts.runtime);
    for (const { slot, general, done } of outdated) {
      if (done === undefined) continue;
      const { cluster } = done.result;
      this.#schedule({ origin: done.by, at, eventId, slot, general, cluster, head, cause: '', retryAt: at }, false);
    }
  }

  #hasten(isBack: (owed: Owed) => boolean): void {
    for (const { owed } of this.#owed.values()) if (isBack(owed)) this.#schedule(owed, true);
  }

  #schedule(owed: Owed, mayBeBack: boolean): void {
    const { runtime } = this.#parts;
    if (!this.#isRunning) return;
    const id = retryIdOf(owed);
    // Never longer than the result meant, whatever this node's clock says.
    const left = Math.min(owed.retryAt - runtime.wall(), owed.retryAt - owed.at);
    const wait = mayBeBack && owed.cause === 'model' ? MIN_WAIT_MS : Math.max(MIN_WAIT_MS, left);
    const dueAt = Math.min(runtime.monotonic() + wait, this.#owed.get(id)?.dueAt ?? Number.POSITIVE_INFINITY);
    this.#owed.set(id, { owed, dueAt });
    this.#due.set(id, dueAt);
  }

  #track(work: Promise<void>): void {
    const tracked = work
      .catch((error: unknown) =>
        this.#parts.runtime.log.error({ problem: messageOf(error) }, 'cannot ask for a review again'),
      )
      .finally(() => this.#asking.delete(tracked));
    this.#asking.add(tracked);
  }

  async #askOrStandBy(id: string): Promise<void> {
    const { owed } = this.#owed.get(id) ?? {};
    try {
      if (owed !== undefined && (await this.#ask(owed))) this.#owed.delete(id);
    } finally {
      if (this.#isRunning && this.#owed.has(id)) this.#due.set(id, this.#parts.runtime.monotonic() + STAND_BY_MS);
    }
  }

  /** @returns whether nothing is left to do */
  async #ask(owed: Owed): Promise<boolean> {
    const { journal, tables, runtime, isOwner } = this.#parts;
    const { event } = await loadStory(owed.eventId, this.#parts);
    if (event === undefined || getRow(tables, 'ids', retryIdOf(owed)) !== undefined) return true;
    const asks = Object.values(getRow(tables, 'reviews', event.subject) ?? {});
    const [newest] = asks.filter(({ generals }) => generals.includes(owed.general)).sort((a, b) => b.number - a.number);
    // The review of a newer head starts from the last complete one, so it covers this.
    if (newest !== undefined && newest.at > owed.at && newest.head !== owed.head) return true;
    if (!isOwner(event.subject)) return false;
    await journal.append({
      v: WIRE_VERSION,
      type: 'event',
      at: timestamp(runtime),
      event: retryOf(event, owed),
    });
    return true;
  }
}

function retryIdOf({ eventId, slot }: Owed): EventId {
  return eventIdOf('replay', `owed-${digestOf([eventId, slot], 24)}`);
}

/** A replay for one general, in the cluster that the routes chose. Older nodes take it for that. */
function retryOf(event: MeshEvent, owed: Owed): MeshEvent {
  const asked = { generals: [owed.general], clusters: [owed.cluster] };
  const facts = { ...event.data.facts, retryOfHead: owed.head, retry: (retryIn(event)?.number ?? 0) + 1 };
  // A person's commands were executed when they were given.
  const { comment, review, ...withoutWords } = event.data;
  const hasCommands = [comment, review].some((each) => commandsIn(each?.body ?? '').length > 0);
  const data = hasCommands ? withoutWords : event.data;
  return { ...event, id: retryIdOf(owed), causationid: event.id, data: { ...data, asked, facts } };
}
