import type { Page } from '../../../protocols/api/page.ts';
import type { TaskLine, TasksQuery } from '../../../protocols/api/work.ts';
import { type EventId, EventIdSchema } from '../../../protocols/ids.ts';
import type { Journal } from '../../ports/journal.ts';
import { KEY_SEPARATOR, sortable, type Tables, tableKey } from '../../ports/tables.ts';
import { loadStory } from '../../replica/queries/event-histories.ts';
import type { Story } from '../../replica/tables/event-history.ts';
import { eachRow, getRow } from '../../replica/tables/rows.ts';
import { type Keyed, pageOf, sortedAfter } from '../paging.ts';
import { isOpenLine, taskLines } from './task-lines.ts';

export interface TaskListParts {
  readonly journal: Journal;
  readonly tables: Tables;
}

export type TasksFilter = TasksQuery & { readonly limit: number };

/**
 * Returns the tasks of every unsettled event of the org, those of the oldest event first. Without a state, only tasks
 * that have not ended.
 * @param most open events that are read. Default: all
 */
export function listTasks(filter: TasksFilter, parts: TaskListParts, most?: number): Promise<Page<TaskLine>> {
  const { state, general } = filter;
  const isWanted = (line: TaskLine) =>
    (state === undefined ? isOpenLine(line) : line.state === state) &&
    (general === undefined || line.general === general);
  const linesOf = (story: Story) => taskLines(story).filter(isWanted);
  return pageOf('tasks', filter, (after) => linesOfOpenEvents(linesOf, after, parts, most));
}

/** Yields the lines of open events that follow a key: those of the oldest event first, then in the order of its routes. */
export async function* linesOfOpenEvents<Line extends { readonly slot: string }>(
  linesOf: (story: Story) => readonly Line[],
  after: string,
  parts: TaskListParts,
  most = Number.POSITIVE_INFINITY,
): AsyncGenerator<Keyed<Line>> {
  const events: Keyed<EventId>[] = [];
  for await (const [id] of eachRow(parts.tables, 'open')) {
    events.push([tableKey(sortable(getRow(parts.tables, 'ids', id)?.at ?? 0), id, ''), EventIdSchema.parse(id)]);
    if (events.length >= most) break;
  }
  // The event at which a page ended may have more lines.
  const beforeEvent = after.slice(0, after.lastIndexOf(KEY_SEPARATOR));
  for (const [key, eventId] of sortedAfter(events, beforeEvent)) {
    const story = await loadStory(eventId, parts);
    // Ended tasks count too, so that a place stays the same when another task ends.
    const slots = taskLines(story).map(({ slot }) => slot);
    const lines = linesOf(story).map((line) => [key + sortable(slots.indexOf(line.slot)), line] as const);
    yield* sortedAfter(lines, after);
  }
}
