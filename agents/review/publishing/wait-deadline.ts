import { hasTrait } from '#protocols/generals.ts';
import { type EventHistory, findLastFailure, isEnded, type Task } from '#roles/replica/tables/event-history.ts';

export interface WaitDeadlineOptions {
  /** Wall clock. */
  readonly now: number;
  /** Whether a live node accepts work for that general. */
  readonly isOffered: (general: string) => boolean;
}

/** Time for a review, including some queueing. A task that takes longer is usually waiting for people. */
const REVIEW_WAIT_MS = 900_000;
/** A node that has just started has discovered few peers. */
const DISCOVERY_GRACE_MS = 30_000;

/** Returns the wall-clock time until which to wait for other reviews; 0 if none is in progress. */
export function computeWaitDeadline(open: readonly EventHistory[], options: WaitDeadlineOptions): number {
  const deadlines = open.flatMap((history) => history.tasks.map((task) => computeTaskDeadline(task, history, options)));
  return Math.max(0, ...deadlines.filter((end) => end > options.now));
}

function computeTaskDeadline(
  task: Task,
  { receivedAt = 0, distribution }: EventHistory,
  { now, isOffered }: WaitDeadlineOptions,
): number {
  if (isEnded(task) || task.plan.isSecondOpinion) return 0;
  // The developer responds to reviews with code, which may take an hour, and reviews nothing itself.
  if (hasTrait(task.general, 'develops')) return 0;
  // Replies and proposals are no part of the review.
  if (distribution?.counted?.generals.includes(task.general)) return 0;
  const { state, accepted, attempts } = task;
  const since = Math.max(receivedAt, distribution?.at ?? 0, accepted?.at ?? 0, attempts.at(-1)?.startedAt ?? 0);
  if (state === 'offered' && !isOffered(task.general)) return since + DISCOVERY_GRACE_MS;
  const failure = state === 'failed' ? findLastFailure(task) : undefined;
  // The task waits for a service, or for the next day's budget.
  if (failure?.away !== undefined || (failure?.notBefore ?? 0) > now) return 0;
  return since + REVIEW_WAIT_MS;
}
