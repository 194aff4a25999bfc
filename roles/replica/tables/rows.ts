import type * as z from 'zod';
import { createParser } from '../../../protocols/compiled-parser.ts';
import type { TableName } from '../../../protocols/tables/tables.ts';
import { ROWS } from '../../../protocols/tables/tables.ts';
import type { KeyRange, Tables } from '../../ports/store/tables.ts';

export type Row<T extends TableName> = z.infer<(typeof ROWS)[T]>;

const PARSERS = new Map(Object.entries(ROWS).map(([table, schema]) => [table, createParser<z.ZodType>(schema)]));

/** Returns a typed row; undefined if there is none, or if it has the shape of another version (a rebuild rewrites it). */
export function getRow<T extends TableName>(
  tables: Pick<Tables, 'get' | 'held'>,
  table: T,
  key: string,
): Row<T> | undefined {
  return (tables.held?.(table, key) as Row<T> | undefined) ?? decodeRow(table, tables.get(table, key));
}

/** Returns rows in key order, without those of another shape. */
export async function rangeRows<T extends TableName>(
  tables: Tables,
  table: T,
  range?: KeyRange,
): Promise<readonly (readonly [key: string, row: Row<T>])[]> {
  const rows: (readonly [string, Row<T>])[] = [];
  for (const [key, value] of await tables.range(table, range)) {
    const row = decodeRow(table, value);
    if (row !== undefined) rows.push([key, row]);
  }
  return rows;
}

/** Rows read at a time by `eachRow`. */
const PAGE_SIZE = 200;

/** Yields rows in key order, without those of another shape. Reads lazily, page by page. */
export async function* eachRow<T extends TableName>(
  tables: Tables,
  table: T,
  { prefix = '', after = '' }: Omit<KeyRange, 'limit'> = {},
): AsyncGenerator<readonly [key: string, row: Row<T>]> {
  for (let last = after, hasMore = true; hasMore; ) {
    const rows = await tables.range(table, { prefix, after: last, limit: PAGE_SIZE });
    for (const [key, value] of rows) {
      last = key;
      const row = decodeRow(table, value);
      if (row !== undefined) yield [key, row];
    }
    hasMore = rows.length === PAGE_SIZE;
  }
}

/** Returns the row if it has the shape of this version, otherwise undefined. */
export function decodeRow<T extends TableName>(table: T, value: unknown): Row<T> | undefined {
  if (value === undefined) return undefined;
  const parsed = PARSERS.get(table)?.(value);
  // The table determines the schema, but TypeScript cannot follow that through the generic.
  return parsed?.success ? (parsed.data as Row<T>) : undefined;
}
