// Old records must be dropped, but a log is a hash chain and can only lose its start, up to a position called its
// floor. One old record that is still needed, such as an open event, would keep everything after it (L5, L10). A sweep:
// 1. Reads each log from its floor, and raises the floor while the records are old, no longer needed (verdicts.ts), and
//    stored by every peer that was seen within a day.
// 2. Repeats that for the logs that stopped. The record that ends an event must outlast the event's own record, which
//    may be in another log. Otherwise a node that joins would see the event as open, and run it again.
// 3. Copies this node's needed records to the end of its log (copy-needed.ts). Every node's floor passes the originals
//    when those peers have the copies, usually in the next sweep.
// 4. Deletes the rows and blobs of events that have no records left, and forgets logs that have ended and are empty.
// Rows that outlive their records, such as outcomes, are recorded again before step 1 (retain-lasting.ts).

import { sumBy } from '#lib/sum.ts';
import { type EventId, type LogId, logKey, type PeerId, type Position } from '#protocols/ids.ts';
import { LIMITS } from '#protocols/names.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import type { DecodedRecord } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import { type Repeater, repeatWork } from '../../background/work-queue.ts';
import type { Meter, Runtime } from '../../ports/runtime.ts';
import type { BlobStore } from '../../ports/store/blobs.ts';
import type { Batch, Disk } from '../../ports/store/disk.ts';
import { type BulkTables, KEY_SEPARATOR, tableKey } from '../../ports/store/tables.ts';
import { findExpiredKeys } from '../queries/lent-texts.ts';
import type { Replica } from '../replica.ts';
import { type ClosedParts, isBelowFloor, isEventClosed, isEventKnown, loadActiveEventIds } from '../tables/closed.ts';
import { expireDecisions, expireEvents, expireStaleSubjects } from '../tables/expire-events.ts';
import { cutCredentials, retireCredentials } from '../tables/floor-credentials.ts';
import type { ExpireParts, LastingSweep } from '../tables/projection.ts';
import { remove } from '../tables/projection.ts';
import { getRow, rangeRows } from '../tables/rows.ts';
import { type ClassifiedRecord, copyNeededRecords } from './copy-needed.ts';
import { CutRows } from './cut-rows.ts';
import { expireAgents } from './expire-agents.ts';
import { expireNodes } from './expire-nodes.ts';
import { computeFirstKeptDay, expireUsage } from './expire-usage.ts';
import { findCopyBlocker, isOrchestrator, type MeshState, type RetentionHold, RetentionHolds } from './holds.ts';
import { findOpenSubjects } from './open-subjects.ts';
import { recordUsageTotals } from './record-usage-totals.ts';
import { retainLastingRows } from './retain-lasting.ts';
import { SetRetention, type SetRetentionParts } from './retain-sets.ts';
import { findRetainedDeadLetters } from './retained-dead-letters.ts';
import { RetentionClassifier, type RetentionVerdict, type SweepFacts } from './verdicts.ts';

export interface RetentionOptions {
  /** How long a settled event and its id are kept, milliseconds. GitHub keeps deliveries for three days. */
  readonly keepMs: number;
  /** Time between two sweeps, milliseconds. Default: ten minutes, or a quarter of the retention if that is shorter. */
  readonly everyMs?: number;
  /** This node. It copies old records that must stay, so that the floor can pass them. Absent: it copies none. */
  readonly self?: PeerId;
}

export interface RetentionParts {
  readonly replica: Pick<
    Replica,
    | 'have'
    | 'lengthOf'
    | 'note'
    | 'floorOf'
    | 'isLogProjected'
    | 'isQuarantined'
    | 'append'
    | 'read'
    | 'onCommit'
    | 'epoch'
    | 'floors'
    | 'pastLengthOf'
    | 'writers'
    | 'projections'
  >;
  readonly disk: Pick<Disk, 'read' | 'headAt' | 'reclaim'>;
  readonly blobs?: Pick<BlobStore, 'notes' | 'get' | 'remove' | 'erase'>;
  readonly tables: BulkTables;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /** Returns how much of a log every peer has that was seen within a day. Other peers do not hold back retention. */
  lowestOf(log: LogId): number;
  /** Whether a node was seen within a day. The last log of any other node is retired too. Default: true. */
  readonly isMember?: (peer: PeerId) => boolean;
  /** Absent: no `kept` records are written. */
  readonly mesh?: MeshState;
  /** Absent: applied sets are neither copied nor deleted. */
  readonly definitions?: SetRetentionParts['definitions'];
}

