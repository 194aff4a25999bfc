import { compareText } from '#protocols/ids.ts';
import { tableKey } from '../../ports/store/tables.ts';
import { isNewerRecord } from './nodes.ts';
import { byType, type EntryOf, type Projection, positionKey, put, type RowReader } from './projection.ts';
import type { Row } from './rows.ts';

/** What nodes intended to do outside the mesh, and what was reported to be there (E2). */
export const EFFECTS: Projection = {
  name: 'effects',
  version: 3,
  tables: ['effects'],
  project: byType({
    intended: (entry, rows) => {
      const { position, record } = entry;
      const row = getOrCreateRow(entry, rows);
      const by = [...new Set([...row.by, position.origin])].sort(compareText);
      const intendedAt = [...new Set([...(row.intendedAt ?? []), positionKey(position)])].sort(compareText);
      const at = Math.max(row.at, record.at);
      return [put('effects', effectRowKey(record), { ...row, by, intents: intendedAt.length, intendedAt, at })];
    },
    effect: (entry, rows) => {
      const { position, record } = entry;
      const { at, ref, says } = record;
      const row = getOrCreateRow(entry, rows);
      const summary = says === undefined ? {} : { says };
      const done = isNewerRecord(position, at, row.done) ? { ...position, at, ref, ...summary } : row.done;
      // An older report may still carry the target that counts.
      return [put('effects', effectRowKey(record), { ...row, ...(done && { done }) })];
    },
  }),
};

function getOrCreateRow({ record }: EntryOf<'intended'> | EntryOf<'effect'>, rows: RowReader): Row<'effects'> {
  const { eventId, slot, key, kind, target } = record;
  const known = rows.get('effects', effectRowKey(record));
  if (known === undefined) return { eventId, slot, key, kind, target, at: 0, intents: 0, intendedAt: [], by: [] };
  return { ...known, target: pickTarget(known.target, target) };
}

/**
 * Copies of one event may differ in their time and thus in their target. Every node makes the same choice: the earlier
 * one.
 */
function pickTarget(a: Target, b: Target): Target {
  return compareText(JSON.stringify(a), JSON.stringify(b)) <= 0 ? a : b;
}

type Target = Row<'effects'>['target'];

function effectRowKey({ eventId, slot, key }: Pick<Row<'effects'>, 'eventId' | 'slot' | 'key'>): string {
  return tableKey(eventId, slot, key);
}
