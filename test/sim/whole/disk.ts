import { type EventId, type LogId, logKey } from '../../../protocols/ids.ts';
import type { SignedHead } from '../../../protocols/records/log-chain.ts';
import { decodeRecord } from '../../../protocols/records/record.ts';
import type { TableName } from '../../../protocols/tables/tables.ts';
import type { Batch, CommitGroup, Disk } from '../../../roles/ports/store/disk.ts';
import { KEY_SEPARATOR, type KeyRange, type Tables, tableKey } from '../../../roles/ports/store/tables.ts';
import type { Chance } from './chance.ts';
import type { SimClock } from './clock.ts';
import { SortedRows } from './sorted-rows.ts';

export interface SimDiskParts {
  readonly clock: SimClock;
  readonly chance: Chance;
}

export interface SimDiskOptions {
  /** False for a disk whose sync does nothing: the kernel writes the data half a minute later. */
  readonly honest?: boolean;
  /** Initial contents, oldest first. */
  readonly groups?: readonly CommitGroup[];
}

interface StoredLog {
  readonly records: Uint8Array[];
  readonly heads: SignedHead[];
  /** Earlier records can no longer be read. */
  floor?: SignedHead;
}

/** Duration of one sync of a cloud volume in milliseconds. */
const SYNC_MS = { from: 1, to: 6 } as const;
const WRITE_BACK_MS = 30_000;

/**
 * Disk that behaves like LevelDB: each group is one atomic entry of a write-ahead file, and becomes readable once its
 * write has returned. It outlives processes, and an ended process gets no more results of its writes.
 */
export class SimDisk implements Disk, Tables {
  readonly #parts: SimDiskParts;
  readonly #options: SimDiskOptions;
  readonly #logs = new Map<string, StoredLog>();
  readonly #tables = new Map<TableName, SortedRows>();
  /** Write-ahead file. */
  readonly #entries: CommitGroup[];
  /** Number of entries that survive a power cut. */
  #synced: number;
  /** Milliseconds since the start of the world at which the last sync ends; syncs run one at a time. */
  #busyUntil = 0;
  #stalledUntil = 0;
  #isAlive = true;
  #wasAhead = false;
  #ends: (() => void) | undefined;

