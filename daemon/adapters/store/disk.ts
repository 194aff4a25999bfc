import type { GetOptions } from 'level';
import { KeyedMutex } from '#lib/keyed-mutex.ts';
import { MeshError } from '#protocols/errors.ts';
import { type LogId, logKey } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import type { Batch, CommitGroup, Disk, WriteWatch } from '#roles/ports/store/disk.ts';
import type { AbsenceFilters } from './absence.ts';
import { toReadError, toWriteError } from './failures.ts';
import { isFileBacked } from './files/live-files.ts';
import { encodeFloorRow, readFloor } from './floor-row.ts';
import { readLastRows } from './last-rows.ts';
import type { PendingReads } from './pending-reads.ts';
import { readPages } from './read-pages.ts';
import {
  encodeSegment,
  readSegment,
  readSegmentHead,
  readSegmentRecords,
  type Segment,
  sumRecordBytes,
} from './segment.ts';
import { SegmentCache } from './segment-cache.ts';
import { type Database, parseSegmentRowKey, type Sublevels, segmentRowKey } from './tables.ts';

export interface LevelDiskParts {
  readonly db: Database;
  readonly sublevels: Sublevels;
  readonly absence?: AbsenceFilters;
  readonly onDamage?: (problem: string) => void;
  readonly reads?: PendingReads;
  readonly stalls?: WriteWatch;
}

/** Enough for the segments of several seconds at full load. */
const CACHE_BYTES = 8 * 1024 * 1024;
/** Lookups of uncached segments that run at once. Each holds a few segments in native memory while it runs. */
const PARALLEL_LOOKUPS = 8;
/** Segments have their own cache, and would evict the rows of tables from LevelDB's. */
const WITHOUT_BLOCK_CACHE: GetOptions<string, Buffer> = { fillCache: false };

/** Stores the logs in LevelDB, in segments. */
export class LevelDisk implements Disk {
  readonly #dir: string;
  readonly #parts: LevelDiskParts;
  readonly #cache = new SegmentCache(CACHE_BYTES);
  readonly #lookups = new KeyedMutex();
  /** The end of each log at its last write. A reader that has reached it need not look for more. */
  readonly #ends = new Map<string, number>();
  readonly #writes = new Set<Promise<void>>();
  /** The floors below which disk space has not been reclaimed yet, by log. */
  readonly #newFloors = new Map<string, SignedHead>();
  #failure: MeshError | undefined;

  constructor(dir: string, parts: LevelDiskParts) {
    this.#dir = dir;
    this.#parts = parts;
  }

  /** Stops all further writes after a failed write outside the logs (L8). */
  fail(failure: MeshError): void {
    this.#failure ??= failure;
  }

