import { mkdir } from 'node:fs/promises';
import { Level } from 'level';
import type { MeshError } from '#protocols/errors.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import type { ModelCache } from '#roles/ports/models/model-cache.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { BlobStore } from '#roles/ports/store/blobs.ts';
import type { Disk, WriteWatch } from '#roles/ports/store/disk.ts';
import type { BulkTables } from '#roles/ports/store/tables.ts';
import { AbsenceFilters } from './absence.ts';
import { LevelBlobs } from './blobs.ts';
import { type CheckReport, checkStore } from './check.ts';
import { inspectClosedStore } from './damage/before-open.ts';
import { Scrubber } from './damage/scrubber.ts';
import { DamageWatch } from './damage/watch.ts';
import { LevelDisk } from './disk.ts';
import { createClosedError, toOpenError } from './failures.ts';
import type { FileBackedDatabase } from './files/live-files.ts';
import { migrate } from './migrations.ts';
import { LevelModelCache, type ModelCacheOptions } from './model-cache.ts';
import { PendingReads } from './pending-reads.ts';
import { LevelTables } from './table-reader.ts';
import { type Database, openSublevels, type Sublevels } from './tables.ts';

export interface StoreOptions {
  /** Created with mode 0700 if it does not exist. Only one process can open it at a time. */
  readonly dir: string;
}

export interface StoreParts {
  readonly runtime: Pick<Runtime, 'log'>;
  readonly stalls?: WriteWatch;
}

export interface Store {
  readonly disk: Disk;
  readonly tables: BulkTables;
  readonly blobs: BlobStore;
  readonly damage: DamageWatch;
  /** Must be opened only once. @param now wall-clock milliseconds */
  modelCache(options: ModelCacheOptions, now: () => number): ModelCache;
  /** Checks the whole store. @param verify whether a head is signed by its origin */
  check(verify: (head: SignedHead) => boolean): Promise<CheckReport>;
  /** Waits briefly for the reads in progress. Later ones fail with `interrupted`. */
  close(): Promise<void>;
}

/**
 * Bytes that LevelDB collects in memory before it writes a table file. With its default of 4 MB, compaction costs 80–95
 * µs per event, more than any other step; four times as much memory cuts that to a third. With 64 MB, or without
 * compression, ingest would gain a tenth, for up to 96 MB more memory or for more disk.
 */
const WRITE_BUFFER_BYTES = 16 * 1024 * 1024;

/** Half of the second that a shutdown grants each step at least. */
const DRAIN_READS_MS = 500;

/**
 * Opens the store and migrates it to the current schema.
 * @throws MeshError `store-locked`, `store-damaged`, `store-newer`, `data-dir-unusable`, `disk-full`.
 */
export async function openStore({ dir }: StoreOptions, { runtime, stalls }: StoreParts): Promise<Store> {
  const scrubber = new Scrubber(dir);
  const { db, sublevels, problem } = await openDatabase(dir, scrubber);
  try {
    const steps = await migrate(dir, { db, sublevels });
    for (const { from, to } of steps) runtime.log.info({ from, to }, 'store migrated');
  } catch (error) {
    await db.close();
    throw toOpenError(error, dir);
  }
  const absence = new AbsenceFilters();
  const loading = absence
    .load(sublevels)
    .catch((error: unknown) =>
      runtime.log.warn(
        { error },
        'cannot load the Bloom filters of the store; lookups are slower, but no data is affected',
      ),
    );
  const damage = new DamageWatch({ dir, problem }, { db, scrubber, log: runtime.log });
  const reads = new PendingReads();
  const disk = new LevelDisk(dir, { db, sublevels, absence, reads, stalls, onDamage: damage.report });
  const failed = (failure: MeshError) => disk.fail(failure);
  return {
    disk,
    tables: new LevelTables(dir, { sublevels, absence, reads, onDamage: damage.report }),
    damage,
    blobs: new LevelBlobs(dir, { db, sublevels, reads, stalls, failed }),
    modelCache: (options, now) => new LevelModelCache(dir, options, { db, sublevels, now, failed }),
    check: async (verify) => {
      // The check takes every failed read for a problem, so it has no result if the store closes meanwhile.
      const assertOpen = () => {
        if (db.status !== 'open') throw createClosedError();
      };
      const files = await damage.verifyAll().finally(assertOpen);
      const report = await checkStore({ verify }, { db, sublevels }).finally(assertOpen);
      return {
        ...report,
        problems: [...report.problems, ...files.map(({ file, problem }) => ({ log: file, problem, isFile: true }))],
      };
    },
    close: async () => {
      await loading;
      await reads.drain(DRAIN_READS_MS);
      await damage.stop();
      await db.close();
    },
  };
}

interface OpenDatabase {
  readonly db: Database & FileBackedDatabase;
  readonly sublevels: Sublevels;
  /** Damage that does not keep the store from opening. */
  readonly problem: string | undefined;
}

/** Creates the directory first, because LevelDB would make it readable by everybody. */
async function openDatabase(dir: string, scrubber: Scrubber): Promise<OpenDatabase> {
  try {
    await mkdir(dir, { recursive: true, mode: 0o700 });
    const problem = await inspectClosedStore(dir, scrubber);
    const db = new Level<string, Buffer>(dir, {
      valueEncoding: 'buffer',
      writeBufferSize: WRITE_BUFFER_BYTES,
    }) as Database & FileBackedDatabase;
    await db.open();
    return { db, sublevels: await openSublevels(db), problem };
  } catch (error) {
    throw toOpenError(error, dir);
  }
}
