import { omitUndefined } from '#lib/omit-undefined.ts';
import type { TableName } from '#protocols/tables/tables.ts';
import { type BulkTables, compareKeys, type KeyRange, type Rows } from '#roles/ports/store/tables.ts';
import type { AbsenceFilters } from './absence.ts';
import { toReadError } from './failures.ts';
import type { PendingReads } from './pending-reads.ts';
import { readPages } from './read-pages.ts';
import { prefixUpperBound, type ReadOptions, type Sublevels } from './tables.ts';

/** Iterators that share one multi-key query, because on a busy node each step is queued behind other work. */
const PARALLEL_ITERATORS = 4;
/** In most tables an event has one or two rows. */
const READ_BATCH_ROWS = 4;
/** Most ranges have fewer rows, and take one call into LevelDB. */
const FIRST_PAGE_ROWS = 32;

export interface LevelTablesParts {
  readonly sublevels: Sublevels;
  readonly absence?: AbsenceFilters;
  readonly onDamage?: (problem: string) => void;
  readonly reads?: PendingReads;
}

/**
 * Reads the projections in LevelDB. Only the disk writes them, together with the records from which they are derived.
 */
export class LevelTables implements BulkTables {
  readonly #dir: string;
  readonly #sublevels: Sublevels;
  readonly #absence: AbsenceFilters | undefined;
  /** Undefined without a snapshot, which LevelDB reads faster. */
  readonly #options: ReadOptions | undefined;
  readonly #onDamage: LevelTablesParts['onDamage'];
  readonly #reads: PendingReads | undefined;

  constructor(dir: string, { sublevels, absence, onDamage, reads }: LevelTablesParts, options?: ReadOptions) {
    this.#onDamage = onDamage;
    this.#reads = reads;
    this.#absence = absence;
    this.#options = options;
    this.#dir = dir;
    this.#sublevels = sublevels;
  }

  get(table: TableName, key: string): unknown {
    if (this.#absence?.isAbsent(table, key)) return undefined;
    try {
      const rows = this.#sublevels.table(table);
      return this.#options === undefined ? rows.getSync(key) : rows.getSync(key, this.#options);
    } catch (error) {
      throw toReadError(error, this.#dir, this.#onDamage);
    }
  }

  async range(table: TableName, range: KeyRange = {}): Promise<Rows> {
    const { prefix = '', after, limit } = range;
    if (this.#absence?.isRangeAbsent(table, prefix)) return [];
    const bounds = {
      ...this.#options,
      ...(after !== undefined && compareKeys(after, prefix) >= 0 ? { gt: after } : { gte: prefix }),
      ...(prefix !== '' && { lt: prefixUpperBound(prefix) }),
      ...omitUndefined({ limit }),
    };
    return this.#read(() => Array.fromAsync(readPages(this.#sublevels.table(table).iterator(bounds), FIRST_PAGE_ROWS)));
  }

  /**
   * Uses a few iterators that seek from prefix to prefix, because the memory that LevelDB takes for an iterator is
   * freed only by V8's garbage collection.
   */
  async beginningWith(table: TableName, prefixes: readonly string[]): Promise<Rows> {
    const candidates = prefixes.filter((prefix) => !this.#absence?.isRangeAbsent(table, prefix));
    const shares = Map.groupBy(candidates, (_, i) => i % PARALLEL_ITERATORS);
    return this.#read(() => Promise.all([...shares.values()].map((share) => this.#readAll(share, table))));
  }

  /** Reads without the filters: they forget rows that are deleted later. */
  snapshot(): BulkTables & { close(): Promise<void> } {
    const snapshot = this.#sublevels.snapshot();
    const parts = { sublevels: this.#sublevels, onDamage: this.#onDamage, reads: this.#reads };
    const tables = new LevelTables(this.#dir, parts, { snapshot });
    return Object.assign(tables, { close: () => snapshot.close() });
  }

  async #read(read: () => Promise<Rows[]>): Promise<Rows> {
    try {
      return (await (this.#reads?.track(read()) ?? read())).flat();
    } catch (error) {
      throw toReadError(error, this.#dir, this.#onDamage);
    }
  }

  async #readAll(prefixes: readonly string[], table: TableName): Promise<Rows> {
    const iterator = this.#sublevels.table(table).iterator({ ...this.#options });
    const found: [string, unknown][] = [];
    try {
      for (const prefix of prefixes) {
        iterator.seek(prefix);
        for (let hasMore = true; hasMore;) {
          const rows = await iterator.nextv(READ_BATCH_ROWS);
          const matching = rows.filter(([key]) => key.startsWith(prefix));
          found.push(...matching);
          hasMore = matching.length === READ_BATCH_ROWS;
        }
      }
    } finally {
      await iterator.close();
    }
    return found;
  }
}
