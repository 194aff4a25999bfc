import { compareText, type EventId, type LogId, type Position, type SlotId } from '../../../protocols/ids.ts';
import type { MeshRecord, RecordType } from '../../../protocols/records/record.ts';
import type { Tables } from '../../ports/tables.ts';
import { getRow, type Row } from './rows.ts';

/** Selects records about an event. Default: all. */
export interface Within {
  readonly types?: readonly RecordType[];
  /** Only records about this slot. */
  readonly slot?: SlotId;
}

/** Type, slot, origin and epoch, joined by spaces. None of them contains a space. */
type Group = string;

/** Returns the row with one more record. The result does not depend on order or repetition. */
export function withPlace(row: Row<'facts'>, record: MeshRecord, { origin, epoch, seq }: Position): Row<'facts'> {
  const group: Group = [record.type, 'slot' in record ? record.slot : '', origin, epoch].join(' ');
  const known = row[group];
  if (known?.includes(seq)) return row;
  if (known !== undefined) return { ...row, [group]: [...known, seq].sort((a, b) => a - b) };
  const sorted: Row<'facts'> = {};
  for (const each of [...Object.keys(row), group].sort(compareText)) sorted[each] = row[each] ?? [seq];
  return sorted;
}

/**
 * Returns the positions of the records about an event. Those below the floor of a log are included until the event is
 * forgotten.
 */
export function placesOf(eventId: EventId, tables: Pick<Tables, 'get'>, within: Within = {}): Position[] {
  const row = getRow(tables, 'facts', eventId);
  if (row === undefined) return [];
  const groups = Object.keys(row).filter((group) => isWithin(group, within));
  return groups.flatMap((group) => (row[group] ?? []).map((seq) => ({ ...logOf(group), seq })));
}

export function countPlaces(eventId: EventId, tables: Pick<Tables, 'get'>): number {
  return Object.values(getRow(tables, 'facts', eventId) ?? {}).reduce((sum, { length }) => sum + length, 0);
}

/** A record about an event, as the tables name it. */
export interface PlacedRecord {
  readonly type: string;
  readonly slot?: string;
  readonly position: Position;
}

/** Returns the type, slot and position of each record about an event. */
export function placedRecordsOf(eventId: EventId, tables: Pick<Tables, 'get'>): PlacedRecord[] {
  return Object.entries(getRow(tables, 'facts', eventId) ?? {}).flatMap(([group, seqs]) => {
    const [type = '', slot = ''] = group.split(' ', 2);
    return seqs.map((seq) => ({ type, ...(slot !== '' && { slot }), position: { ...logOf(group), seq } }));
  });
}

function isWithin(group: Group, { types, slot }: Within): boolean {
  const end = group.indexOf(' ');
  const isOfType = types?.some((type) => type.length === end && group.startsWith(type)) ?? true;
  return isOfType && (slot === undefined || group.startsWith(`${slot} `, end + 1));
}

function logOf(group: Group): LogId {
  const [, , origin, epoch] = group.split(' ');
  // `withPlace` wrote them from a position.
  return { origin, epoch } as LogId;
}
