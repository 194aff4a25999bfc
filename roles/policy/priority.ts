import { BACKGROUND_SHARE, PRIORITIES, type Priority, PrioritySchema } from '#protocols/work/dispatch.ts';
import { isQuestionSubject } from '#protocols/work/question.ts';

/** Returns the rank of a priority: 0 comes first. */
export function priorityRank(priority: Priority): number {
  return PRIORITIES.indexOf(priority);
}

/**
 * After this long a waiting task counts as one class more urgent, so that none starves: `background` precedes a `high`
 * that came 90 min later. A shorter time erases the priorities in a long queue, a longer one lets the least urgent wait
 * longer. Five of them must fit within the deadline of a task (24 h).
 */
export const AGEING_MS = 30 * 60_000;

/**
 * Returns the rank of a waiting task, lower first: its priority minus its ageing credit. All tasks age alike, so two
 * waiting tasks never change their order and a queue need not be re-sorted.
 * @param waitedMs monotonic milliseconds since it began to wait
 */
export function effectiveRank(priority: Priority, waitedMs: number): number {
  return priorityRank(priority) - waitedMs / AGEING_MS;
}

/** Sorts more urgent priorities first. */
export function comparePriority(a: Priority, b: Priority): number {
  return priorityRank(a) - priorityRank(b);
}

/** Returns the most urgent priority; `normal` for an empty list. */
export function highestPriority(priorities: readonly Priority[]): Priority {
  return [...priorities].sort(comparePriority)[0] ?? 'normal';
}

/** Returns a priority read from a record; one that only a newer version knows counts as `normal`. */
export function parsePriority(text: string | undefined): Priority {
  const parsed = PrioritySchema.safeParse(text);
  return parsed.success ? parsed.data : 'normal';
}

/** That of an operator's question, which the questions that its general asks inherit. */
export const INTERACTIVE_PRIORITY: Priority = 'blocker';

/** Whether a person waits for a task. Such tasks have a capacity of their own, so that a full queue does not block them. */
export function isInteractive({
  subject,
  priority,
}: {
  readonly subject: string;
  readonly priority: Priority;
}): boolean {
  return priority === INTERACTIVE_PRIORITY && isQuestionSubject(subject);
}

/** Returns how many of `limit` places background work may take: at least one. */
export function limitBackground(limit: number): number {
  return Math.max(1, Math.floor(limit * BACKGROUND_SHARE));
}
