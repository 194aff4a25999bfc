import { encodeRecord } from '../../protocols/encode-record.ts';
import { messageOf } from '../../protocols/errors.ts';
import { type EventId, type LogId, logKey, type PeerId, type Position } from '../../protocols/ids.ts';
import type { SignedHead } from '../../protocols/log-chain.ts';
import { LIMITS } from '../../protocols/names.ts';
import type { Decoded, MeshRecord } from '../../protocols/record.ts';
import type { BlobStore } from '../ports/blobs.ts';
import type { Batch, Disk } from '../ports/disk.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import { type BulkTables, type TableOp, tableKey } from '../ports/tables.ts';
import { eventsAtWork, isClosed, isEventClosed, isKnown } from './closed.ts';
import { CutRows } from './cut-rows.ts';
import { type ExpireParts, expireDecisions, expireEvents } from './expire.ts';
import { expireAgents } from './expire-agents.ts';
import { expireReviews } from './expire-reviews.ts';
import { expireUsage } from './expire-usage.ts';
import { isInForce } from './in-force.ts';
import { keysToDelete } from './lent-texts.ts';
import { put, type RowReader, remove } from './projection.ts';
import type { Replica } from './replica.ts';
import { getRow, rangeRows } from './rows.ts';

export interface RetentionOptions {
  /** How long a settled event and its id are kept, milliseconds. GitHub keeps deliveries for three days. */
  readonly keepMs: number;
  /** Time between two sweeps, milliseconds. Default: ten minutes, or a quarter of the retention if that is shorter. */
  readonly everyMs?: number;
  /**
   * This node. Its old records that are still in force are written again, so that the log before them can be dropped.
   * Absent: nothing is written again.
   */
  readonly self?: PeerId;
}

export interface RetentionParts {
  readonly replica: Pick<
    Replica,
    | 'have'
    | 'note'
    | 'floorOf'
    | 'isLogProjected'
    | 'isQuarantined'
    | 'append'
    | 'epoch'
    | 'floors'
    | 'pastLengthOf'
    | 'writers'
  >;
  readonly disk: Pick<Disk, 'read' | 'headAt' | 'reclaim'>;
  readonly blobs?: Pick<BlobStore, 'notes' | 'get' | 'remove' | 'erase'>;
  readonly tables: BulkTables;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /**
   * Returns how much of a log every peer has that was heard of within a day. Other peers do not hold back retention.
   */
  lowestOf(log: LogId): number;
  /** Whether a node has been heard of within a day. The last log of any other is forgotten too. Default: it has. */
  readonly isMember?: (peer: PeerId) => boolean;
}

/** What one sweep dropped. */
export interface Swept {
  readonly records: number;
  readonly events: number;
}

const EVERY_MS = 10 * 60_000;
/** Most records dropped in one write. */
const CUT_RECORDS = 4 * LIMITS.groupRecords;
/**
 * A record in force is written again only once this many records follow it. A quiet log would otherwise just repeat
 * itself.
 */
const RENEWED_BEHIND = 4 * LIMITS.groupRecords;
/** Age at which a checkpoint that no record names is dropped. Its record is normally written right after it. */
const RECORDED_WITHIN_MS = 10 * 60_000;
interface ReadRecord {
  readonly position: Position;
  readonly decoded: Decoded;
}

interface ReadSegment {
  readonly head: SignedHead;
  readonly entries: readonly ReadRecord[];
}

interface ClosedSegment extends ReadSegment {
  readonly inForce: readonly Held[];
}

interface ListedLog extends LogId {
  readonly length: number;
  /** Its writer has begun another log, or is gone. */
  readonly hasEnded: boolean;
}

interface Held {
  readonly position: Position;
  readonly record: MeshRecord;
}

/**
 * A floor lies at the end of a segment. Most old segments can go, so many are read at a time, and one by one only where
 * some must stay.
 */
const MANY_SEGMENTS: Parameters<Disk['read']>[2] = { records: LIMITS.groupRecords, bytes: LIMITS.groupBytes };
const NEXT_SEGMENT = { records: 1, bytes: 1 };

/**
 * Raises the floor of every log over what has ended and is old (L5, L10), but never over a record of an open event, nor
 * over one that a peer heard of within a day lacks. Then forgets the ids and rows of events that have no records left.
 */
export class Retention {
  readonly #options: RetentionOptions & Required<Pick<RetentionOptions, 'everyMs'>>;
  readonly #parts: RetentionParts;
  #cancel: () => void = () => {};
  #sweeping: Promise<unknown> | undefined;
  #stopped = false;
  /** Logs of which nothing was left at the last sweep. */
  #empty: ReadonlySet<string> = new Set();

  constructor(options: RetentionOptions, parts: RetentionParts) {
    this.#options = { everyMs: Math.min(EVERY_MS, options.keepMs / 4), ...options };
    this.#parts = parts;
  }

