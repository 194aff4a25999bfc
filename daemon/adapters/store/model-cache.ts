import * as z from 'zod';
import type { MeshError } from '#protocols/errors.ts';
import type { ModelCache } from '#roles/ports/models/model-cache.ts';
import { toWriteError } from './failures.ts';
import { type Database, prefixUpperBound, type Sublevels } from './tables.ts';

export interface ModelCacheOptions {
  /** TTL of a response, in milliseconds. */
  readonly maxAgeMs: number;
  /** Maximum size of all responses together; the oldest are removed first. */
  readonly maxBytes: number;
}

export interface ModelCacheParts {
  readonly db: Database;
  readonly sublevels: Pick<Sublevels, 'modelCache'>;
  /** Wall-clock milliseconds, because responses outlive the process. */
  readonly now: () => number;
  /** Must be called after a failed write, which affects the whole database (L8). */
  readonly failed: (failure: MeshError) => void;
}

interface EntryMetadata {
  readonly at: number;
  readonly bytes: number;
}

const EntryMetadataSchema = z.object({ at: z.int(), bytes: z.int().nonnegative() });

/** Caches model responses in LevelDB, each with a metadata row for its age and size. Entries may be lost. */
export class LevelModelCache implements ModelCache {
  readonly #dir: string;
  readonly #options: ModelCacheOptions;
  readonly #parts: ModelCacheParts;
  /** Ordered by age, oldest first. */
  readonly #entries = new Map<string, EntryMetadata>();
  #bytes = 0;
  #loading: Promise<void> | undefined;

  constructor(dir: string, options: ModelCacheOptions, parts: ModelCacheParts) {
    this.#dir = dir;
    this.#options = options;
    this.#parts = parts;
  }

  async get(key: string): Promise<string | undefined> {
    await this.#ensureLoaded();
    const note = this.#entries.get(key);
    if (note === undefined || this.#isExpired(note)) return undefined;
    try {
      const text = await this.#parts.sublevels.modelCache.get(textKey(key));
      return typeof text === 'string' ? text : undefined;
    } catch {
      // An unreadable row counts as missing.
      return undefined;
    }
  }

  async put(key: string, answer: string): Promise<void> {
    await this.#ensureLoaded();
    const { maxBytes } = this.#options;
    const bytes = Buffer.byteLength(answer) + ROW_OVERHEAD_BYTES;
    if (bytes > maxBytes) return;
    const evicted = [...this.#drop(key), ...this.#evict(bytes)];
    const note = { at: this.#parts.now(), bytes };
    this.#entries.set(key, note);
    this.#bytes += bytes;
    await this.#write(
      evicted.filter((each) => each !== key),
      { key, note, answer },
    );
  }

  /** Evicts expired responses, then the oldest ones until `bytes` fit. */
  #evict(bytes: number): string[] {
    const evicted: string[] = [];
    for (const [key, note] of this.#entries) {
      if (!this.#isExpired(note) && this.#bytes + bytes <= this.#options.maxBytes) break;
      evicted.push(...this.#drop(key));
    }
    return evicted;
  }

  #drop(key: string): string[] {
    const note = this.#entries.get(key);
    if (note === undefined) return [];
    this.#entries.delete(key);
    this.#bytes -= note.bytes;
    return [key];
  }

  /** Writes without a sync, so a power failure may lose some entries. */
  async #write(
    evicted: readonly string[],
    { key, note, answer }: { key: string; note: EntryMetadata; answer: string },
  ): Promise<void> {
    const { db, sublevels, failed } = this.#parts;
    const options = { sublevel: sublevels.modelCache };
    try {
      const batch = db.batch();
      for (const each of evicted) batch.del(textKey(each), options).del(noteKey(each), options);
      await batch
        .put<string, unknown>(textKey(key), answer, options)
        .put<string, unknown>(noteKey(key), note, options)
        .write();
    } catch (error) {
      // The database may already be closed during shutdown. Otherwise the failure affects the whole database.
      if (db.status === 'open') failed(toWriteError(error, this.#dir));
    }
  }

  #isExpired({ at }: EntryMetadata): boolean {
    const age = this.#parts.now() - at;
    // A time far in the future was written before the clock was set back.
    return age > this.#options.maxAgeMs || age < -this.#options.maxAgeMs;
  }

  #ensureLoaded(): Promise<void> {
    this.#loading ??= this.#load();
    return this.#loading;
  }

  async #load(): Promise<void> {
    const entries: [string, EntryMetadata][] = [];
    try {
      const range = { gte: noteKey(''), lt: prefixUpperBound(noteKey('')) };
      for (const [key, value] of await this.#parts.sublevels.modelCache.iterator(range).all()) {
        const note = EntryMetadataSchema.safeParse(value);
        if (note.success) entries.push([key.slice(noteKey('').length), note.data]);
      }
    } catch {
      // The cache starts empty; old rows are overwritten or remain unread.
    }
    for (const [key, note] of entries.sort(([, a], [, b]) => a.at - b.at)) {
      this.#entries.set(key, note);
      this.#bytes += note.bytes;
    }
  }
}

/** Allowance for the keys and the metadata of an entry. */
const ROW_OVERHEAD_BYTES = 256;

function noteKey(key: string): string {
  return `note/${key}`;
}

function textKey(key: string): string {
  return `text/${key}`;
}
