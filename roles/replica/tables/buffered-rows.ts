import type { BulkTables, Range, Rows, TableName, TableOp } from '../../ports/tables.ts';
import { mergeRows } from './merge-rows.ts';

/** Every event reads one of a few rows that hardly ever change, so these are kept when read as well. */
const KEPT_AS_READ: ReadonlySet<TableName> = new Set(['repositories', 'repository_names']);
const MOST_READ = 1_000;

/** By table and key. Deleted rows are included without a value. */
type Changes = Map<TableName, Map<string, unknown>>;

/**
 * The tables on disk, together with the rows that wait to be written there (L9). A row that changes several times
 * meanwhile is written once, and of one that is deleted again only the deletion.
 */
export class BufferedRows implements BulkTables {
  #tables: BulkTables;
  #waiting: Changes = new Map();
  /** What was written last: rows about an event are soon read again, by its next record and by the roles. */
  #recent: Changes = new Map();
  /** Tables without a row, which a node at rest would otherwise ask the disk about again and again. */
  readonly #empty = new Set<TableName>();
  /** Grows with every change, so that a read can tell whether it is outdated. */
  #version = 0;
  #size = 0;

  constructor(tables: BulkTables) {
    this.#tables = tables;
  }

  /** Number of waiting rows. */
  get size(): number {
    return this.#size;
  }

  get(table: TableName, key: string): unknown {
    const waiting = this.#waiting.get(table);
    if (waiting?.has(key)) return waiting.get(key);
    const recent = this.#recent.get(table);
    if (recent?.has(key)) return recent.get(key);
    const value = this.#tables.get(table, key);
    if (value !== undefined && KEPT_AS_READ.has(table) && (recent?.size ?? 0) < MOST_READ) {
      rowsOf(this.#recent, table).set(key, value);
    }
    return value;
  }

  held(table: TableName, key: string): unknown {
    const waiting = this.#waiting.get(table);
    const value = waiting?.get(key);
    return value !== undefined || waiting?.has(key) ? value : this.#recent.get(table)?.get(key);
  }

  async range(table: TableName, range: Range = {}): Promise<Rows> {
    if (this.#empty.has(table)) return [];
    const { prefix = '', after = '', limit } = range;
    // Taken in the same turn as the read of the disk begins, so that both show one moment.
    const changed = this.#waitingIn(table, (key) => key.startsWith(prefix));
    if (changed.length === 0 && prefix === '' && after === '' && limit === undefined) return this.#all(table);
    if (changed.length === 0) return this.#tables.range(table, range);
    const deleted = changed.filter(([, value]) => value === undefined).length;
    const stored = await this.#tables.range(table, limit === undefined ? range : { ...range, limit: limit + deleted });
    return mergeRows(stored, changed, range);
  }

  async beginningWith(table: TableName, prefixes: readonly string[]): Promise<Rows> {
    const asked = new Set(prefixes);
    const lengths = [...new Set(prefixes.map(({ length }) => length))];
    const changed = this.#waitingIn(table, (key) => lengths.some((length) => asked.has(key.slice(0, length))));
    const stored = await this.#tables.beginningWith(table, prefixes);
    return [...new Map([...stored, ...changed])].filter(([, value]) => value !== undefined);
  }

  /** Call once the records that cause these changes are synced: no row may be ahead of its log. */
  add(ops: readonly TableOp[]): void {
    for (const { table, key, value } of ops) {
      this.#empty.delete(table);
      this.#version += 1;
      const rows = rowsOf(this.#waiting, table);
      this.#size -= rows.size;
      this.#size += rows.set(key, value).size;
    }
  }

  /** Returns the waiting changes, followed by these. */
  waitingWith(ops: readonly TableOp[]): readonly TableOp[] {
    const all: TableOp[] = [];
    for (const [table, rows] of this.#waiting) {
      for (const [key, value] of rows) all.push({ table, key, value });
    }
    return all.concat(ops);
  }

  /** Call once everything that was added is on disk. */
  written(): void {
    this.#recent = this.#waiting;
    this.#waiting = new Map();
    this.#size = 0;
  }

  /** Readers see the tables as they are now until the work is done. No row may wait. */
  async whileRebuilt(work: () => Promise<void>): Promise<void> {
    const tables = this.#tables;
    const before = tables.snapshot?.();
    this.#tables = before ?? tables;
    try {
      await work();
    } finally {
      this.#tables = tables;
      this.forget();
      await before?.close();
    }
  }

  /** Call after something else has written to the tables on disk. */
  forget(): void {
    this.#recent = new Map();
    this.#empty.clear();
    this.#version += 1;
  }

  async #all(table: TableName): Promise<Rows> {
    const version = this.#version;
    const rows = await this.#tables.range(table);
    if (rows.length === 0 && version === this.#version) this.#empty.add(table);
    return rows;
  }

  #waitingIn(table: TableName, isAsked: (key: string) => boolean): Rows {
    const rows = this.#waiting.get(table);
    const found: [string, unknown][] = [];
    for (const key of rows?.keys() ?? []) if (isAsked(key)) found.push([key, rows?.get(key)]);
    return found;
  }
}

function rowsOf(changes: Changes, table: TableName): Map<string, unknown> {
  const known = changes.get(table);
  if (known !== undefined) return known;
  const rows = new Map<string, unknown>();
  changes.set(table, rows);
  return rows;
}
