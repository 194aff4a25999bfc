import type { Member } from '../../ports/roster.ts';
import { listTasks, type TaskListParts } from './task-list.ts';

/** Numbers of tasks and of open events that are read. With more, the counts are lower bounds. */
const COUNTED = 2_000;
const LOOKED_AT = 10_000;

/** Counts idle tasks by general. Only counts while some general takes no work. */
export async function waitingWork(
  members: readonly Member[],
  parts: TaskListParts,
): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  if (!members.some(({ live, presence }) => live && presence.load.some(({ rest }) => rest !== undefined)))
    return counts;
  for (const { general, state } of (await listTasks({ limit: COUNTED }, parts, LOOKED_AT)).items) {
    if (state === 'offered' || state === 'failed') counts.set(general, (counts.get(general) ?? 0) + 1);
  }
  return counts;
}
