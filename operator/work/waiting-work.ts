import type { Member } from '../../roles/ports/mesh/roster.ts';
import { listTasks, type TaskListParts } from './task-list.ts';

/** Numbers of tasks and of open events that are read. With more, the counts are lower bounds. */
const MAX_TASKS = 2_000;
const MAX_EVENTS = 10_000;

/** Counts waiting tasks by general, but only while some general's circuit is open. */
export async function countWaitingTasks(
  members: readonly Member[],
  parts: TaskListParts,
): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  if (!members.some(({ live, presence }) => live && presence.load.some(({ rest }) => rest !== undefined)))
    return counts;
  for (const { general, state } of (await listTasks({ limit: MAX_TASKS }, parts, MAX_EVENTS)).items) {
    if (state === 'offered' || state === 'failed') counts.set(general, (counts.get(general) ?? 0) + 1);
  }
  return counts;
}
