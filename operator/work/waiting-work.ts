import { EventIdSchema } from '#protocols/ids.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { Task } from '#roles/replica/tables/event-history.ts';
import { listRecordRefs } from '#roles/replica/tables/record-positions.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';

/** Numbers of tasks and of open events that are read. With more, the counts are lower bounds. */
const MAX_TASKS = 2_000;
const MAX_EVENTS = 10_000;

/** Returns the tasks that wait after a failure and, while some general's circuit is open, those that wait to start. */
export async function listWaitingTasks(members: readonly Member[], parts: EventHistoryParts): Promise<Task[]> {
  const isPaused = members.some(({ live, presence }) => live && presence.load.some(({ rest }) => rest !== undefined));
  const waiting: Task[] = [];
  for (const [key] of await rangeRows(parts.tables, 'open', { limit: MAX_EVENTS })) {
    const id = EventIdSchema.parse(key);
    if (!isPaused && listRecordRefs(id, parts.tables).every(({ type }) => type !== 'failed')) continue;
    const { tasks } = await loadEventHistory(id, parts);
    waiting.push(...tasks.filter(({ state }) => state === 'offered' || state === 'failed'));
    if (waiting.length >= MAX_TASKS) break;
  }
  return waiting;
}
