import { BoundedMap } from '#lib/bounded-map.ts';
import { hasTrait } from '#protocols/generals.ts';
import { comparePositions, type EventId, EventIdSchema, generalOfSlot, SlotIdSchema } from '#protocols/ids.ts';
import type { OfferedGeneral } from '#protocols/presence.ts';
import type { Result } from '#protocols/work/result.ts';
import type { InboxTask } from '#roles/general/tasks/inbox.ts';
import type { RedundancyRule } from '#roles/general/tasks/successor.ts';
import { coversHead, getHeadToReview, isResumedReview } from '#roles/policy/review.ts';
import { getReviewHeadState, outdates } from '#roles/policy/supersede.ts';
import { KEY_SEPARATOR } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadFacts } from '#roles/replica/queries/event-histories.ts';
import { filterByType } from '#roles/replica/tables/event-history.ts';
import { listRecordPositions } from '#roles/replica/tables/record-positions.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { pickNewestHead } from '../tables/reviews.ts';

/** The part of a task that matters here. */
export type ReviewTask = Pick<InboxTask, 'eventId' | 'general' | 'subject' | 'number' | 'event'>;

/** Lets a general skip a review that it has accepted, if the head is reviewed or outdated by then. */
export function skipRedundantReviews(generals: readonly OfferedGeneral[], parts: EventHistoryParts): RedundancyRule {
  const own = new OwnReviews();
  // A task that has started here continues.
  const findOwn = (task: InboxTask) => (task.lastOwn === undefined ? own.for(task) : undefined);
  return {
    start: () => own.load(generals, parts),
    appliesTo: (task) => isReview(task, generals),
    mayBeRedundant: (task) => findOwn(task) !== undefined || findDuplicateRequests(task, parts.tables).length > 0,
    findSuccessor: (task, inbox) => findOwn(task) ?? findSupersedingReview(task, inbox, parts),
    onDone: (task, result) => own.add(task, result),
  };
}

/** Whether a task reviews a head of a pull request, and no person or replay asked for it. */
export function isReview({ general, event }: ReviewTask, generals: readonly OfferedGeneral[]): boolean {
  return isReviewer(general, generals) && getHeadToReview(event) !== undefined;
}

function isReviewer(general: string, generals: readonly OfferedGeneral[]): boolean {
  return hasTrait(general, 'reviews-commits') || generals.some(({ name, reviews }) => name === general && reviews);
}

/**
 * Returns the event for which the general reviews a newer head, or has reviewed the same one. This review is then
 * redundant.
 */
export async function findSupersedingReview(
  task: ReviewTask,
  inbox: readonly ReviewTask[],
  parts: EventHistoryParts,
): Promise<EventId | undefined> {
  return findNewerReview(task, inbox, parts) ?? (await findCompletedReview(task, parts));
}

/** Exceeds the number of concurrent reviews. */
const MAX_REMEMBERED_REVIEWS = 1_000;

/**
 * Remembers the heads that this node has reviewed, with the requesting event. During a partition, a node may have a
 * review without the decision that tells other nodes about it.
 */
export class OwnReviews {
  readonly #done = new BoundedMap<string, EventId>(MAX_REMEMBERED_REVIEWS);

  /** Adds the reviews of earlier boots whose decision has not arrived here. */
  async load(generals: readonly OfferedGeneral[], parts: EventHistoryParts): Promise<void> {
    const ended = (await rangeRows(parts.tables, 'ended')).toSorted(([, a], [, b]) => comparePositions(b, a));
    for (const [key, position] of ended.slice(0, MAX_REMEMBERED_REVIEWS).reverse()) {
      const [id, slotId] = key.split(KEY_SEPARATOR);
      const [eventId, slot] = [EventIdSchema.parse(id), SlotIdSchema.parse(slotId)];
      const general = generalOfSlot(slot);
      // Nearly every decision is here, which saves reading the log.
      const isDecided = listRecordPositions(eventId, parts.tables, { types: ['distribution'] }).length > 0;
      if (isDecided || !isReviewer(general, generals)) continue;
      const decoded = await parts.journal.read(position);
      if (!decoded?.ok || decoded.record.type !== 'done') continue;
      const { result } = decoded.record;
      const facts = await loadFacts(eventId, parts, { types: ['event', 'accepted'] });
      const [accepted] = filterByType(facts, 'accepted').filter(({ record }) => record.slot === slot);
      const event = filterByType(facts, 'event')[0]?.record.event ?? accepted?.record.event;
      if (accepted === undefined || event === undefined) continue;
      const { subject, number } = accepted.record;
      this.add({ eventId, general, subject, number, event }, result);
    }
  }

  /** Adds the result of a task, if that was a review. */
  add(task: ReviewTask | undefined, result: Result): void {
    const wanted = task && getHeadToReview(task.event);
    if (task === undefined || wanted === undefined || !coversHead(wanted, result)) return;
    this.#done.set(headKey(task), task.eventId);
  }

  /** Returns another event for which the same head was reviewed. */
  for(task: ReviewTask): EventId | undefined {
    if (isResumedReview(task.event)) return undefined;
    const by = this.#done.get(headKey(task));
    return by === task.eventId || getHeadToReview(task.event) === undefined ? undefined : by;
  }
}

function headKey({ general, subject, event }: ReviewTask): string {
  const { base = '', head = '' } = getHeadToReview(event) ?? {};
  return [general, subject, base, head].join('\n');
}

function findNewerReview(
  { general, subject, number, event }: ReviewTask,
  inbox: readonly ReviewTask[],
  { tables }: EventHistoryParts,
): EventId | undefined {
  const older = { state: getReviewHeadState(event), number };
  const newest = pickNewestHead(getRow(tables, 'pull_heads', subject));
  const newer = inbox.filter(
    (each) =>
      each.general === general &&
      each.subject === subject &&
      outdates({ state: getReviewHeadState(each.event), number: each.number }, older, newest),
  );
  return newer.sort((a, b) => b.number - a.number)[0]?.eventId;
}

async function findCompletedReview(task: ReviewTask, parts: EventHistoryParts): Promise<EventId | undefined> {
  for (const other of findDuplicateRequests(task, parts.tables)) {
    const ends = await loadFacts(other, parts, { types: ['done'] });
    const wanted = getHeadToReview(task.event) ?? {};
    const isDone = ends.some(
      ({ record }) =>
        record.type === 'done' && generalOfSlot(record.slot) === task.general && coversHead(wanted, record.result),
    );
    if (isDone) return other;
  }
  return undefined;
}

function findDuplicateRequests(
  { eventId, general, subject, event }: ReviewTask,
  tables: EventHistoryParts['tables'],
): EventId[] {
  const wanted = getHeadToReview(event);
  if (wanted === undefined || isResumedReview(event)) return [];
  const requests = Object.entries(getRow(tables, 'reviews', subject) ?? {});
  return requests.flatMap(([id, { base, head, generals }]) => {
    const isSame = base === wanted.base && head === wanted.head && generals.includes(general);
    return isSame && id !== eventId ? [EventIdSchema.parse(id)] : [];
  });
}
