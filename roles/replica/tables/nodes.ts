import { omitUndefined } from '#lib/omit-undefined.ts';
import { comparePositions, type Position } from '#protocols/ids.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { newestFirst, type TableOp, tableKey } from '../../ports/store/tables.ts';
import { byType, type EntryOf, type Projection, positionKey, put, type RowReader, remove } from './projection.ts';
import { decodeRow, type Row } from './rows.ts';
import { applyCard } from './writers.ts';

/** The latest status that a person set for each general. */
export const GENERALS: Projection = {
  name: 'generals',
  version: 1,
  tables: ['generals'],
  keeps: (_table, _key, value, isCut) => isRowCut(decodeRow('generals', value), isCut),
  project: byType({
    'general-status': ({ record, position }, rows) => {
      const { cluster, general, status, at } = record;
      const key = tableKey(cluster, general);
      return isNewerRecord(position, at, rows.get('generals', key))
        ? [put('generals', key, { ...position, at, status })]
        : [];
    },
  }),
};

/**
 * The latest card that each node wrote about itself, and the credentials in each log. Epochs and records of one origin
 * are in order.
 */
export const CARDS: Projection = {
  name: 'cards',
  version: 4,
  tables: ['cards', 'credentials'],
  keeps: (table, _key, value, isCut) => {
    if (table === 'cards') return isRowCut(decodeRow('cards', value), isCut);
    const row = decodeRow('credentials', value);
    return row?.shown.some(({ seq }) => isCut({ ...row, seq })) ?? false;
  },
  project: byType({ card: (entry, rows) => [...projectCard(entry, rows), ...projectCredential(entry, rows)] }),
};

function projectCard({ record, position }: EntryOf<'card'>, rows: RowReader): readonly TableOp[] {
  const { card, at, codeKey, isGoodbye } = record;
  if (card.peer !== position.origin || isGoodbye) return [];
  const known = rows.get('cards', card.peer);
  const isLatest = known === undefined || comparePositions(position, known) > 0;
  // A node keeps its key for ever, but not every card contains it.
  const key = codeKey ?? known?.codeKey;
  const row = isLatest ? { ...position, at, card } : known;
  const hasChanged = isLatest || key !== known.codeKey;
  return hasChanged ? [put('cards', card.peer, { ...row, ...omitUndefined({ codeKey: key }) })] : [];
}

function projectCredential({ record, position }: EntryOf<'card'>, rows: RowReader): readonly TableOp[] {
  const key = tableKey(position.origin, position.epoch);
  const known = rows.get('credentials', key);
  const row = applyCard(known, position, record);
  return row === undefined || row === known ? [] : [put('credentials', key, row)];
}

/** The history of the aggregators' lists of polled repositories, from which a lost cursor is recovered (I5). */
export const POLL_LISTS: Projection = {
  name: 'poll-lists',
  version: 2,
  tables: ['poll_lists'],
  ignoresCopies: true,
  project: byType({
    card: ({ record: { card, at }, position }) => {
      const { peer, roles, org, cluster, name, polls = [] } = card;
      if (peer !== position.origin || !roles.includes('aggregator') || !isValidTime(at)) return [];
      return [put('poll_lists', toPollListKey(at, position), { ...position, at, org, cluster, name, polls })];
    },
  }),
  expireWithRecord: ({ type, at }, position) =>
    type === 'card' ? [remove('poll_lists', toPollListKey(at, position))] : [],
};

function toPollListKey(at: number, position: Position): string {
  return tableKey(newestFirst(at), positionKey(position));
}

/** Which nodes have had a model, which ones have said goodbye, and which ones an operator has forgotten. */
export const NODES: Projection = {
  name: 'nodes',
  version: 2,
  tables: ['nodes'],
  // One row for each node, which outlasts its records.
  keeps: () => true,
  project: byType({
    card: ({ record: { card, at, isGoodbye }, position }, rows) => {
      if (isGoodbye) return raiseMark('goodbye', position, rows, { at });
      return card.models?.length ? raiseMark('model', position, rows) : [];
    },
    // The card may be below the floor, or of a release that lists no models. A partner's model is not this node's.
    done: ({ record: { result }, position }, rows) =>
      getAnswerer(result).needsModel && result.lentBy === undefined ? raiseMark('model', position, rows) : [],
    'node-forgotten': ({ record }, rows) => raiseMark('forgotten', record.through, rows),
  }),
};

function raiseMark(
  mark: keyof Row<'nodes'>,
  { origin, epoch, seq }: Position,
  rows: RowReader,
  time?: { readonly at: number },
): readonly TableOp[] {
  const known = rows.get('nodes', origin);
  const position = { origin, epoch, seq };
  const isHigher = known?.[mark] === undefined || comparePositions(position, known[mark]) > 0;
  return isHigher ? [put('nodes', origin, { ...known, [mark]: { ...position, ...time } })] : [];
}

/** In the year 2128. No clock is merely skewed by that much, and a record dated later could never be overridden. */
const MAX_VALID_TIME = 5_000_000_000_000;

/** False for a time in the far future, which does not count. */
export function isValidTime(at: number): boolean {
  return at <= MAX_VALID_TIME;
}

/**
 * Compares the writers' clocks. The position breaks ties, so that every node makes the same choice. A time in the far
 * future does not count.
 */
export function isNewerRecord(a: Position, at: number, b: (Position & { readonly at: number }) | undefined): boolean {
  if (!isValidTime(at)) return false;
  return b === undefined || at > b.at || (at === b.at && comparePositions(a, b) > 0);
}

/** True if the row exists and its record has been dropped. */
export function isRowCut(row: Position | undefined, isCut: (position: Position) => boolean): boolean {
  return row !== undefined && isCut(row);
}