  constructor(options: SimDiskOptions, parts: SimDiskParts) {
    this.#options = options;
    this.#parts = parts;
    this.#entries = [...(options.groups ?? [])];
    this.#synced = this.#entries.length;
    for (const group of this.#entries) this.#apply(group);
  }

  /** Returns the disk after a kill: with everything written, synced or not. */
  afterKill(): SimDisk {
    return this.#next(this.#entries);
  }

  /** Returns the disk after a power cut: some of the first unsynced entries may survive, and the next one is torn. */
  afterPowerCut(): SimDisk {
    const kept = this.#parts.chance.whole(0, this.#entries.length - this.#synced);
    return this.#next(this.#entries.slice(0, this.#synced + kept));
  }

  /** Returns a copy from the time when the file had this length. */
  restored(length: number): SimDisk {
    return this.#next(this.#entries.slice(0, length));
  }

  empty(): SimDisk {
    return this.#next([]);
  }

  /** Length that a backup made now would have. */
  get backupLength(): number {
    return this.#synced;
  }

  /** Makes all further writes fail. The first of them ends the process (L8), which then does nothing more. */
  fill(ends: () => void): void {
    this.#ends = ends;
  }

  /** Lets no sync end within this time. */
  stall(ms: number): void {
    this.#stalledUntil = this.#parts.clock.now + ms;
  }

  async commit(group: CommitGroup): Promise<void> {
    if (!this.#isAlive) return forever();
    if (this.#ends !== undefined) {
      this.#ends();
      return forever();
    }
    this.#entries.push(group);
    const end = this.#entries.length;
    await this.#sync();
    if (!this.#isAlive) return forever();
    this.#apply(group);
    if (this.#options.honest !== false) this.#synced = Math.max(this.#synced, end);
    else this.#parts.clock.after(WRITE_BACK_MS, () => this.#writeBack(end));
  }

  async heads(): Promise<readonly SignedHead[]> {
    return [...this.#logs.values()]
      .map(({ heads, floor }) => heads.at(-1) ?? floor)
      .filter((head) => head !== undefined);
  }

  async floors(): Promise<readonly SignedHead[]> {
    return [...this.#logs.values()].map(({ floor }) => floor).filter((floor) => floor !== undefined);
  }

  async reclaim(): Promise<void> {}

  async read(log: LogId, from: number, limits: { records: number; bytes: number }): Promise<Batch | undefined> {
    const { records, heads, floor } = this.#log(log);
    if (from < (floor?.length ?? 0)) return undefined;
    let best: SignedHead | undefined;
    for (let i = firstLonger(heads, from); i < heads.length; i++) {
      const head = heads[i] as SignedHead;
      const fits = head.length - from <= limits.records && bytesOf(records, from, head.length) <= limits.bytes;
      if (best !== undefined && !fits) break;
      best = head;
    }
    return best && { from, records: records.slice(from, best.length), head: best };
  }

  async headAt(log: LogId, length: number): Promise<SignedHead | undefined> {
    const { heads, floor } = this.#log(log);
    const head = heads[firstLonger(heads, length) - 1] ?? floor;
    return head !== undefined && head.length <= length ? head : undefined;
  }

  async record(log: LogId, seq: number): Promise<Uint8Array | undefined> {
    const { records, floor } = this.#log(log);
    return seq < (floor?.length ?? 0) ? undefined : records[seq];
  }

  get(table: TableName, key: string): unknown {
    return this.#tables.get(table)?.get(key);
  }

  async range(table: TableName, range?: KeyRange): Promise<readonly (readonly [key: string, value: unknown])[]> {
    return this.rows(table, range);
  }

  async beginningWith(table: TableName, prefixes: readonly string[]) {
    return (await Promise.all(prefixes.map((prefix) => this.range(table, { prefix })))).flat();
  }

  rows(table: TableName, range?: KeyRange): readonly (readonly [key: string, value: unknown])[] {
    return this.#tables.get(table)?.range(range) ?? [];
  }

  size(table: TableName): number {
    return this.#tables.get(table)?.size ?? 0;
  }

  /** Whether the tables here cover all records: none of their rows waits in the memory of the node. */
  get isProjected(): boolean {
    return [...this.#logs.values()].every(({ heads }) => {
      const head = heads.at(-1);
      return head === undefined || this.#projectedOf(tableKey(head.origin, head.epoch)) === head.length;
    });
  }

  /** Whether the tables have ever covered records that were not here (L9). */
  get wasAhead(): boolean {
    return this.#wasAhead;
  }

  /** Returns the ids of the events in the logs, which the tables here may lack. */
  eventIds(): readonly EventId[] {
    return [...new Set([...this.#logs.values()].flatMap(({ records }) => records.flatMap(eventIdsIn)))];
  }

  #projectedOf(key: string): number {
    return Math.max(0, ...Object.values<number>(Object(this.get('positions', key))));
  }

  #next(groups: readonly CommitGroup[]): SimDisk {
    this.#isAlive = false;
    return new SimDisk({ ...this.#options, groups }, this.#parts);
  }

  #sync(): Promise<void> {
    const { clock, chance } = this.#parts;
    this.#busyUntil = Math.max(this.#busyUntil, clock.now) + chance.whole(SYNC_MS.from, SYNC_MS.to);
    return new Promise((resolve) => {
      const end = () => (clock.now < this.#stalledUntil ? clock.after(this.#stalledUntil - clock.now, end) : resolve());
      clock.after(this.#busyUntil - clock.now, end);
    });
  }

  #writeBack(end: number): void {
    if (this.#isAlive) this.#synced = Math.max(this.#synced, end);
  }

  #log(log: LogId): StoredLog {
    return this.#logs.get(logKey(log)) ?? { records: [], heads: [] };
  }

  #apply({ batches, ops, floors = [] }: CommitGroup): void {
    for (const floor of floors) {
      const log = this.#log(floor);
      log.records.length = Math.max(log.records.length, floor.length);
      log.heads.splice(0, firstLonger(log.heads, floor.length));
      log.floor = floor;
      this.#logs.set(logKey(floor), log);
    }
    for (const { from, records, head } of batches) {
      const log = this.#log(head);
      log.records.splice(from, records.length, ...records);
      log.heads.push(head);
      this.#logs.set(logKey(head), log);
    }
    for (const { table, key, value } of ops) {
      const rows = this.#tables.get(table) ?? new SortedRows();
      this.#tables.set(table, rows);
      if (value === undefined) rows.delete(key);
      else rows.set(key, value);
      if (table !== 'positions') continue;
      const length = this.#logs.get(key.replace(KEY_SEPARATOR, '/'))?.records.length ?? 0;
      this.#wasAhead ||= this.#projectedOf(key) > length;
    }
  }
}

const EVENT_IDS = new WeakMap<Uint8Array, readonly EventId[]>();

function eventIdsIn(record: Uint8Array): readonly EventId[] {
  const known = EVENT_IDS.get(record);
  if (known !== undefined) return known;
  const decoded = decodeRecord(record);
  const ids = decoded.ok && decoded.record.type === 'event' ? [decoded.record.event.id] : [];
  EVENT_IDS.set(record, ids);
  return ids;
}

/** What a dead process waits for. */
function forever(): Promise<never> {
  return new Promise(() => {});
}

/** Returns the index of the first head that is longer. */
function firstLonger(heads: readonly SignedHead[], length: number): number {
  let [low, high] = [0, heads.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((heads[middle] as SignedHead).length <= length) low = middle + 1;
    else high = middle;
  }
  return low;
}

function bytesOf(records: readonly Uint8Array[], from: number, to: number): number {
  let bytes = 0;
  for (let i = from; i < to; i++) bytes += records[i]?.length ?? 0;
  return bytes;
}
