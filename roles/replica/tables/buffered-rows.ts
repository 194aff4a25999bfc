import type { TableName } from '#protocols/tables/tables.ts';
import type { BulkTables, KeyRange, Rows, RowWatch, TableOp } from '../../ports/store/tables.ts';
import { compareKeys } from '../../ports/store/tables.ts';
import { RowWatches } from './row-watches.ts';

/** Every event reads one of a few rows that hardly ever change, so these are also cached on read. */
const READ_CACHED_TABLES: ReadonlySet<TableName> = new Set(['repositories', 'repository_names']);
const MAX_READ_CACHE_ROWS = 1_000;

/** By table and key. Deleted rows are included without a value. */
type Changes = Map<TableName, Map<string, unknown>>;

/**
 * The tables on disk, overlaid with a write buffer (L9). A row that changes several times meanwhile is written once,
 * and of one that is deleted again only the deletion.
 */
export class BufferedRows implements BulkTables {
  #tables: BulkTables;
  #pending: Changes = new Map();
  /** Cache of the last flush: rows about an event are soon read again, by its next record and by the roles. */
  #recent: Changes = new Map();
  /** Tables known to be empty, which an idle node would otherwise keep reading from disk. */
  readonly #empty = new Set<TableName>();
  /** Grows with every change, so that a read can detect that it is stale. */
  #version = 0;
  readonly #watches = new RowWatches();
  #size = 0;
  #rebuilds = 0;

  constructor(tables: BulkTables) {
    this.#tables = tables;
  }

  /** Number of buffered rows. */
  get size(): number {
    return this.#size;
  }

  get rebuilds(): number {
    return this.#rebuilds;
  }

  get(table: TableName, key: string): unknown {
    const pending = this.#pending.get(table);
    if (pending?.has(key)) return pending.get(key);
    const recent = this.#recent.get(table);
    if (recent?.has(key)) return recent.get(key);
    const value = this.#tables.get(table, key);
    if (value !== undefined && READ_CACHED_TABLES.has(table) && (recent?.size ?? 0) < MAX_READ_CACHE_ROWS) {
      ensureTable(this.#recent, table).set(key, value);
    }
    return value;
  }

  held(table: TableName, key: string): unknown {
    const pending = this.#pending.get(table);
    const value = pending?.get(key);
    return value !== undefined || pending?.has(key) ? value : this.#recent.get(table)?.get(key);
  }

  watch(table: TableName, key: string): RowWatch {
    return this.#watches.watch(table, key);
  }

  async range(table: TableName, range: KeyRange = {}): Promise<Rows> {
    if (this.#empty.has(table)) return [];
    const { prefix = '', after = '', limit } = range;
    // Taken in the same tick as the disk read starts, so that both are consistent.
    const changed = this.#findPending(table, (key) => key.startsWith(prefix));
    if (changed.length === 0 && prefix === '' && after === '' && limit === undefined) return this.#readAll(table);
    if (changed.length === 0) return this.#tables.range(table, range);
    const deleted = changed.filter(([, value]) => value === undefined).length;
    const stored = await this.#tables.range(table, limit === undefined ? range : { ...range, limit: limit + deleted });
    return mergeRows(stored, changed, range);
  }

  async beginningWith(table: TableName, prefixes: readonly string[]): Promise<Rows> {
    const prefixSet = new Set(prefixes);
    const lengths = [...new Set(prefixes.map(({ length }) => length))];
    const changed = this.#findPending(table, (key) => lengths.some((length) => prefixSet.has(key.slice(0, length))));
    const stored = await this.#tables.beginningWith(table, prefixes);
    return [...new Map([...stored, ...changed])].filter(([, value]) => value !== undefined);
  }

  /** Call once the records that cause these changes are synced: no row may be ahead of its log. */
  add(ops: readonly TableOp[]): void {
    for (const { table, key, value } of ops) {
      this.#empty.delete(table);
      this.#watches.change(table, key);
      this.#version += 1;
      const rows = ensureTable(this.#pending, table);
      this.#size -= rows.size;
      this.#size += rows.set(key, value).size;
    }
  }

  /** Returns the buffered changes, followed by these. */
  pendingWith(ops: readonly TableOp[]): readonly TableOp[] {
    const all: TableOp[] = [];
    for (const [table, rows] of this.#pending) {
      for (const [key, value] of rows) all.push({ table, key, value });
    }
    return all.concat(ops);
  }

  /** Call once everything that was added is on disk. */
  markFlushed(): void {
    this.#recent = this.#pending;
    this.#pending = new Map();
    this.#size = 0;
  }

  /** Readers see a snapshot of the tables until the work is done. No row may be buffered. */
  async whileRebuilt(work: () => Promise<void>): Promise<void> {
    const tables = this.#tables;
    const before = tables.snapshot?.();
    this.#tables = before ?? tables;
    try {
      await work();
    } finally {
      this.#tables = tables;
      this.#rebuilds += 1;
      this.clearCache();
      await before?.close();
    }
  }

  /** Call after something else has written to the tables on disk, or has dropped records that they refer to. */
  clearCache(): void {
    this.#recent = new Map();
    this.#empty.clear();
    this.#watches.changeAll();
    this.#version += 1;
  }

  async #readAll(table: TableName): Promise<Rows> {
    const version = this.#version;
    const rows = await this.#tables.range(table);
    if (rows.length === 0 && version === this.#version) this.#empty.add(table);
    return rows;
  }

  #findPending(table: TableName, matches: (key: string) => boolean): Rows {
    const rows = this.#pending.get(table);
    const found: [string, unknown][] = [];
    for (const key of rows?.keys() ?? []) if (matches(key)) found.push([key, rows?.get(key)]);
    return found;
  }
}

function ensureTable(changes: Changes, table: TableName): Map<string, unknown> {
  return changes.getOrInsertComputed(table, () => new Map());
}

/**
 * Returns a range of stored rows with changes applied.
 * @param stored in key order, and enough of them to reach the limit if all that were deleted are among them
 * @param changed in any order, with the range's prefix; a row without a value is deleted
 */
function mergeRows(stored: Rows, changed: Rows, { after, limit }: KeyRange): Rows {
  const newer = after === undefined ? changed : changed.filter(([key]) => compareKeys(key, after) > 0);
  const rows = [...new Map([...stored, ...newer])].filter(([, value]) => value !== undefined);
  return rows.sort(([a], [b]) => compareKeys(a, b)).slice(0, limit);
}
