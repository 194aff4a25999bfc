import { type EventId, generalOfSlot, type SlotId } from '#protocols/ids.ts';
import { isSlotOfReviewer } from '#protocols/orgs/lent-work.ts';
import { findHolder } from '#roles/orchestrator/task/holders.ts';
import { coversHead, type ReviewedHead } from '#roles/policy/review.ts';
import { type HeadState, outdates } from '#roles/policy/supersede.ts';
import { type EventHistory, isEnded, type Task } from '#roles/replica/tables/event-history.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import { isTaskOf } from '../queries/review-tasks.ts';
import type { ReviewEnd } from '../tables/review-ends.ts';

/**
 * How far one general is with a review.
 *
 * - idle: nobody has taken it
 * - taken: it is in an inbox
 * - begun
 * - done
 * - ended: it ended without a result and may be requested again
 */
export type RequestProgress = 'idle' | 'taken' | 'begun' | 'done' | 'ended';

/** An event that asked for a review. */
export interface ReviewRequest extends ReviewedHead {
  readonly eventId: EventId;
  /** Position among the events of its subject. */
  readonly number: number;
  readonly progress: ReadonlyMap<string, RequestProgress>;
  /** Undefined if the event is no longer stored here. */
  readonly state: HeadState | undefined;
}

/**
 * Returns the event for which a general reviews a head or has reviewed it, so that another request for the same review
 * adds nothing. A review that has not started does not count after another head was requested, because that one may
 * supersede it. `isAgain`: a person requests a new review, so finished ones do not count.
 */
export function findCoveringEvent(
  general: string,
  wanted: ReviewedHead,
  requests: readonly ReviewRequest[],
  { isAgain = false }: { readonly isAgain?: boolean } = {},
): EventId | undefined {
  const covers = (request: ReviewRequest): boolean => {
    const progress = request.progress.get(general);
    if (progress === 'done') return !isAgain;
    return progress === 'begun' || ((progress === 'idle' || progress === 'taken') && isLastHead(request, requests));
  };
  return requests.find((request) => isSameHead(request, wanted) && covers(request))?.eventId;
}

function isLastHead(request: ReviewRequest, requests: readonly ReviewRequest[]): boolean {
  return !requests.some((other) => other.number > request.number && !isSameHead(other, request));
}

/**
 * Returns the event that supersedes an untaken review: it has the same head reviewed, or it brought the newest head. Of
 * several untaken reviews of one head, the first stays, as in `findCoveringEvent`. So two owners that decided on both
 * sides of a partition never leave the same review to each other.
 * @param newest undefined if unknown: the order of the events decides
 */
export function findSuccessor(
  general: string,
  own: ReviewRequest,
  requests: readonly ReviewRequest[],
  newest?: ReviewedHead,
): EventId | undefined {
  const isPreferred = (request: ReviewRequest): boolean => {
    const isLast = isLastHead(request, requests);
    if (isLast !== isLastHead(own, requests)) return isLast;
    return (request.number - own.number || (request.eventId < own.eventId ? -1 : 1)) < 0;
  };
  const replaces = (request: ReviewRequest): boolean => {
    const progress = request.progress.get(general);
    if (request.eventId === own.eventId || progress === undefined || progress === 'ended') return false;
    if (isSameHead(request, own)) {
      return progress === 'idle' ? isPreferred(request) : progress !== 'taken' || isLastHead(request, requests);
    }
    return outdates(request, own, newest);
  };
  return requests.filter(replaces).sort((a, b) => b.number - a.number)[0]?.eventId;
}

export function isSameHead(a: ReviewedHead, b: ReviewedHead): boolean {
  return a.head === b.head && a.base === b.base;
}

/** @param isGivenUp true if the task's end is decided but not recorded yet */
export function deriveProgress(
  general: string,
  head: string,
  history: EventHistory,
  isGivenUp: (task: Task) => boolean = () => false,
): RequestProgress {
  const reviewers = history.distribution?.review?.generals ?? [];
  const tasks = history.tasks.filter((task) => isSlotOfReviewer(task.plan, general, reviewers));
  const isSuperseded = (task: Task) => task.superseded !== undefined || isGivenUp(task);
  if (
    tasks.some(
      ({ done }) => done !== undefined && coversHead({ head, base: history.distribution?.review?.base }, done.result),
    )
  )
    return 'done';
  const open = tasks.filter((task) => !isEnded(task) && !isGivenUp(task));
  if (open.some(({ attempts }) => attempts.some(({ failed }) => failed === undefined))) return 'begun';
  if (open.some((task) => findHolder(task) !== undefined)) return 'taken';
  // Another owner settled the event without knowing these tasks: nobody offers them any more.
  if (history.settled !== undefined) return 'ended';
  // What replaced the task in one cluster also replaces the one that another cluster has no node for.
  const isWaiting =
    history.distribution?.waiting.some((waiting) => waiting.general === general) === true && !tasks.some(isSuperseded);
  return open.length > 0 || isWaiting ? 'idle' : 'ended';
}

/** For an event whose records have expired. compat: 0.2.0 recorded no end, so a missing end counts as done. */
export function deriveExpiredProgress(general: string, head: string, row?: Row<'review_ends'>): RequestProgress {
  const ends = Object.entries<ReviewEnd>(row?.ends ?? {}).flatMap(([slot, end]) =>
    isTaskOf(generalOfSlot(slot as SlotId), general) ? [end] : [],
  );
  const hasReviewed = (end: ReviewEnd) =>
    ['complete', 'incomplete'].includes(end.outcome) && (end.head ?? head) === head;
  return ends.length === 0 || ends.some(hasReviewed) ? 'done' : 'ended';
}
