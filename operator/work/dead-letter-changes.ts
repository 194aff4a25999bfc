import { formatLetterState, UNDECIDED } from '#protocols/display/seen-state.ts';
import type { TaskId } from '#protocols/ids.ts';
import { type EventHistoryParts, loadFacts } from '#roles/replica/queries/event-histories.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { isEnded, type Task } from '#roles/replica/tables/event-history.ts';
import { describeDecision } from '../state-changed.ts';

/** Returns the `seen` that matches these tasks. */
export function formatTasksState(tasks: readonly Task[]): string {
  return tasks.map(({ round, dead }) => formatLetterState({ round, dropped: dead?.dropped === true })).join();
}

/**
 * Whether somebody has decided since the person saw the tasks.
 * @param affected those of the tasks to which the order applies now
 */
export function hasChanged(seen: string, tasks: readonly Task[], affected: readonly Task[]): boolean {
  if (seen !== UNDECIDED) return seen !== formatTasksState(affected);
  if (affected.length > 0) return affected.some(({ dead }) => dead?.dropped);
  return tasks.some((task) => task.dead?.dropped || (task.round > 0 && !isEnded(task)));
}

/** Returns who last retried or dropped one of the tasks; undefined if nobody did. */
export async function describeLastOrder(
  tasks: readonly TaskId[],
  parts: EventHistoryParts,
): Promise<string | undefined> {
  const orders = await Array.fromAsync(tasks, async ({ eventId, slot }) => {
    const facts = await loadFacts(eventId, parts, { types: ['retried', 'dropped'], slot });
    return facts.flatMap(({ record }) => (record.type === 'retried' || record.type === 'dropped' ? [record] : []));
  });
  const last = orders
    .flat()
    .sort((a, b) => a.at - b.at)
    .at(-1);
  return last && describeDecision({ what: nameTask(last, parts), done: last.type, by: last.by });
}

export function nameTask({ eventId, slot }: TaskId, { tables }: Pick<EventHistoryParts, 'tables'>): string {
  return `the task ${slot} of ${getEventRow(eventId, tables)?.subject ?? eventId}`;
}
