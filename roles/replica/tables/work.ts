import { comparePositions, type Position, type TaskId } from '#protocols/ids.ts';
import { newestFirst, type TableOp, tableKey } from '../../ports/store/tables.ts';
import { getRecordEventId } from './event-history.ts';
import { byType, type EntryOf, type Projection, positionKey, put, type RowReader, remove } from './projection.ts';
import { addPosition } from './record-positions.ts';
import { getRow, type Row } from './rows.ts';

/** Positions of all records about each event, from which its history is loaded. */
export const FACTS: Projection = {
  name: 'facts',
  version: 3,
  tables: ['facts'],
  project: ({ decoded, position }, rows) => {
    if (!decoded.ok) return [];
    const eventId = getRecordEventId(decoded.record);
    if (eventId === undefined) return [];
    return [put('facts', eventId, addPosition(rows.get('facts', eventId) ?? {}, decoded.record, position))];
  },
};

/** The history of decisions, with every revision of every owner, and an index of it by subject. */
export const DISTRIBUTIONS: Projection = {
  name: 'distributions',
  version: 2,
  tables: ['distributions', 'subject_events'],
  project: byType({
    distribution: ({ record, position }) => {
      const { eventId, at, kind, subject, revision, number, rule, strategy, priority } = record;
      const slots = record.slots.map(({ slot }) => slot);
      const waiting = record.waiting.map(({ general, cluster }) => (cluster ? `${general}@${cluster}` : general));
      const by = position.origin;
      const key = tableKey(newestFirst(at), eventId, positionKey(position));
      const row = { eventId, at, kind, subject, revision, number, rule, strategy, priority, slots, waiting, by };
      return [put('distributions', key, row), put('subject_events', subjectEventKey(row), true)];
    },
  }),
};

/** Returns the key of the row that links a decision to its subject. */
export function subjectEventKey({
  subject,
  at,
  eventId,
}: Pick<Row<'distributions'>, 'subject' | 'at' | 'eventId'>): string {
  return tableKey(subject, newestFirst(at), eventId);
}

/** The events of each subject, and the highest number given to one of them. Its owner continues counting there (W2). */
export const SUBJECTS: Projection = {
  name: 'subjects',
  version: 2,
  tables: ['subjects', 'subject_ids'],
  // Numbers only grow, so one from below a floor is still valid.
  keeps: (table) => table === 'subjects',
  expireWithEvent: (eventId, tables) => {
    const known = getRow(tables, 'ids', eventId);
    const row = known && getRow(tables, 'events', tableKey(newestFirst(known.at), eventId));
    return row === undefined ? [] : [remove('subject_ids', tableKey(row.subject, eventId))];
  },
  project: byType({
    event: ({ record: { event } }) => [put('subject_ids', tableKey(event.subject, event.id), true)],
    distribution: ({ record: { subject, number } }, rows) =>
      number > (rows.get('subjects', subject) ?? -1) ? [put('subjects', subject, number)] : [],
  }),
};

/**
 * Tasks that this node accepted and that have not ended (W3). Its own records are ordered by (epoch, seq). After a lost
 * disk they come back from peers epoch by epoch in any order, so the latest end is stored next to the latest
 * acceptance.
 */
export const INBOX: Projection = {
  name: 'inbox',
  version: 2,
  tables: ['inbox', 'ended'],
  project: byType({
    accepted: addToInbox,
    done: removeFromInbox,
    failed: removeFromInbox,
    'handed-back': removeFromInbox,
    superseded: removeFromInbox,
  }),
};

function addToInbox({ record, position, mine }: EntryOf<'accepted'>, rows: RowReader): readonly TableOp[] {
  const { eventId, slot, at, general, subject, number, priority } = record;
  const key = tableKey(eventId, slot);
  if (!mine || !isHigher(position, rows.get('ended', key)) || !isHigher(position, rows.get('inbox', key))) return [];
  return [put('inbox', key, { ...position, at, eventId, slot, general, subject, number, priority })];
}

/** Any record about one slot of one event. */
interface SlotEntry {
  readonly record: TaskId;
}

function removeFromInbox(
  { record, position, mine }: Pick<EntryOf<'done'>, 'position' | 'mine'> & SlotEntry,
  rows: RowReader,
): readonly TableOp[] {
  const key = tableKey(record.eventId, record.slot);
  if (!mine || !isHigher(position, rows.get('ended', key))) return [];
  const accepted = rows.get('inbox', key);
  const ended = put('ended', key, position);
  return accepted && isHigher(position, accepted) ? [ended, remove('inbox', key)] : [ended];
}

function isHigher(a: Position, b: Position | undefined): boolean {
  return b === undefined || comparePositions(a, b) > 0;
}
