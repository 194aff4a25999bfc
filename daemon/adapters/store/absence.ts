import { EVENT_TABLES, TASK_TABLES, type TableName } from '#protocols/tables/tables.ts';
import { KEY_SEPARATOR } from '#roles/ports/store/tables.ts';
import type { Sublevels } from './tables.ts';

/**
 * Tables that are mostly queried for keys and ranges that do not exist, such as whether an event is known or settled.
 * The filters hold only the first part of each key. LevelDB takes 5 µs to find that a key is absent, and 80 µs for a
 * range. It also compacts a file after about a hundred missed seeks: one empty table, queried twice per event, made a
 * general write 50 % more.
 */
const FILTERED_TABLES: readonly TableName[] = [
  ...EVENT_TABLES,
  ...TASK_TABLES,
  'ids',
  'acts',
  'subjects',
  'generals',
  'approvals',
  'developments',
  'developed_pulls',
  'reviews',
  'pull_heads',
  'pulls',
  'review_ends',
];

const INITIAL_BITS = 1 << 20;
/** With seven probes, the false positive rate is one in a hundred. */
const BITS_PER_KEY = 10;
const PROBES = 7;

/**
 * The filters are reloaded once more keys than this, plus twice the number at the last load, have been added. Only a
 * reload removes deleted keys.
 */
const RELOAD_THRESHOLD = 1_000_000;

/** Bloom filters of whole tables. A key or prefix that they do not contain is definitely not in LevelDB. */
export class AbsenceFilters {
  /** Covers all existing keys; undefined until they have been read once. */
  #current: TableFilters | undefined;
  #loading: TableFilters | undefined;

  /**
   * Reads all existing keys. Until it has finished, the previous filters are used; without any, nothing counts as
   * absent. Keys written meanwhile are added through `put`.
   * @param pendingWrites resolves when all writes in progress have finished
   */
  async load(sublevels: Sublevels, pendingWrites: Promise<unknown> = Promise.resolve()): Promise<void> {
    const filters = new TableFilters();
    this.#loading = filters;
    try {
      await pendingWrites;
      for (const table of filters.tables()) {
        for await (const key of sublevels.table(table).keys()) filters.add(table, key);
      }
      filters.markLoaded();
      this.#current = filters;
    } finally {
      this.#loading = undefined;
    }
  }

  /** Whether the filters should be reloaded: most of their keys may have been deleted, and they only grow. */
  get isStale(): boolean {
    return this.#loading === undefined && this.#current?.isStale === true;
  }

  /**
   * Must be called before the write begins. A key that is deleted later stays in the filter, which costs at most a
   * false positive.
   */
  put(table: TableName, key: string): void {
    this.#current?.add(table, key);
    this.#loading?.add(table, key);
  }

  isAbsent(table: TableName, key: string): boolean {
    return this.#current?.mayHave(table, key) === false;
  }

  /** Whether no key of the table has this prefix. */
  isRangeAbsent(table: TableName, prefix: string): boolean {
    return this.#current?.mayHaveRange(table, prefix) === false;
  }
}

class TableFilters {
  readonly #filters = new Map(FILTERED_TABLES.map((table) => [table, new BloomFilter()]));
  #added = 0;
  #loaded = Number.POSITIVE_INFINITY;

  get isStale(): boolean {
    return this.#added > 2 * this.#loaded + RELOAD_THRESHOLD;
  }

  tables(): Iterable<TableName> {
    return this.#filters.keys();
  }

  markLoaded(): void {
    this.#loaded = this.#added;
  }

  add(table: TableName, key: string): void {
    if (this.#filters.get(table)?.add(firstKeyPart(key) ?? key)) this.#added++;
  }

  mayHave(table: TableName, key: string): boolean {
    return this.#filters.get(table)?.mayHave(firstKeyPart(key) ?? key) ?? true;
  }

  /** Returns true for a prefix that may end within the first part, because the filters cannot decide it. */
  mayHaveRange(table: TableName, prefix: string): boolean {
    const first = firstKeyPart(prefix);
    return first === undefined || (this.#filters.get(table)?.mayHave(first) ?? true);
  }
}

/** Returns undefined if the key has only one part. */
function firstKeyPart(key: string): string | undefined {
  const end = key.indexOf(KEY_SEPARATOR);
  return end < 0 ? undefined : key.slice(0, end);
}

interface FilterLayer {
  readonly bits: Uint32Array;
  readonly mask: number;
  remainingKeys: number;
}

/** A Bloom filter that adds a layer of twice the size whenever the last one is full. */
export class BloomFilter {
  readonly #layers: FilterLayer[] = [];

  /** @returns whether the key was new */
  add(key: string): boolean {
    const hash = hashKey(key);
    if (this.#mayHave(hash)) return false;
    const { bits, mask } = this.#reserveSlot();
    const { first, step } = hash;
    for (let probe = 0, position = first; probe < PROBES; probe++, position = (position + step) >>> 0) {
      const bit = position & mask;
      bits[bit >>> 5] = (bits[bit >>> 5] ?? 0) | (1 << (bit & 31));
    }
    return true;
  }

  mayHave(key: string): boolean {
    return this.#mayHave(hashKey(key));
  }

  #mayHave({ first, step }: KeyHash): boolean {
    return this.#layers.some(({ bits, mask }) => {
      for (let probe = 0, position = first; probe < PROBES; probe++, position = (position + step) >>> 0) {
        const bit = position & mask;
        if (((bits[bit >>> 5] ?? 0) & (1 << (bit & 31))) === 0) return false;
      }
      return true;
    });
  }

  #reserveSlot(): FilterLayer {
    const last = this.#layers.at(-1);
    if (last !== undefined && last.remainingKeys > 0) {
      last.remainingKeys -= 1;
      return last;
    }
    const bits = last === undefined ? INITIAL_BITS : (last.mask + 1) * 2;
    const layer = {
      bits: new Uint32Array(bits / 32),
      mask: bits - 1,
      remainingKeys: Math.floor(bits / BITS_PER_KEY) - 1,
    };
    this.#layers.push(layer);
    return layer;
  }
}

/** Two independent hashes of a key, from which all its probes are computed. */
interface KeyHash {
  readonly first: number;
  readonly step: number;
}

/** FNV-1a with two different primes. */
function hashKey(key: string): KeyHash {
  let first = 0x811c9dc5;
  let step = 0x9e3779b9;
  for (let i = 0; i < key.length; i++) {
    const unit = key.charCodeAt(i);
    first = Math.imul(first ^ unit, 0x01000193);
    step = Math.imul(step ^ unit, 0x85ebca6b);
    step ^= step >>> 13;
  }
  first ^= first >>> 15;
  // The step is odd, so that the probes of a key do not coincide.
  return { first: first >>> 0, step: (step | 1) >>> 0 };
}
