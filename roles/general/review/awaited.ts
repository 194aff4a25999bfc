import { isEnded, lastFailureOf, type Story, type Task } from '../../replica/tables/event-history.ts';

export interface AwaitedOptions {
  /** Wall clock. */
  readonly now: number;
  /** Whether a live node accepts work for that general. */
  readonly isOffered: (general: string) => boolean;
}

/** Time for a review, with some time in a queue. What takes longer mostly waits for people. */
const WORK_MS = 900_000;
/** A node that has just started knows few others. */
const HEARING_MS = 30_000;
/** The developer answers reviews with code, which may take an hour, and reviews nothing. */
const NO_REVIEWER = 'developer-general';

/** Returns the wall clock until which to wait for other reviews; 0 if none is under way. */
export function awaitedUntil(open: readonly Story[], options: AwaitedOptions): number {
  const ends = open.flatMap((story) => story.tasks.map((task) => endOf(task, story, options)));
  return Math.max(0, ...ends.filter((end) => end > options.now));
}

function endOf(task: Task, { receivedAt = 0, distribution }: Story, { now, isOffered }: AwaitedOptions): number {
  if (isEnded(task) || task.general === NO_REVIEWER) return 0;
  const { state, accepted, attempts } = task;
  const since = Math.max(receivedAt, distribution?.at ?? 0, accepted?.at ?? 0, attempts.at(-1)?.startedAt ?? 0);
  if (state === 'offered' && !isOffered(task.general)) return since + HEARING_MS;
  const failure = state === 'failed' ? lastFailureOf(task) : undefined;
  // The task waits for a service, or for the next day's budget.
  if (failure?.away !== undefined || (failure?.notBefore ?? 0) > now) return 0;
  return since + WORK_MS;
}