  start(): void {
    this.#cancel = this.#parts.runtime.after(this.#options.everyMs, () => {
      this.#sweeping = this.#sweepQuietly().finally(() => {
        if (!this.#stopped) this.start();
      });
    });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#cancel();
    await this.#sweeping;
  }

  /** Sweeps all logs now. */
  async sweep(): Promise<Swept> {
    const { disk, tables, runtime, meter } = this.#parts;
    const cutoff = runtime.wall() - this.#options.keepMs;
    let records = 0;
    for (const log of this.#logs()) {
      if (this.#stopped) break;
      records += await this.#cutLog(log, cutoff);
    }
    const replica: ExpireParts['replica'] = {
      note: (ops) => this.#parts.replica.note(ops),
      floorOf: (log) => this.#parts.replica.floorOf(log) ?? { length: this.#parts.replica.pastLengthOf(log) },
    };
    await expireReviews(cutoff, runtime.wall(), { tables, replica });
    const events = await expireEvents(cutoff, { tables, replica });
    await expireDecisions(cutoff, { tables, replica });
    await expireAgents(cutoff, { tables, replica });
    await expireUsage(cutoff, runtime.wall(), { tables, replica });
    await this.#dropBlobs(cutoff);
    await this.#retireLogs();
    if (records > 0) {
      meter.count('mindmesh_log_cut_records_total', {}, records);
      runtime.log.info({ records, events }, 'old records dropped');
      await disk.reclaim();
    }
    return { records, events };
  }

  /**
   * Forgets logs that have ended and of which nothing is left. At the second sweep, because others drop their copies at
   * about the same time, and would have to list them again.
   */
  async #retireLogs(): Promise<void> {
    const { replica } = this.#parts;
    const empty = this.#logs().filter((log) => log.hasEnded && replica.floorOf(log)?.length === log.length);
    const gone = empty.filter((log) => this.#empty.has(logKey(log)));
    for (const log of gone) replica.floors.retire(log);
    this.#empty = new Set(empty.map(logKey));
    const keys = gone.map(({ origin, epoch }) => tableKey(origin, epoch));
    const ops = keys.flatMap((key) =>
      getRow(this.#parts.tables, 'credentials', key) ? [remove('credentials', key)] : [],
    );
    if (ops.length > 0) await replica.note(ops);
  }

  #logs(): readonly ListedLog[] {
    const { replica, isMember = () => true } = this.#parts;
    return replica.have().map(([origin, epoch, length], i, ends) => {
      const hasEnded = epoch !== replica.epoch && (ends[i + 1]?.[0] === origin || !isMember(origin));
      return { origin, epoch, length, hasEnded };
    });
  }

  /** Drops a body when its event is forgotten, and a checkpoint once no open session needs it. */
  async #dropBlobs(cutoff: number): Promise<void> {
    const { blobs, tables, runtime } = this.#parts;
    const notes = (await blobs?.notes()) ?? [];
    if (notes.length === 0) return;
    const needed = new Set((await rangeRows(tables, 'sessions')).map(([, { stateRef }]) => stateRef));
    const isOver = ([name, { at, eventId, kind }]: (typeof notes)[number]) =>
      kind === 'checkpoint'
        ? at <= runtime.wall() - RECORDED_WITHIN_MS && !needed.has(name)
        : at <= cutoff && !isKnown(eventId, tables);
    const gone = notes.filter(isOver);
    if (gone.length > 0) await blobs?.remove(gone.map(([name]) => name));
    const keys = blobs === undefined ? [] : await keysToDelete(blobs, runtime.wall(), tables);
    if (keys.length > 0) await blobs?.erase(keys);
  }

  /** Errors are retried at the next sweep. A failed write ends the process anyway. */
  async #sweepQuietly(): Promise<void> {
    try {
      await this.sweep();
    } catch (error) {
      this.#parts.runtime.log.warn({ problem: messageOf(error) }, 'cannot drop old records');
    }
  }

  /** Returns how many records were dropped. */
  async #cutLog(log: ListedLog, cutoff: number): Promise<number> {
    const { replica, disk } = this.#parts;
    if (!replica.isLogProjected(log) || replica.isQuarantined(log)) return 0;
    const limit = this.#parts.lowestOf(log);
    const atWork = await eventsAtWork(this.#parts.tables);
    const floor = replica.floorOf(log)?.length ?? 0;
    let chunk: readonly ReadSegment[] = [];
    let size = MANY_SEGMENTS;
    for (let from = floor; !this.#stopped; ) {
      const batch = await disk.read(log, from, size);
      if (batch === undefined) break;
      const segment = batch.head.length > limit ? undefined : this.#readClosed(batch, cutoff, atWork);
      if (segment?.inForce.length === 0) {
        chunk = [...chunk, segment];
        from = segment.head.length;
        if (recordsIn(chunk) >= CUT_RECORDS) chunk = await this.#cut(chunk, log);
      } else if (size === MANY_SEGMENTS) {
        size = NEXT_SEGMENT;
      } else {
        await this.#renew(segment?.inForce ?? [], cutoff);
        break;
      }
    }
    await this.#cut(chunk, log);
    return (replica.floorOf(log)?.length ?? 0) - floor;
  }

  /** Decodes a segment. Returns undefined at the first record that must stay for another reason than being in force. */
  #readClosed({ head, from, records }: Batch, cutoff: number, atWork: ReadonlySet<string>): ClosedSegment | undefined {
    const { tables, replica } = this.#parts;
    const age = { cutoff, keepMs: this.#options.keepMs };
    const ended = new Map<EventId, boolean>();
    const hasEnded = (id: EventId) => {
      const answer = ended.get(id) ?? isEventClosed(id, cutoff, atWork, tables);
      ended.set(id, answer);
      return answer;
    };
    const entries: ReadRecord[] = [];
    const inForce: Held[] = [];
    for (const [i, bytes] of records.entries()) {
      const position: Position = { origin: head.origin, epoch: head.epoch, seq: from + i };
      const decoded = replica.writers.read(position, bytes);
      entries.push({ position, decoded });
      if (decoded.ok && isInForce(decoded.record, position, tables)) {
        inForce.push({ position, record: decoded.record });
      } else if (!isClosed(decoded, age, hasEnded, this.#parts)) return undefined;
    }
    return { head, entries, inForce };
  }

  /** Writes this node's old records that are still in force again. The next sweep can then drop them here. */
  async #renew(held: readonly Held[], cutoff: number): Promise<void> {
    const { replica } = this.#parts;
    if (!held.every((each) => this.#isRenewable(each, cutoff))) return;
    // Encoded already: a repetition keeps its time.
    for (const { record } of held) await replica.append(record, encodeRecord(record));
  }

  #isRenewable({ position: { origin, epoch, seq }, record }: Held, cutoff: number): boolean {
    const { replica } = this.#parts;
    const length = replica.have().find((log) => log[0] === origin && log[1] === epoch)?.[2] ?? 0;
    // The log of an earlier boot no longer grows, so even its last records can be written again.
    const isRecent = epoch === replica.epoch && length - seq <= RENEWED_BEHIND;
    return origin === this.#options.self && record.at <= cutoff && !isRecent;
  }

  /** Drops these records, and returns those that must wait. */
  async #cut(chunk: readonly ReadSegment[], log: ListedLog): Promise<readonly ReadSegment[]> {
    const last = chunk.at(-1)?.head;
    const floor = last && (await this.#floorAt(last, log));
    if (last === undefined || floor === undefined) return chunk;
    const entries = chunk.flatMap((segment) => segment.entries);
    const isCut = ({ position }: ReadRecord) => position.seq < floor.length;
    await this.#parts.replica.floors.cut(floor, (rows) => {
      const cut = new CutRows();
      for (const { position, decoded } of entries.filter(isCut)) cut.add(position, decoded, rows);
      return [...cut.ops(rows), ...cutCredentials(log, floor.length, rows)];
    });
    const rest = entries.filter((entry) => !isCut(entry));
    return rest.length === 0 ? [] : [{ head: last, entries: rest }];
  }

  /**
   * Returns the highest possible floor. The credential that applies to the remaining records must remain too: a node
   * that joins here could not judge them otherwise (T2).
   */
  async #floorAt(last: SignedHead, log: ListedLog): Promise<SignedHead | undefined> {
    const { tables, replica, disk } = this.#parts;
    const row = getRow(tables, 'credentials', tableKey(log.origin, log.epoch));
    if (row === undefined || (log.hasEnded && last.length === log.length)) return last;
    const inForce = row.shown.findLast(({ seq }) => seq <= last.length);
    const floor = inForce === undefined ? last : await disk.headAt(log, inForce.seq);
    return floor && floor.length > (replica.floorOf(log)?.length ?? 0) ? floor : undefined;
  }
}

/** Drops credentials that apply to no remaining record of the log. */
function cutCredentials({ origin, epoch }: LogId, floor: number, rows: RowReader): readonly TableOp[] {
  const key = tableKey(origin, epoch);
  const row = rows.get('credentials', key);
  const first = row?.shown.findLastIndex(({ seq }) => seq <= floor) ?? 0;
  return row === undefined || first <= 0 ? [] : [put('credentials', key, { ...row, shown: row.shown.slice(first) })];
}

function recordsIn(segments: readonly ReadSegment[]): number {
  return segments.reduce((sum, { entries }) => sum + entries.length, 0);
}
