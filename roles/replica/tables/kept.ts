import { comparePositions, type Position } from '#protocols/ids.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { byType, type Projection, positionKey, put } from './projection.ts';
import { getRow, type Row } from './rows.ts';

/** Positions of the copies of records that the floor may pass although their events still wait (L10). */
export const KEPT: Projection = {
  name: 'kept',
  version: 1,
  tables: ['kept', 'kept_events'],
  project: byType({
    kept: ({ record: { of, record, at }, position }, rows) => {
      const key = positionKey(of);
      const others = (rows.get('kept', key) ?? []).filter((copy) => comparePositions(copy, position) !== 0);
      const copies = [...others, { ...position, at }].sort((a, b) => a.at - b.at || comparePositions(a, b));
      return [
        put('kept', key, copies),
        ...(record.type === 'event' ? [put('kept_events', record.event.id, true)] : []),
      ];
    },
  }),
};

/** Returns the `kept` records that carry the record of a position, oldest first. */
export function getKeptCopies(position: Position, tables: Pick<Tables, 'get'>): Row<'kept'> {
  return getRow(tables, 'kept', positionKey(position)) ?? [];
}

/** Returns the position of a record's newest copy, or its own. */
export function getNewestPosition(position: Position, tables: Pick<Tables, 'get'>): Position {
  return getKeptCopies(position, tables).at(-1) ?? position;
}