/** What one sweep dropped. */
export interface SweepResult {
  readonly records: number;
  readonly events: number;
}

const SWEEP_INTERVAL_MS = 10 * 60_000;
/** Maximum records dropped in one write. */
const MAX_CUT_RECORDS = 4 * LIMITS.groupRecords;
/** Age at which a checkpoint that no record refers to is dropped. Its record is normally written right after it. */
const CHECKPOINT_GRACE_MS = 10 * 60_000;

type Needs = Pick<SweepFacts, 'cutoff' | 'letters' | 'carried'>;

interface SegmentEntry {
  readonly position: Position;
  readonly decoded: DecodedRecord;
}

interface Segment {
  readonly head: SignedHead;
  readonly entries: readonly SegmentEntry[];
}

/** The segment at which the floor of a log has stopped. */
interface FloorStop {
  readonly log: ListedLog;
  readonly from: number;
  readonly verdict: Exclude<RetentionVerdict, { readonly is: 'over' }>;
}

interface ListedLog extends LogId {
  readonly length: number;
  /** Its writer has started another log, or has left the mesh. */
  readonly hasEnded: boolean;
}

/**
 * A floor lies at the end of a segment. Most old segments can be dropped, so many are read at a time, and one by one
 * only where some must stay.
 */
const MANY_SEGMENTS: Parameters<Disk['read']>[2] = { records: LIMITS.groupRecords, bytes: LIMITS.groupBytes };
const NEXT_SEGMENT = { records: 1, bytes: 1 };

/** Drops old records, and what was derived from them, in regular sweeps. */
export class Retention {
  readonly #options: RetentionOptions;
  readonly #parts: RetentionParts;
  readonly #sweeps: Repeater;
  #stopped = false;
  /** Logs that had no records left at the last sweep. */
  #empty: ReadonlySet<string> = new Set();
  readonly #holds: RetentionHolds;
  /** Floors, where a log that is not held here has none of its records. */
  readonly #floors: ClosedParts['replica'];
  readonly #sets: SetRetention | undefined;

  constructor(options: RetentionOptions, parts: RetentionParts) {
    this.#options = options;
    this.#parts = parts;
    const { everyMs = Math.min(SWEEP_INTERVAL_MS, options.keepMs / 4) } = options;
    this.#sweeps = repeatWork('cannot drop old records', everyMs, parts.runtime, () => this.sweep());
    this.#holds = new RetentionHolds(parts);
    const { replica, definitions } = parts;
    const pastLength = (log: LogId) =>
      replica.lengthOf(log) === 0 ? Number.POSITIVE_INFINITY : replica.pastLengthOf(log);
    this.#floors = { floorOf: (log) => replica.floorOf(log) ?? { length: pastLength(log) } };
    this.#sets = definitions && new SetRetention(options, { ...parts, definitions, floors: this.#floors });
  }

  /** Returns what kept old records from being dropped at the last sweep, and still does. */
  holds(): readonly RetentionHold[] {
    return this.#holds.current();
  }

  start(): void {
    this.#sweeps.start();
  }

  stop(): Promise<void> {
    this.#stopped = true;
    return this.#sweeps.stop();
  }

