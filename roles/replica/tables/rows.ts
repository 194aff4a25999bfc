import type * as z from 'zod';
import { createParser } from '#protocols/compiled-parser.ts';
import type { TableName } from '#protocols/tables/tables.ts';
import { ROWS } from '#protocols/tables/tables.ts';
import type { KeyRange, Rows, Tables } from '../../ports/store/tables.ts';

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
  return decodeRows(table, await tables.range(table, range));
}

/** Returns the rows that have the shape of this version. */
export function decodeRows<T extends TableName>(table: T, stored: Rows): (readonly [key: string, row: Row<T>])[] {
  const rows: (readonly [string, Row<T>])[] = [];
  for (const [key, value] of stored) {
    const row = decodeRow(table, value);
    if (row !== undefined) rows.push([key, row]);
  }
  return rows;
}

/** Yields stored rows in key order, `limit` at a time. Reads lazily, so the caller may change or delete each page. */
export async function* eachPage(
  tables: Tables,
  table: TableName,
  range: KeyRange & { readonly limit: number },
): AsyncGenerator<Rows> {
  let { after } = range;
  do {
    const rows: Rows = await tables.range(table, { ...range, after });
    if (rows.length > 0) yield rows;
    after = rows[range.limit - 1]?.[0];
  } while (after !== undefined);
}

/** Rows read at a time by `eachRow`. */
const PAGE_SIZE = 200;

/** Yields rows in key order, without those of another shape. Reads lazily, page by page. */
export async function* eachRow<T extends TableName>(
  tables: Tables,
  table: T,
  { prefix = '', after = '' }: Omit<KeyRange, 'limit'> = {},
): AsyncGenerator<readonly [key: string, row: Row<T>]> {
  for await (const page of eachPage(tables, table, { prefix, after, limit: PAGE_SIZE })) {
    for (const [key, value] of page) {
      const row = decodeRow(table, value);
      if (row !== undefined) yield [key, row];
    }
  }
}

/** Returns the row if it has the shape of this version, otherwise undefined. */
export function decodeRow<T extends TableName>(table: T, value: unknown): Row<T> | undefined {
  if (value === undefined) return undefined;
  const parsed = PARSERS.get(table)?.(value);
  // The table determines the schema, but TypeScript cannot follow that through the generic.
  return parsed?.success ? (parsed.data as Row<T>) : undefined;
}
