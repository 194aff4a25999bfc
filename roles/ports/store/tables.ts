import { compareText } from '#protocols/ids.ts';
import type { TableName } from '#protocols/tables/tables.ts';

/** Row of `coverage` with the time since which this node has seen all events. Skipping some deletes it. */
export const COMPLETE_SINCE = 'complete';

export const KEY_SEPARATOR = '\u0000';

/** Prefix of the keys in `coverage` that say when a repository last had no missing review. */
export const COMPARED = tableKey('compared', '');

export function tableKey(...parts: readonly (string | number)[]): string {
  return parts.join(KEY_SEPARATOR);
}

/** Formats a number as text that sorts like the number. */
export function sortable(value: number): string {
  return String(value).padStart(16, '0');
}

/** Formats a time as text that sorts newest first. */
export function newestFirst(at: number): string {
  return sortable(9_999_999_999_999 - at);
}

/** `value: undefined` deletes the row. */
export interface TableOp {
  readonly table: TableName;
  readonly key: string;
  readonly value: unknown;
}

export interface KeyRange {
  /** Only keys with this prefix. */
  readonly prefix?: string;
  /** Only keys after this one. */
  readonly after?: string;
  readonly limit?: number;
}

export interface Tables {
  /**
   * Returns one row, decoded from JSON; undefined if there is none. Synchronous, because rows are small and mostly
   * cached.
   */
  get(table: TableName, key: string): unknown;
  /**
   * Returns a row if it is still in memory as this process wrote it, so that it needs no validation. It must not be
   * mutated.
   */
  held?(table: TableName, key: string): unknown;
  /** Returns rows in key order. */
  range(table: TableName, range?: KeyRange): Promise<Rows>;
  /** @param key of a row; or the first part of keys, with its separator; or empty for the whole table */
  watch?(table: TableName, key: string): RowWatch;
}

export interface RowWatch {
  /** Whether the rows may have changed since the watch was requested. */
  readonly hasChanged: boolean;
}

/** For callers that read many rows at once. */
export interface BulkTables extends Tables {
  /**
   * Returns the rows whose keys begin with any of these prefixes, in no particular order. For hundreds of prefixes this
   * takes a fraction of the time of separate ranges.
   */
  beginningWith(table: TableName, prefixes: readonly string[]): Promise<Rows>;
  /** Returns the tables as they are now, whatever is written later. Must be closed. */
  snapshot?(): BulkTables & { close(): Promise<void> };
}

export type Rows = readonly (readonly [key: string, value: unknown])[];

/** From here on, the order of UTF-16 differs from that of UTF-8. */
const SURROGATE_OR_ABOVE = /[\ud800-\uffff]/;

/** Compares by the bytes of UTF-8, as the store does. */
export function compareKeys(a: string, b: string): number {
  if (SURROGATE_OR_ABOVE.test(a) && SURROGATE_OR_ABOVE.test(b)) return Buffer.compare(Buffer.from(a), Buffer.from(b));
  return compareText(a, b);
}
