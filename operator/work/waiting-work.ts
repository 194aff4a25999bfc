import { EventIdSchema } from '../../protocols/ids.ts';
import type { Member } from '../../roles/ports/mesh/roster.ts';
import { type EventHistoryParts, loadEventHistory } from '../../roles/replica/queries/event-histories.ts';
import { findLastFailure, getRetryTime } from '../../roles/replica/tables/event-history.ts';
import { listRecordRefs } from '../../roles/replica/tables/record-positions.ts';
import { rangeRows } from '../../roles/replica/tables/rows.ts';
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

/** A task that waits until a budget is renewed. */
export interface PostponedTask {
  readonly problem: string;
  readonly fix: string;
  /** Wall-clock milliseconds. */
  readonly until: number;
}

export async function listPostponedTasks(now: number, parts: EventHistoryParts): Promise<PostponedTask[]> {
  const open = await rangeRows(parts.tables, 'open', { limit: MAX_EVENTS });
  const failed = open
    .map(([key]) => EventIdSchema.parse(key))
    .filter((id) => listRecordRefs(id, parts.tables).some(({ type }) => type === 'failed'));
  const postponed: PostponedTask[] = [];
  for (const id of failed.slice(0, MAX_TASKS)) {
    for (const task of (await loadEventHistory(id, parts)).tasks) {
      const [failure, until = 0] = [findLastFailure(task), getRetryTime(task)];
      if (failure !== undefined && until > now)
        postponed.push({ problem: failure.message, fix: failure.fix ?? '', until });
    }
  }
  return postponed;
}
