import type { EventId } from '../../../protocols/ids.ts';
import { standsFor } from '../../../protocols/lent-work.ts';
import { isReviewOf, type ReviewedHead } from '../../policy/review.ts';
import { type HeadState, outdates } from '../../policy/supersede.ts';
import { isEnded, type Story, type Task } from '../../replica/tables/event-history.ts';
import { holderOf } from '../task/holders.ts';

/**
 * How far one general is with a review.
 *
 * - idle: nobody has taken it
 * - taken: it is in an inbox
 * - begun
 * - done
 * - ended: it ended without a result and may be requested again
 */
export type Progress = 'idle' | 'taken' | 'begun' | 'done' | 'ended';

/** An event that asked for a review. */
export interface ReviewAsk extends ReviewedHead {
  readonly eventId: EventId;
  /** Position among the events of its subject. */
  readonly number: number;
  readonly progress: ReadonlyMap<string, Progress>;
  /** Undefined if the event is no longer stored here. */
  readonly state: HeadState | undefined;
}

/**
 * Returns the event for which a general reviews a head or has reviewed it, so that another request for the same review
 * adds nothing. A review that nobody has begun does not count once another head was requested, because it may be given
 * up for that one. `isAgain`: a person asks for a new review, so finished ones do not count.
 */
export function reviewedFor(
  general: string,
  wanted: ReviewedHead,
  asks: readonly ReviewAsk[],
  { isAgain = false }: { readonly isAgain?: boolean } = {},
): EventId | undefined {
  const holds = (ask: ReviewAsk): boolean => {
    const progress = ask.progress.get(general);
    if (progress === 'done') return !isAgain;
    return progress === 'begun' || ((progress === 'idle' || progress === 'taken') && isLastHead(ask, asks));
  };
  return asks.find((ask) => isSameHead(ask, wanted) && holds(ask))?.eventId;
}

function isLastHead(ask: ReviewAsk, asks: readonly ReviewAsk[]): boolean {
  return !asks.some((other) => other.number > ask.number && !isSameHead(other, ask));
}

/**
 * Returns the event that makes an untaken review needless: it has the same head reviewed, or it brought the newest
 * head. Of several untaken reviews of one head, the first stays, as in `reviewedFor`. So two owners that decided on
 * both sides of a partition never leave the same review to each other.
 * @param newest undefined if unknown: the order of the events decides
 */
export function successorOf(
  general: string,
  own: ReviewAsk,
  asks: readonly ReviewAsk[],
  newest?: ReviewedHead,
): EventId | undefined {
  const isPreferred = (ask: ReviewAsk): boolean => {
    const isLast = isLastHead(ask, asks);
    if (isLast !== isLastHead(own, asks)) return isLast;
    return (ask.number - own.number || (ask.eventId < own.eventId ? -1 : 1)) < 0;
  };
  const replaces = (ask: ReviewAsk): boolean => {
    const progress = ask.progress.get(general);
    if (ask.eventId === own.eventId || progress === undefined || progress === 'ended') return false;
    if (isSameHead(ask, own)) {
      return progress === 'idle' ? isPreferred(ask) : progress !== 'taken' || isLastHead(ask, asks);
    }
    return outdates(ask, own, newest);
  };
  return asks.filter(replaces).sort((a, b) => b.number - a.number)[0]?.eventId;
}

export function isSameHead(a: ReviewedHead, b: ReviewedHead): boolean {
  return a.head === b.head && a.base === b.base;
}

/** @param isGivenUp true if the task's end is decided but not recorded yet */
export function progressOf(
  general: string,
  head: string,
  story: Story,
  isGivenUp: (task: Task) => boolean = () => false,
): Progress {
  const tasks = story.tasks.filter((task) => standsFor(task.plan, general));
  const isNeedless = (task: Task) => task.superseded !== undefined || isGivenUp(task);
  if (tasks.some(({ done }) => done !== undefined && isReviewOf(head, done.result))) return 'done';
  const open = tasks.filter((task) => !isEnded(task) && !isGivenUp(task));
  if (open.some(({ attempts }) => attempts.some(({ failed }) => failed === undefined))) return 'begun';
  if (open.some((task) => holderOf(task) !== undefined)) return 'taken';
  // Another owner settled the event without knowing these tasks: nobody offers them any more.
  if (story.settled !== undefined) return 'ended';
  // What replaced the task in one cluster also replaces the one that another cluster has no node for.
  const isWaiting =
    story.distribution?.waiting.some((waiting) => waiting.general === general) === true && !tasks.some(isNeedless);
  return open.length > 0 || isWaiting ? 'idle' : 'ended';
}
