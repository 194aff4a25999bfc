import { omitUndefined } from '#lib/omit-undefined.ts';
import { comparePositions } from '#protocols/ids.ts';
import { type TableOp, tableKey } from '../../ports/store/tables.ts';
import { byType, type EntryOf, type Projection, put, type RowReader, remove } from './projection.ts';
import type { Row } from './rows.ts';

/** The open sessions of every node, and the position of the newest checkpoint of each. */
export const SESSIONS: Projection = {
  name: 'sessions',
  version: 1,
  tables: ['sessions', 'sessionEnds'],
  project: byType({
    session: (entry, rows) =>
      entry.record.endedAt === undefined ? projectCheckpoint(entry, rows) : projectSessionEnd(entry, rows),
  }),
};

function projectCheckpoint({ record, position }: EntryOf<'session'>, rows: RowReader): readonly TableOp[] {
  const { at, sessionId, eventId, slot, general, subject, attempt, step, turn, resumed, stateRef, parkedFor } = record;
  const key = tableKey(eventId, slot);
  if ((rows.get('sessionEnds', key) ?? 0) >= attempt) return [];
  const progress = { attempt, step, turn, resumed, ...omitUndefined({ stateRef, parkedFor }) };
  const row = { ...position, at, sessionId, eventId, slot, general, subject, ...progress };
  return isLater(row, rows.get('sessions', key)) ? [put('sessions', key, row)] : [];
}

/** The end of one execution also ends all earlier ones. */
function projectSessionEnd({ record }: EntryOf<'session'>, rows: RowReader): readonly TableOp[] {
  const { eventId, slot, attempt } = record;
  const key = tableKey(eventId, slot);
  if ((rows.get('sessionEnds', key) ?? 0) >= attempt) return [];
  const open = rows.get('sessions', key);
  const isClosed = open !== undefined && open.attempt <= attempt;
  return [put('sessionEnds', key, attempt), ...(isClosed ? [remove('sessions', key)] : [])];
}

function isLater(a: Row<'sessions'>, b: Row<'sessions'> | undefined): boolean {
  if (b === undefined) return true;
  return (a.attempt - b.attempt || a.turn - b.turn || a.resumed - b.resumed || comparePositions(a, b)) > 0;
}
