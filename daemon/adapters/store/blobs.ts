import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { BatchOperation } from 'level';
import * as z from 'zod';
import { BlobKindSchema, type BlobName, BlobNameSchema, countParts, splitBlob } from '#protocols/blob.ts';
import { computeBlobName } from '#protocols/blob-name.ts';
import type { MeshError } from '#protocols/errors.ts';
import { EventIdSchema } from '#protocols/ids.ts';
import type { BlobMetadata, BlobPart, BlobStore } from '#roles/ports/store/blobs.ts';
import type { WriteWatch } from '#roles/ports/store/disk.ts';
import { reportDiscarded } from '../runtime/garbage.ts';
import { toReadError, toWriteError } from './failures.ts';
import { type FileBackedDatabase, isFileBacked, listTableFiles } from './files/live-files.ts';
import type { PendingReads } from './pending-reads.ts';
import { type Database, prefixUpperBound, type Sublevels } from './tables.ts';

/** How long `erase` waits for readers of a file. A slower reader, such as a backup, delays the file's deletion. */
const MAX_ERASE_ATTEMPTS = 25;
const ERASE_RETRY_MS = 200;

const NoteSchema = z.object({
  at: z.int(),
  bytes: z.int().nonnegative(),
  eventId: EventIdSchema,
  kind: BlobKindSchema.optional(),
});

type Operation = BatchOperation<Database, string, unknown>;

export interface LevelBlobsParts {
  readonly db: Database;
  readonly sublevels: Sublevels;
  readonly reads: PendingReads;
  readonly stalls?: WriteWatch;
  /** Must be called after a failed write, which affects the whole database (L8). */
  readonly failed: (failure: MeshError) => void;
}

/** Stores blobs in LevelDB, one row for each part. */
export class LevelBlobs implements BlobStore {
  readonly #dir: string;
  readonly #parts: LevelBlobsParts;

  constructor(dir: string, parts: LevelBlobsParts) {
    this.#dir = dir;
    this.#parts = parts;
  }

  async put(name: BlobName, bytes: Uint8Array, note: BlobMetadata): Promise<void> {
    const { sublevels } = this.#parts;
    const existing = sublevels.blobNotes.getSync(name);
    if (existing !== undefined && NoteSchema.parse(existing).eventId === note.eventId) return;
    const parts = (existing === undefined ? splitBlob(bytes) : []).map(
      (value, i): Operation => ({ type: 'put', key: partKey(name, i), value, sublevel: sublevels.blobs }),
    );
    await this.#write([...parts, { type: 'put', key: name, value: note, sublevel: sublevels.blobNotes }]);
    reportDiscarded(bytes.length);
  }

  async get(name: BlobName): Promise<Uint8Array | undefined> {
    return this.#read(async () => {
      const parts = await this.#parts.sublevels.blobs
        .values({ gte: partKey(name, 0), lt: prefixUpperBound(`${name}/`) })
        .all();
      const body = Buffer.concat(parts);
      reportDiscarded(body.length);
      return parts.length > 0 && computeBlobName(body) === name ? body : undefined;
    });
  }

  async getPart(name: BlobName, index: number): Promise<BlobPart | undefined> {
    const { blobs, blobNotes } = this.#parts.sublevels;
    return this.#read(async () => {
      const [note, bytes] = await Promise.all([blobNotes.get(name), blobs.get(partKey(name, index))]);
      return bytes && note !== undefined ? { bytes, count: countParts(NoteSchema.parse(note).bytes) } : undefined;
    });
  }

  async notes(): Promise<readonly (readonly [name: BlobName, note: BlobMetadata])[]> {
    return this.#read(async () => {
      const rows = await this.#parts.sublevels.blobNotes.iterator().all();
      return rows.map(([key, value]) => [BlobNameSchema.parse(key), NoteSchema.parse(value)]);
    });
  }

  async remove(names: readonly BlobName[]): Promise<void> {
    const { sublevels } = this.#parts;
    const batch: Operation[] = [];
    for (const name of names) {
      batch.push({ type: 'del', key: name, sublevel: sublevels.blobNotes });
      for (const key of await this.#partKeys(name)) batch.push({ type: 'del', key, sublevel: sublevels.blobs });
    }
    await this.#write(batch);
  }

  async erase(names: readonly BlobName[]): Promise<void> {
    const { db } = this.#parts;
    const keys = (await Promise.all(names.map((name) => this.#partKeys(name)))).flat();
    await this.remove(names);
    if (!isFileBacked(db)) return;
    // Deleted rows stay in LevelDB's files until they are merged with a newer file. The first pass writes rows that were
    // still in memory to a file of their own, and the second merges that with new deletions of the same rows.
    const before = listTableFiles(db);
    await this.#compact(db, keys);
    const between = listTableFiles(db);
    await this.#compact(db, keys);
    const merged = [...before.union(between).difference(listTableFiles(db))];
    // A file that was being read meanwhile is deleted only with the next compaction, which may be days away.
    for (
      let attempts = 0;
      attempts < MAX_ERASE_ATTEMPTS && merged.some((file) => existsSync(join(this.#dir, file)));
      attempts++
    ) {
      await delay(ERASE_RETRY_MS);
      await this.#compact(db, keys);
    }
  }

  async #compact(files: FileBackedDatabase, keys: readonly string[]): Promise<void> {
    const { blobs } = this.#parts.sublevels;
    await this.#write(keys.map((key) => ({ type: 'del', key, sublevel: blobs })));
    for (const key of keys) {
      const row = blobs.prefixKey(key, 'utf8', false);
      await files.compactRange(row, row);
    }
  }

  async #partKeys(name: BlobName): Promise<readonly string[]> {
    const range = { gte: partKey(name, 0), lt: prefixUpperBound(`${name}/`) };
    return this.#read(() => this.#parts.sublevels.blobs.keys(range).all());
  }

  async #read<T>(read: () => Promise<T>): Promise<T> {
    try {
      return await this.#parts.reads.track(read());
    } catch (error) {
      throw toReadError(error, this.#dir);
    }
  }

  /** Takes an array, because LevelDB's copy of a chained batch is freed only by a garbage collection. */
  async #write(batch: Operation[]): Promise<void> {
    try {
      const written = this.#parts.db.batch(batch, { sync: true });
      await (this.#parts.stalls?.track(written) ?? written);
    } catch (error) {
      const failure = toWriteError(error, this.#dir);
      if (this.#parts.db.status === 'open') this.#parts.failed(failure);
      throw failure;
    }
  }
}

function partKey(name: BlobName, index: number): string {
  return `${name}/${String(index).padStart(4, '0')}`;
}