  /** Sweeps all logs now. */
  async sweep(): Promise<SweepResult> {
    const { disk, tables, runtime, meter, mesh } = this.#parts;
    const { projections } = this.#parts.replica;
    const cutoff = runtime.wall() - this.#options.keepMs;
    const letters = await findRetainedDeadLetters(tables, runtime.wall());
    // Before the cut, so that the logs, and thus a backup, always hold the sets that are needed.
    await this.#sets?.sweep(letters.events);
    const ages = { cutoff, overdueAt: cutoff - this.#options.keepMs };
    const open = await findOpenSubjects(ages, {
      writesCopies: mesh !== undefined,
      projections,
      tables,
      replica: this.#floors,
    });
    const needs = { cutoff, letters: letters.events, carried: open.events };
    const replica: ExpireParts['replica'] = { ...this.#floors, note: (...args) => this.#parts.replica.note(...args) };
    const sweep = { cutoff, now: timestamp(runtime), tables, replica };
    const firstKeptDay = computeFirstKeptDay(cutoff, sweep.now);
    const carriedSubjects = open.subjects.union(open.copied);
    // Before the cut too, which may drop the records that the end of an exposure is derived from.
    await retainLastingRows(projections, { ...sweep, firstKeptDay, carriedSubjects, ...this.#describeWriter() });
    const records = await this.#cutLogs(needs);
    await expireUsage(firstKeptDay, { tables, replica });
    await recordUsageTotals({ ...this.#options, cutoff }, this.#parts);
    for (const { expire } of projections) await expire?.(sweep);
    const events = await expireEvents(cutoff, letters.events.union(open.events), { tables, replica, projections });
    const expired = letters.expired.filter((eventId) => !isEventKnown(eventId, tables));
    if (expired.length > 0)
      runtime.log.warn(
        { events: expired.length },
        'dead letters expired without being retried or dropped; they can no longer be retried',
      );
    await expireDecisions(cutoff, { tables, replica });
    await expireAgents(cutoff, { tables, replica });
    await expireStaleSubjects({ tables, replica });
    await this.#dropBlobs(needs);
    await this.#retireLogs();
    await this.#dropPositions();
    await expireNodes(this.#parts.mesh?.roster.members() ?? [], runtime.wall(), this.#parts);
    if (records > 0) {
      meter.count('mindmesh_log_cut_records_total', {}, records);
      runtime.log.info({ records, events }, 'old records dropped');
      await disk.reclaim();
    }
    return { records, events };
  }

  #describeWriter(): Pick<LastingSweep, 'journal' | 'canRecord' | 'canRenew'> {
    const { mesh, replica } = this.#parts;
    const canRecord = isOrchestrator(this.#options.self, mesh) && mesh?.isReady() === true;
    return { journal: replica, canRecord, canRenew: canRecord && findCopyBlocker(mesh) === undefined };
  }

  /**
   * Forgets logs that have ended and have no records left. Only at the second sweep, because peers drop their copies at
   * about the same time, and would have to list them again.
   */
  async #retireLogs(): Promise<void> {
    const { replica } = this.#parts;
    const empty = this.#listLogs().filter((log) => log.hasEnded && replica.floorOf(log)?.length === log.length);
    const retiring = empty.filter((log) => this.#empty.has(logKey(log)));
    for (const log of retiring) replica.floors.retire(log);
    this.#empty = new Set(empty.map(logKey));
    if (retiring.length > 0) await replica.note([], (rows) => retiring.flatMap((log) => retireCredentials(log, rows)));
  }

  /** Deletes how far retired logs were projected. If one continues, it does so at its floor. */
  async #dropPositions(): Promise<void> {
    const { replica, tables } = this.#parts;
    const keys = (await tables.range('positions')).map(([key]) => key);
    const isRetired = (key: string) => {
      const [origin, epoch] = key.split(KEY_SEPARATOR);
      return replica.pastLengthOf({ origin, epoch } as LogId) > 0;
    };
    // Again when the rows are written, because a log may continue at any time.
    const listRetired = () => keys.filter(isRetired);
    if (listRetired().length > 0) await replica.note([], () => listRetired().map((key) => remove('positions', key)));
  }

  #listLogs(): readonly ListedLog[] {
    const { replica, isMember = () => true } = this.#parts;
    return replica.have().map(([origin, epoch, length], i, ends) => {
      const hasEnded = epoch !== replica.epoch && (ends[i + 1]?.[0] === origin || !isMember(origin));
      return { origin, epoch, length, hasEnded };
    });
  }

  /** Drops a body when its event is forgotten or only carried, and a checkpoint once no open session needs it. */
  async #dropBlobs({ cutoff, letters, carried }: Needs): Promise<void> {
    const { blobs, tables, runtime } = this.#parts;
    const notes = (await blobs?.notes()) ?? [];
    if (notes.length === 0) return;
    const needed = new Set((await rangeRows(tables, 'sessions')).map(([, { stateRef }]) => stateRef));
    const atWork = await loadActiveEventIds(tables);
    const isOnlyCarried = (eventId: EventId) =>
      carried.has(eventId) && !letters.has(eventId) && isEventClosed(eventId, cutoff, atWork, tables);
    const isExpired = ([name, { at, eventId, kind }]: (typeof notes)[number]) =>
      kind === 'checkpoint'
        ? at <= runtime.wall() - CHECKPOINT_GRACE_MS && !needed.has(name)
        : at <= cutoff && (!isEventKnown(eventId, tables) || isOnlyCarried(eventId));
    const expired = notes.filter(isExpired);
    if (expired.length > 0) await blobs?.remove(expired.map(([name]) => name));
    const keys = blobs === undefined ? [] : await findExpiredKeys(blobs, runtime.wall(), tables);
    if (keys.length > 0) await blobs?.erase(keys);
  }

  /** Returns how many records were dropped. */
  async #cutLogs(needs: Needs): Promise<number> {
    const { replica, tables, lowestOf } = this.#parts;
    const logs = this.#listLogs().filter((log) => replica.isLogProjected(log) && !replica.isQuarantined(log));
    const dropped = () => sumBy(logs, (log) => replica.floorOf(log)?.length ?? 0);
    const before = dropped();
    const isShared = (copy: Position) => !replica.isQuarantined(copy) && copy.seq < lowestOf(copy);
    const prepareClassifier = async (stuck?: ReadonlySet<string>) => {
      const facts = { ...needs, keepMs: this.#options.keepMs, atWork: await loadActiveEventIds(tables), stuck };
      return () =>
        new RetentionClassifier(facts, { tables, replica: this.#floors, isShared, projections: replica.projections });
    };
    const cut = async (selected: readonly ListedLog[], stuck?: ReadonlySet<string>) => {
      const stops: FloorStop[] = [];
      for (const log of selected) {
        const stop = await this.#cutLog(log, await prepareClassifier(stuck));
        if (stop !== undefined && stop.verdict.is !== 'young') stops.push(stop);
      }
      return stops;
    };
    const logsOf = (stops: readonly FloorStop[]) => stops.map(({ log }) => log);
    // An end may have waited for an event in a log that came after its own.
    const stops = await cut(logsOf(await cut(logs)));
    const holds: RetentionHold[] = [];
    for (const stop of stops) holds.push(...(await this.#unblockFloor(stop, needs, await prepareClassifier())));
    const stuck = logsOf(stops.filter(({ verdict }) => verdict.is !== 'end'));
    await cut(logsOf(stops), new Set(stuck.map(logKey)));
    this.#holds.note(holds);
    return dropped() - before;
  }

  /** Raises the floor of a log as far as possible. Returns undefined if nothing is left. */
  async #cutLog(log: ListedLog, verdicts: () => RetentionClassifier): Promise<FloorStop | undefined> {
    const { replica, disk } = this.#parts;
    const limit = this.#parts.lowestOf(log);
    let chunk: readonly Segment[] = [];
    let size = MANY_SEGMENTS;
    let stop: FloorStop | undefined;
    for (let from = replica.floorOf(log)?.length ?? 0; !this.#stopped && stop === undefined;) {
      const batch = await disk.read(log, from, size);
      if (batch === undefined) break;
      const { entries, verdict } = this.#readExpired(batch, verdicts());
      const last = { origin: log.origin, epoch: log.epoch, seq: batch.head.length - 1 };
      const obstacle = verdict ?? (last.seq < limit ? undefined : ({ is: 'unshared', place: last } as const));
      if (obstacle === undefined) {
        chunk = [...chunk, { head: batch.head, entries }];
        from = batch.head.length;
        if (countRecords(chunk) >= MAX_CUT_RECORDS) chunk = await this.#cut(chunk, log);
      } else if (size === MANY_SEGMENTS) size = NEXT_SEGMENT;
      else stop = { log, from, verdict: obstacle };
    }
    await this.#cut(chunk, log);
    return stop;
  }

  /** Decodes a batch up to the first record that must stay. */
  #readExpired(
    batch: Batch,
    verdicts: RetentionClassifier,
  ): { readonly entries: SegmentEntry[]; readonly verdict?: FloorStop['verdict'] } {
    const entries: SegmentEntry[] = [];
    for (const entry of this.#decode(batch)) {
      const verdict = verdicts.classify(entry.position, entry.decoded);
      if (verdict.is !== 'over') return { entries, verdict };
      entries.push(entry);
    }
    return { entries };
  }

  *#decode({ head, from, records }: Batch): Generator<SegmentEntry> {
    for (const [i, bytes] of records.entries()) {
      const position: Position = { origin: head.origin, epoch: head.epoch, seq: from + i };
      yield { position, decoded: this.#parts.replica.writers.read(position, bytes) };
    }
  }

  /** Copies the records that stopped the floor, or would stop it later. Returns the holds that prevent copying. */
  async #unblockFloor(
    stop: FloorStop,
    { carried }: Needs,
    verdicts: () => RetentionClassifier,
  ): Promise<readonly RetentionHold[]> {
    const { self } = this.#options;
    if (stop.verdict.is === 'unshared') return [{ by: 'peers', place: stop.verdict.place }];
    if (stop.verdict.is !== 'needed' || self === undefined) return [];
    const overdueAt = this.#parts.runtime.wall() - 1.5 * this.#options.keepMs;
    return copyNeededRecords(
      { self, log: stop.log, overdueAt, carried },
      { ...this.#parts, oldRecords: () => this.#iterateOldRecords(stop, verdicts) },
    );
  }

  /** Yields the records from a stop up to the first young one, batch by batch. */
  async *#iterateOldRecords(
    { log, from: start }: FloorStop,
    verdicts: () => RetentionClassifier,
  ): AsyncGenerator<readonly ClassifiedRecord[]> {
    for (let from = start; from < log.length && !this.#stopped;) {
      const batch = await this.#parts.disk.read(log, from, MANY_SEGMENTS);
      if (batch === undefined) return;
      const classifier = verdicts();
      const old: ClassifiedRecord[] = [];
      for (const { position, decoded } of this.#decode(batch)) {
        const verdict = classifier.classify(position, decoded);
        // This sweep may have added copies.
        if (verdict.is === 'young' || position.seq >= log.length) return yield old;
        if (decoded.ok) old.push({ position, record: decoded.record, verdict });
      }
      yield old;
      from = batch.head.length;
    }
  }

  /** Drops these records, and returns those that must wait. */
  async #cut(chunk: readonly Segment[], log: ListedLog): Promise<readonly Segment[]> {
    const last = chunk.at(-1)?.head;
    const floor = last && (await this.#findHighestFloor(last, log));
    if (last === undefined || floor === undefined) return chunk;
    const entries = chunk.flatMap((segment) => segment.entries);
    const isBelow = ({ position }: SegmentEntry) => position.seq < floor.length;
    await this.#parts.replica.floors.cut(floor, (rows) => {
      const cut = new CutRows(this.#parts.replica.projections, (position) =>
        logKey(position) === logKey(log)
          ? position.seq < floor.length
          : isBelowFloor(position, { replica: this.#floors }),
      );
      for (const { position, decoded } of entries.filter(isBelow)) cut.add(position, decoded, rows);
      return [...cut.ops(rows), ...cutCredentials(log, floor.length, rows)];
    });
    const remaining = entries.filter((entry) => !isBelow(entry));
    return remaining.length === 0 ? [] : [{ head: last, entries: remaining }];
  }

  /**
   * Returns the highest possible floor. The credential that applies to the remaining records must remain too (T2).
   * A node that joins at this floor reads it from those records.
   */
  async #findHighestFloor(last: SignedHead, log: ListedLog): Promise<SignedHead | undefined> {
    const { tables, replica, disk } = this.#parts;
    const row = getRow(tables, 'credentials', tableKey(log.origin, log.epoch));
    if (row === undefined || (log.hasEnded && last.length === log.length)) return last;
    const inForce = row.shown.findLast(({ seq }) => seq <= last.length);
    const floor = inForce === undefined ? last : await disk.headAt(log, inForce.seq);
    return floor && floor.length > (replica.floorOf(log)?.length ?? 0) ? floor : undefined;
  }
}

function countRecords(segments: readonly Segment[]): number {
  return sumBy(segments, ({ entries }) => entries.length);
}