  async heads(): Promise<readonly SignedHead[]> {
    return this.#read(async () => {
      const rows = await readLastRows(this.#parts.sublevels.segments);
      const heads = rows.map(([key, value]) => readSegmentHead(key, readSegment(key, value)));
      const known = new Set(heads.map(logKey));
      return [...heads, ...(await this.floors()).filter((floor) => !known.has(logKey(floor)))];
    });
  }

  async floors(): Promise<readonly SignedHead[]> {
    return this.#read(async () => (await this.#parts.sublevels.floors.iterator().all()).map(readFloor));
  }

  async commit({ batches, ops, floors = [] }: CommitGroup): Promise<void> {
    if (this.#failure) throw this.#failure;
    const { db, sublevels, absence } = this.#parts;
    const dropped = await this.#listKeysBelow(floors);
    const encoded = batches.map((batch) => ({ log: logKey(batch.head), segment: encodeSegment(batch), batch }));
    // Chained: the same operations as an array cost 40 % more.
    const batch = db.batch();
    try {
      for (const { segment, batch: each } of encoded) {
        batch.put(segmentRowKey(each.head, segment.from), segment.value, { sublevel: sublevels.segments });
      }
      for (const { table, key, value } of ops) {
        const sublevel = sublevels.table(table);
        if (value !== undefined) {
          absence?.put(table, key);
          batch.put<string, unknown>(key, value, { sublevel });
        } else if (!absence?.isAbsent(table, key)) {
          batch.del(key, { sublevel });
        }
      }
      for (const key of dropped) batch.del(key, { sublevel: sublevels.segments });
      for (const floor of floors) batch.put(logKey(floor), encodeFloorRow(floor), { sublevel: sublevels.floors });
      await this.#write(batch);
    } catch (error) {
      // After a failed write, LevelDB accepts further writes but may silently lose them, so stop writing (L8).
      this.#failure = toWriteError(error, this.#dir);
      throw this.#failure;
    }
    for (const floor of floors) {
      this.#cache.drop(logKey(floor), floor.length);
      this.#newFloors.set(logKey(floor), floor);
    }
    for (const { log, segment } of encoded) {
      this.#cache.add(log, segment);
      this.#ends.set(log, segment.end);
    }
  }

  async read(log: LogId, from: number, limits: { records: number; bytes: number }): Promise<Batch | undefined> {
    return this.#read(async () => {
      const first = await this.#findSegment(log, from);
      if (first === undefined) return undefined;
      const segments = [first];
      let records = first.end - from;
      let bytes = sumRecordBytes(first, from);
      for await (const segment of this.#readSegmentsAfter(log, first)) {
        records += segment.end - segment.from;
        bytes += sumRecordBytes(segment);
        if (records > limits.records || bytes > limits.bytes) break;
        segments.push(segment);
      }
      const last = segments[segments.length - 1] as Segment;
      return {
        from,
        records: segments.flatMap((segment) => readSegmentRecords(segment, Math.max(from, segment.from))),
        head: readSegmentHead(segmentRowKey(log, last.from), last),
      };
    });
  }

  async headAt(log: LogId, length: number): Promise<SignedHead | undefined> {
    return this.#read(async () => {
      const last = await this.#findLastBefore(log, length);
      const candidate = last !== undefined && last.end > length ? await this.#findLastBefore(log, last.from) : last;
      if (candidate !== undefined) return readSegmentHead(segmentRowKey(log, candidate.from), candidate);
      const value = this.#parts.sublevels.floors.getSync(logKey(log));
      const floor = value && readFloor([logKey(log), value]);
      return floor !== undefined && floor.length <= length ? floor : undefined;
    });
  }

  async record(log: LogId, seq: number): Promise<Uint8Array | undefined> {
    return this.#read(async () => {
      const segment = await this.#findSegment(log, seq);
      return segment && readSegmentRecords(segment, seq, seq + 1)[0];
    });
  }

  /**
   * Reclaims space of the logs only. Deleted table rows are scattered over all files and disappear when LevelDB
   * compacts them.
   */
  async reclaim(): Promise<void> {
    const { db, sublevels, absence } = this.#parts;
    if (absence?.isStale === true) await absence.load(sublevels, Promise.allSettled(this.#writes));
    const floors = [...this.#newFloors.values()];
    this.#newFloors.clear();
    const segmentKey = (floor: SignedHead, seq: number) =>
      sublevels.segments.prefixKey(segmentRowKey(floor, seq), 'utf8', false);
    if (!isFileBacked(db)) return;
    for (const floor of floors) await db.compactRange(segmentKey(floor, 0), segmentKey(floor, floor.length));
  }

  async #write(batch: ReturnType<Database['batch']>): Promise<void> {
    const written = batch.write({ sync: true });
    this.#writes.add(written);
    try {
      await (this.#parts.stalls?.track(written) ?? written);
    } finally {
      this.#writes.delete(written);
    }
  }

  /** Returns the keys of all segments below the new floors. */
  async #listKeysBelow(floors: readonly SignedHead[]): Promise<readonly string[]> {
    const { segments } = this.#parts.sublevels;
    const keys: string[] = [];
    for (const floor of floors) {
      keys.push(
        ...(await segments.keys({ gte: segmentRowKey(floor, 0), lt: segmentRowKey(floor, floor.length) }).all()),
      );
    }
    return keys;
  }

  async #findSegment(log: LogId, seq: number): Promise<Segment | undefined> {
    const key = logKey(log);
    const cached = this.#cache.find(key, seq);
    if (cached) return cached;
    return this.#lookups.run(String(seq % PARALLEL_LOOKUPS), async () => {
      // In a burst, an earlier lookup has usually cached the segment by now.
      const segment = this.#cache.find(key, seq) ?? (await this.#findLastBefore(log, seq + 1));
      if (segment === undefined || segment.end <= seq) return undefined;
      this.#cache.add(key, segment);
      return segment;
    });
  }

  /** Returns the last segment that begins before this sequence number. */
  async #findLastBefore(log: LogId, seq: number): Promise<Segment | undefined> {
    const range = { gte: segmentRowKey(log, 0), lt: segmentRowKey(log, seq), reverse: true, limit: 1 };
    const [rowKey] = await this.#parts.sublevels.segments.keys(range).all();
    return rowKey === undefined ? undefined : this.#getSegment(rowKey);
  }

  /**
   * Segments are read by key, because an iterator would keep a native copy until a full garbage collection.
   * @returns undefined if a new floor has deleted the segment since its key was read
   */
  #getSegment(rowKey: string): Segment | undefined {
    const { log, seq } = parseSegmentRowKey(rowKey);
    const cached = this.#cache.find(log, seq);
    if (cached) return cached;
    const value = this.#parts.sublevels.segments.getSync(rowKey, WITHOUT_BLOCK_CACHE);
    return value && readSegment(rowKey, value);
  }

  /** Yields the segments that follow the given one without a gap. */
  async *#readSegmentsAfter(log: LogId, first: Segment): AsyncGenerator<Segment> {
    const key = logKey(log);
    let { end } = first;
    for (let next = this.#cache.find(key, end); next; next = this.#cache.find(key, end)) {
      yield next;
      end = next.end;
    }
    if (this.#ends.get(key) === end) return;
    const range = { gte: segmentRowKey(log, end), lte: segmentRowKey(log, Number.MAX_SAFE_INTEGER) };
    // Starts with one key, because LevelDB decompresses a whole segment to read its key.
    for await (const rowKeys of readPages(this.#parts.sublevels.segments.keys(range), 1)) {
      for (const rowKey of rowKeys) {
        const segment = this.#getSegment(rowKey);
        if (segment === undefined) return;
        if (segment.from !== end) throw this.#damagedError(`records of ${key} from ${end} on are missing`);
        yield segment;
        end = segment.end;
      }
    }
  }

  async #read<T>(read: () => Promise<T>): Promise<T> {
    try {
      return await (this.#parts.reads?.track(read()) ?? read());
    } catch (error) {
      throw toReadError(error, this.#dir, this.#parts.onDamage);
    }
  }

  #damagedError(problem: string): MeshError {
    return new MeshError('store-damaged', { dir: this.#dir, problem });
  }
}
