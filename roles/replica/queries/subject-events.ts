import { type EventId, EventIdSchema } from '../../../protocols/ids.ts';
import { KEY_SEPARATOR, newestFirst, type Tables, tableKey } from '../../ports/tables.ts';
import { getRow, type Row, rangeRows } from '../tables/rows.ts';
import { loadStory, type StoryParts } from './event-histories.ts';

/** Returns the unsettled events of one subject that this node knows. */
export async function openEventsOf(subject: string, tables: Tables): Promise<EventId[]> {
  const ids = (await tables.range('open')).map(([key]) => EventIdSchema.parse(key));
  return ids.filter((id) => lineOf(id, tables)?.subject === subject);
}

/** Most decisions about a subject that are read. Only a branch that is pushed to for years has more. */
const LOOKED_THROUGH = 500;

/** Returns the events of one subject that have been decided, the latest decision first. */
export async function decidedEventsOf(subject: string, tables: Tables): Promise<readonly Row<'events'>[]> {
  return (await decidedIdsOf(subject, tables)).flatMap((id) => lineOf(id, tables) ?? []);
}

/** Returns their ids, also of events that are not here themselves. */
export async function decidedIdsOf(subject: string, tables: Tables): Promise<readonly EventId[]> {
  const rows = await tables.range('subject_events', { prefix: tableKey(subject, ''), limit: LOOKED_THROUGH });
  // `subjectEventKey` ends with the id.
  return [...new Set(rows.map(([key]) => key.slice(key.lastIndexOf(KEY_SEPARATOR) + 1) as EventId))];
}

/** Returns the newest head of a pull request that an event reported. Comments do not report a head. */
export async function newestHeadOf(subject: string, parts: StoryParts): Promise<string | undefined> {
  for (const { eventId } of await decidedEventsOf(subject, parts.tables)) {
    const { event } = await loadStory(eventId, parts);
    if (event?.data.pullRequest !== undefined) return event.data.pullRequest.head.sha;
  }
  return undefined;
}

const PAGE = 512;

/** Yields the rows of all events, newest first, reading pages as needed. */
export async function* newestEvents(tables: Tables): AsyncGenerator<Row<'events'>> {
  for (let after: string | undefined; ; ) {
    const rows = await rangeRows(tables, 'events', { ...(after !== undefined && { after }), limit: PAGE });
    for (const [, line] of rows) yield line;
    after = rows.at(-1)?.[0];
    if (after === undefined) return;
  }
}

/** Undefined while the event itself is not here. */
export function lineOf(id: EventId, tables: Pick<Tables, 'get'>): Row<'events'> | undefined {
  const known = getRow(tables, 'ids', id);
  return known && getRow(tables, 'events', tableKey(newestFirst(known.at), id));
}
