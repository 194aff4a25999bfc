import { sumBy } from '#lib/sum.ts';
import { compareText, type EventId, type LogId, type Position, type SlotId } from '#protocols/ids.ts';
import type { MeshRecord, RecordType } from '#protocols/records/record.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { getRow, type Row } from './rows.ts';

/** Selects records about an event. Default: all. */
export interface RecordFilter {
  readonly types?: readonly RecordType[];
  /** Only records about this slot. */
  readonly slot?: SlotId;
}

/** Type, slot, origin and epoch, joined by spaces. None of them contains a space. */
type GroupKey = string;

/** Returns the row with one more record. The result does not depend on order or repetition. */
export function addPosition(row: Row<'facts'>, record: MeshRecord, { origin, epoch, seq }: Position): Row<'facts'> {
  const group: GroupKey = [record.type, 'slot' in record ? record.slot : '', origin, epoch].join(' ');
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
export function listRecordPositions(
  eventId: EventId,
  tables: Pick<Tables, 'get'>,
  filter: RecordFilter = {},
): Position[] {
  const row = getRow(tables, 'facts', eventId);
  if (row === undefined) return [];
  const groups = Object.keys(row).filter((group) => matchesFilter(group, filter));
  return groups.flatMap((group) => (row[group] ?? []).map((seq) => ({ ...parseLogId(group), seq })));
}

export function countEventRecords(eventId: EventId, tables: Pick<Tables, 'get'>): number {
  return sumBy(Object.values(getRow(tables, 'facts', eventId) ?? {}), ({ length }) => length);
}

/** A reference to a record about an event, as the tables store it. */
export interface RecordRef {
  readonly type: string;
  readonly slot?: string;
  readonly position: Position;
}

/** Returns the type, slot and position of each record about an event. */
export function listRecordRefs(eventId: EventId, tables: Pick<Tables, 'get'>): RecordRef[] {
  return Object.entries(getRow(tables, 'facts', eventId) ?? {}).flatMap(([group, seqs]) => {
    const [type = '', slot = ''] = group.split(' ', 2);
    return seqs.map((seq) => ({ type, ...(slot !== '' && { slot }), position: { ...parseLogId(group), seq } }));
  });
}

function matchesFilter(group: GroupKey, { types, slot }: RecordFilter): boolean {
  const end = group.indexOf(' ');
  const isOfType = types?.some((type) => type.length === end && group.startsWith(type)) ?? true;
  return isOfType && (slot === undefined || group.startsWith(`${slot} `, end + 1));
}

function parseLogId(group: GroupKey): LogId {
  const [, , origin, epoch] = group.split(' ');
  // `addPosition` wrote them from a position.
  return { origin, epoch } as LogId;
}
