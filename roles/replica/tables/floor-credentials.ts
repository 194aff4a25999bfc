import type { LogId } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import { type TableOp, type Tables, tableKey } from '../../ports/store/tables.ts';
import { put, type RowReader } from './projection.ts';
import { getRow, type Row } from './rows.ts';
import { addCredential } from './writers.ts';

/**
 * Where a copy of a log begins. A log that seemed to have ended is dropped with its credential, and may then continue
 * after a partition. So the credential travels with the floor, or those records would not count (T2).
 */
export interface Floor {
  readonly head: SignedHead;
  /** The last credential below the floor. */
  readonly shown?: Row<'credentials'>['shown'][number] | undefined;
}

export function describeFloor(head: SignedHead, tables: Pick<Tables, 'get'>): Floor {
  const row = getRow(tables, 'credentials', tableKey(head.origin, head.epoch));
  return { head, shown: row?.shown.findLast(({ seq }) => seq < head.length) };
}

/** Returns the rows that store the credential of a floor that came from a peer or a backup. */
export function storeFloorCredential({ head, shown }: Floor, rows: RowReader): readonly TableOp[] {
  const key = tableKey(head.origin, head.epoch);
  return shown === undefined ? [] : [put('credentials', key, addCredential(rows.get('credentials', key), head, shown))];
}

/** Drops credentials that apply to no record from the floor on. */
export function cutCredentials({ origin, epoch }: LogId, floor: number, rows: RowReader): readonly TableOp[] {
  const key = tableKey(origin, epoch);
  const row = rows.get('credentials', key);
  const first = row?.shown.findLastIndex(({ seq }) => seq <= floor) ?? 0;
  return row === undefined || first <= 0 ? [] : [put('credentials', key, { ...row, shown: row.shown.slice(first) })];
}

/** Drops everything about a retired log but its last credential. */
export function retireCredentials({ origin, epoch }: LogId, rows: RowReader): readonly TableOp[] {
  const key = tableKey(origin, epoch);
  const row = rows.get('credentials', key);
  return row?.marks === undefined ? [] : [put('credentials', key, { origin, epoch, shown: row.shown })];
}
