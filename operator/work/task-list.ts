import type { ReviewStateParts } from '#agents/review/queries/review-state.ts';
import type { Page } from '#protocols/api/page.ts';
import type { TaskLine, TasksQuery } from '#protocols/api/work.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { type EventId, EventIdSchema } from '#protocols/ids.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { KEY_SEPARATOR, sortable, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { EventHistory, Task } from '#roles/replica/tables/event-history.ts';
import { eachRow, getRow } from '#roles/replica/tables/rows.ts';
import { type KeyedItem, paginate, sortAfter } from '../paging.ts';
import { listReviewLines } from '../reviews/review-lines.ts';
import type { DescribeQueue } from './queued-tasks.ts';
import { buildTaskLines, isOpenLine } from './task-lines.ts';

export interface TaskListParts {
  readonly journal: Journal;
  readonly tables: Tables;
  /** Says which nodes a task waits for, if all that can do it are down. */
  readonly describeWait?: (task: Task, event: MeshEvent) => string | undefined;
  readonly findOfflineHolder?: (task: Task) => TaskLine['offline'];
  readonly describeQueue?: DescribeQueue;
}

export type TasksFilter = TasksQuery & { readonly limit: number };

/**
 * Returns the tasks of every unsettled event of the org, those of the oldest event first, followed by the reviews that
 * have no open task. Without a state, only tasks that have not ended.
 */
export function listTasksAndReviews(
  filter: TasksFilter,
  parts: TaskListParts & ReviewStateParts,
): Promise<Page<TaskLine>> {
  return paginate('tasks', filter, async function* (after) {
    yield* iterateTasks(filter, after, parts);
    if (filter.state !== undefined && filter.state !== 'pending' && filter.state !== 'given-up') return;
    yield* sortAfter(await listReviewLines(parts), after).filter(([, line]) => isWanted(line, filter));
  });
}

function iterateTasks(filter: TasksFilter, after: string, parts: TaskListParts) {
  const { describeWait, findOfflineHolder, describeQueue } = parts;
  const toLines = (history: EventHistory) =>
    buildTaskLines(history, describeWait, findOfflineHolder, describeQueue).filter((line) => isWanted(line, filter));
  return iterateOpenEventLines(toLines, after, parts);
}

function isWanted(line: TaskLine, { state, general }: TasksFilter): boolean {
  if (general !== undefined && line.general !== general) return false;
  return state === undefined ? isOpenLine(line) : line.state === state || line.hold === state;
}

/** Yields the lines of open events that follow a key: those of the oldest event first, then in the order of its routes. */
export async function* iterateOpenEventLines<Line extends { readonly slot: string }>(
  toLines: (history: EventHistory) => readonly Line[],
  after: string,
  parts: TaskListParts,
): AsyncGenerator<KeyedItem<Line>> {
  const events: KeyedItem<EventId>[] = [];
  for await (const [id] of eachRow(parts.tables, 'open')) {
    events.push([tableKey(sortable(getRow(parts.tables, 'ids', id)?.at ?? 0), id, ''), EventIdSchema.parse(id)]);
  }
  // The event at which a page ended may have more lines.
  const beforeEvent = after.slice(0, after.lastIndexOf(KEY_SEPARATOR));
  for (const [key, eventId] of sortAfter(events, beforeEvent)) {
    const history = await loadEventHistory(eventId, parts);
    // Ended tasks count too, so that a sort key stays stable when another task ends.
    const slots = buildTaskLines(history).map(({ slot }) => slot);
    const lines = toLines(history).map((line) => [key + sortable(slots.indexOf(line.slot)), line] as const);
    yield* sortAfter(lines, after);
  }
}
