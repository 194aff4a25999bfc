import type { EventId } from '#protocols/ids.ts';
import { KEY_SEPARATOR, newestFirst, type Tables, tableKey } from '../../ports/store/tables.ts';
import { getRow, type Row } from '../tables/rows.ts';
import { type EventHistoryParts, loadEventHistory } from './event-histories.ts';

/** Returns the unsettled events of one subject that this node knows. */
export async function loadOpenSubjectEventIds(subject: string, tables: Tables): Promise<EventId[]> {
  const ids = await loadIndexedIds(subject, tables);
  return ids.filter((id) => getRow(tables, 'open', id) !== undefined && isAbout(id, subject, tables));
}

/** Returns exactly the events whose rows name the subject, whatever was decided about them. */
export async function loadAllSubjectEventIds(subject: string, tables: Tables): Promise<EventId[]> {
  return (await loadIndexedIds(subject, tables)).filter((id) => isAbout(id, subject, tables));
}

async function loadIndexedIds(subject: string, tables: Tables): Promise<EventId[]> {
  const prefix = tableKey(subject, '');
  return (await tables.range('subject_ids', { prefix })).map(([key]) => key.slice(prefix.length) as EventId);
}

/** Copies of an event may name different subjects, and only one copy counts (I2). */
function isAbout(id: EventId, subject: string, tables: Tables): boolean {
  return getEventRow(id, tables)?.subject === subject;
}

/** Maximum number of decisions read for a subject. Only a branch that is pushed to for years has more. */
const MAX_DECISIONS = 500;

/** Returns the events of one subject that have been decided, the latest decision first. */
export async function loadDecidedEvents(subject: string, tables: Tables): Promise<readonly Row<'events'>[]> {
  return (await loadDecidedEventIds(subject, tables)).flatMap((id) => getEventRow(id, tables) ?? []);
}

/** Returns the ids of a subject's decided events, including events whose own record is not here. */
export async function loadDecidedEventIds(
  subject: string,
  tables: Tables,
  limit = MAX_DECISIONS,
): Promise<readonly EventId[]> {
  const rows = await tables.range('subject_events', { prefix: tableKey(subject, ''), limit });
  // `subjectEventKey` ends with the id.
  return [...new Set(rows.map(([key]) => key.slice(key.lastIndexOf(KEY_SEPARATOR) + 1) as EventId))];
}

/** Returns the ids of all events of a subject, decided or not. */
export async function loadSubjectEventIds(subject: string, tables: Tables): Promise<EventId[]> {
  const open = await loadOpenSubjectEventIds(subject, tables);
  return [...new Set([...open, ...(await loadDecidedEventIds(subject, tables, Number.POSITIVE_INFINITY))])];
}

/** Returns the newest head of a pull request that an event reported. Comments do not report a head. */
export async function findNewestHead(subject: string, parts: EventHistoryParts): Promise<string | undefined> {
  for (const { eventId } of await loadDecidedEvents(subject, parts.tables)) {
    const { event } = await loadEventHistory(eventId, parts);
    if (event?.data.pullRequest !== undefined) return event.data.pullRequest.head.sha;
  }
  return undefined;
}

/** Undefined while the event itself is not here. */
export function getEventRow(id: EventId, tables: Pick<Tables, 'get'>): Row<'events'> | undefined {
  const known = getRow(tables, 'ids', id);
  return known && getRow(tables, 'events', tableKey(newestFirst(known.at), id));
}
