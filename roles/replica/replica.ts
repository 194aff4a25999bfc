import { hasCode, MeshError } from '#protocols/errors.ts';
import type { Epoch, EventId, LogId, PeerId, Position } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import type { DecodedRecord, NewRecord } from '#protocols/records/record.ts';
import { withVersion } from '#protocols/records/version.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { WriterCredentials } from '../ports/orgs/writer-credentials.ts';
import type { Identity, Meter, Runtime } from '../ports/runtime.ts';
import type { Batch, Disk } from '../ports/store/disk.ts';
import type { CommittedRecord, Journal } from '../ports/store/journal.ts';
import type { BulkTables, TableOp } from '../ports/store/tables.ts';
import type { Redact } from '../text/secrets/redact.ts';
import { AbandonedLogs } from './log/abandoned-logs.ts';
import { ArrivingEvents } from './log/arriving-events.ts';
import { Backlog } from './log/backlog.ts';
import { BATCH_LIMITS, totalRecordBytes } from './log/check-batch.ts';
import { CommitQueue, type GroupItem } from './log/commit-group.ts';
import { Floors } from './log/floors.ts';
import { FlushRule } from './log/flush-rule.ts';
import type { CommitItem, GroupContent } from './log/group.ts';
import { GroupWriter } from './log/group-writer.ts';
import { Heads, type HeadsDigest, type LogEnd } from './log/heads.ts';
import { type ApplyResult, Intake } from './log/intake.ts';
import { ensureLaterTimestamp } from './log/later-timestamp.ts';
import { OldEvents } from './log/old-events.ts';
import { OwnLog, type OwnLogParts, toPosition } from './log/own-log.ts';
import { Quarantine } from './log/quarantine.ts';
import { Reauthoriser } from './log/reauthoriser.ts';
import { catchUpProjections } from './log/rebuild.ts';
import { collectReplicaStats, type ReplicaStats } from './log/stats.ts';
import { BufferedRows } from './tables/buffered-rows.ts';
import { Draft } from './tables/draft.ts';
import { getKeptCopies } from './tables/kept.ts';
import type { Projection, RowChange } from './tables/projection.ts';
import { Projector } from './tables/projector.ts';
import { Writers } from './tables/writers.ts';

export interface ReplicaOptions {
  /** First record of every epoch (L1). */
  readonly card: NodeCard;
  /**
   * Milliseconds for which an event is kept, by this node's clock, whatever floors peers announce (L5). Default: 7 d, as
   * for `node.retention`.
   */
  readonly keepMs?: number;
  /** Maximum number of table rows buffered in memory. With 0, every group writes its own. */
  readonly waitingRows?: number;
}

export interface ReplicaParts {
  readonly disk: Disk;
  readonly tables: BulkTables;
  readonly identity: Identity;
  readonly runtime: Runtime;
  readonly projections: readonly Projection[];
  readonly meter: Meter;
  /** Verifies the credentials in logs. Default: every record is accepted. */
  readonly credentials?: WriterCredentials;
  /** Masks secrets in records before they are written. */
  readonly redact: Redact;
  /** Chooses the epoch of a boot, for tests. */
  readonly epochAfter?: OwnLogParts['epochAfter'];
}

/** Rows that can be computed again. They only enter the buffer. */
interface DerivedItem extends GroupItem {
  readonly kind: 'derived';
  readonly change: RowChange;
}

const DEFAULT_KEEP_MS = 7 * DAY_MS;
/** Flushing this many blocks the log for about 10 ms. A larger buffer would save little. */
const MAX_BUFFERED_ROWS = 4_096;
const FLUSH_ITEM: CommitItem = { kind: 'note', ops: [], records: 0, bytes: 0 };

/** Holds every log that this node has, including its own, and the tables made from them (L1–L9). */
export class Replica implements Journal {
  readonly #parts: ReplicaParts;
  readonly #heads = new Heads();
  readonly #queue: CommitQueue<CommitItem | DerivedItem>;
  readonly #own: OwnLog;
  readonly #rows: BufferedRows;
  readonly #intake: Intake;
  readonly #arriving: ArrivingEvents;
  readonly #projector: Projector;
  readonly #writer: GroupWriter;
  readonly #backlog: Backlog;
  readonly #commitListeners: ((entries: readonly CommittedRecord[]) => void)[] = [];
  readonly #growthListeners: ((heads: readonly SignedHead[]) => void)[] = [];
  readonly #fatalListeners: ((error: unknown) => void)[] = [];
  readonly #renounced: AbandonedLogs;
  readonly #quarantine: Quarantine;
  readonly floors: Floors;
  readonly projections: readonly Projection[];
  /** Tracks the permissions of the logs' writers. */
  readonly writers: Writers;
  readonly #review: Reauthoriser;
  #state: 'built' | 'running' | 'stopped' = 'built';

  constructor(options: ReplicaOptions, parts: ReplicaParts) {
    const { identity, runtime, disk, projections, epochAfter, redact } = parts;
    this.#parts = parts;
    this.projections = projections;
    this.#rows = new BufferedRows(parts.tables);
    this.#queue = new CommitQueue({ soon: runtime.soon }, (items) => this.#commit(items));
    const { credentials, tables } = parts;
    const writers = new Writers(credentials);
    this.writers = writers;
    this.#arriving = new ArrivingEvents(writers);
    this.#own = new OwnLog(options.card, {
      heads: this.#heads,
      identity,
      runtime,
      epochAfter,
      redact,
      credentials,
      writers,
    });
    this.#backlog = new Backlog({
      disk,
      runtime,
      expectedLengthOf: (log) => this.expectedLengthOf(log),
      project: (batch) => this.#projectLate(batch),
      onFailure: (error) => this.#fail(error),
    });
    this.#renounced = new AbandonedLogs({ journal: this, tables: this.#rows, runtime });
    const note = this.note.bind(this);
    const renounce = (log: LogId) => void this.renounce(log);
    this.#quarantine = new Quarantine({ heads: this.#heads, runtime, meter: parts.meter, note, renounce });
    this.#intake = new Intake({ heads: this.#heads, own: this.#own, disk, identity, backlog: this.#backlog });
    const { keepMs = DEFAULT_KEEP_MS } = options;
    this.floors = new Floors({
      disk,
      writers,
      tables: this.#rows,
      heads: this.#heads,
      own: this.#own,
      intake: this.#intake,
      backlog: this.#backlog,
      queue: this.#queue,
      oldEvents: new OldEvents(
        { self: identity.peer, keepMs },
        { journal: this, tables: this.#rows, projections, runtime, note },
      ),
      assertRunning: () => this.#assertRunning(),
    });
    this.#projector = new Projector({
      self: identity.peer,
      projections,
      onFault: (fault) => {
        parts.meter.count('mindmesh_projection_faults_total', { projection: fault.projection });
        runtime.log.error(fault, 'projection failed on a record; views may omit the record, please report this bug');
      },
    });
    this.#review = new Reauthoriser({
      disk,
      tables,
      runtime,
      writers,
      projector: this.#projector,
      rows: this.#rows,
      isComplete: () => this.isProjected,
      // More records than fit into a group, so the item gets a group of its own.
      alone: () => this.#queue.add({ kind: 'review', records: Number.POSITIVE_INFINITY, bytes: 0 }),
    });
    this.#writer = new GroupWriter({
      disk,
      identity,
      runtime,
      writers,
      meter: parts.meter,
      own: this.#own,
      rows: this.#rows,
      projector: this.#projector,
      flushRule: new FlushRule(options.waitingRows ?? MAX_BUFFERED_ROWS, runtime, () => void this.#flush()),
      isAnyWaiting: () => this.#queue.isAnyWaiting,
      written: (content) => this.#notifyCommitted(content),
    });
  }

  /** Tables for readers. Those on disk may lack the newest rows. */
  get tables(): BulkTables {
    return this.#rows;
  }

  /** Epoch of this boot, chosen by `start`. Its log exists from the first append on. */
  get epoch(): Epoch {
    return this.#own.epoch;
  }

  /** Reads the heads and catches the tables up with the logs. */
  async start(): Promise<void> {
    const { disk, tables, runtime } = this.#parts;
    await this.writers.load(tables);
    this.#review.load();
    const rebuilt = await catchUpProjections({ disk, tables, projector: this.#projector, writers: this.writers });
    this.#rows.clearCache();
    if (this.#review.isDue) await this.#review.run();
    if (rebuilt.length > 0) runtime.log.info({ projections: rebuilt }, 'projections rebuilt');
    for (const head of await disk.heads()) this.#heads.load(head);
    await this.floors.load();
    const quarantined = this.#quarantine.load(tables);
    this.#own.startNewEpoch();
    this.#state = 'running';
    for (const log of quarantined) void this.renounce(log);
  }

  /** Accepts no more records, and resolves once those that were accepted are synced, with their rows. */
  async stop(): Promise<void> {
    this.#state = 'stopped';
    this.#backlog.stop();
    await this.#queue.idle();
    if (this.#rows.size > 0) await this.#flush();
  }

  async append(written: NewRecord, encoded?: Uint8Array): Promise<Position> {
    this.#assertRunning();
    const { runtime } = this.#parts;
    const record = withVersion(written);
    const dated = encoded === undefined ? ensureLaterTimestamp(record, this.#rows, runtime.wall()) : record;
    const items = this.#own.add(dated, encoded);
    const last = items[items.length - 1] as (typeof items)[number];
    // Nearly always one item, where `Promise.all` would cost more than the wait.
    if (items.length === 1) await this.#queue.add(last);
    else await Promise.all(items.map((item) => this.#queue.add(item)));
    return toPosition(last);
  }

  /** Whether this node's credential allows a record (T2). */
  mayAppend(record: NewRecord): boolean {
    return this.writers.ownProblem(withVersion(record), this.#own.log) === undefined;
  }

  /**
   * Verifies a batch that a peer sent and writes it up to its head.
   * @throws MeshError `frame-malformed`, `record-too-large`, `chain-broken`, `head-forged`, `head-forked`.
   */
  async apply(batch: Batch, from: PeerId): Promise<ApplyResult> {
    this.#assertRunning();
    if (this.pastLengthOf(batch.head) > 0) await this.floors.recall(batch.head);
    const admitted = this.#intake.admit(batch, from);
    switch (admitted.kind) {
      case 'next':
        await this.#arriving.trackUntil(this.#queue.add(admitted.item), admitted.item);
        return 'applied';
      case 'doubt':
        return this.#examine(batch, from);
      case 'gap':
      case 'quarantined':
        return admitted.kind;
    }
  }

  /**
   * Writes table rows that no record causes.
   * @param change adds rows to the same write, from the tables as they are then
   */
  async note(ops: readonly TableOp[], change?: RowChange): Promise<void> {
    this.#assertRunning();
    await this.#queue.add({ kind: 'note', ops, change, records: 0, bytes: 0 });
  }

  /**
   * Writes table rows that can be computed again, without a sync. A crash loses all of the change or none.
   * @param change called with the tables as they are when it is applied
   */
  async derive(change: RowChange): Promise<void> {
    this.#assertRunning();
    await this.#queue.add({ kind: 'derived', change, records: 0, bytes: 0 });
  }

  /** Number of rebuilds that have ended since the start. Each outdates what was read from the tables before. */
  get rebuilds(): number {
    return this.#rows.rebuilds;
  }

  /** Returns the length of a retired log, otherwise 0. */
  pastLengthOf(log: LogId): number {
    return this.#heads.pastLengthOf(log);
  }

  /** Head after which this node's copy of a log begins. */
  floorOf(log: LogId): SignedHead | undefined {
    return this.#heads.get(log)?.floor;
  }

  isArriving(id: EventId): boolean {
    return this.#arriving.has(id);
  }

  beforeCommit(listener: (entries: readonly CommittedRecord[]) => readonly NewRecord[]): void {
    this.#writer.beforeCommit(listener);
  }

  /**
   * Reports records once they are in the tables. For a bulk of received records that is some time after they are
   * synced.
   */
  onCommit(listener: (entries: readonly CommittedRecord[]) => void): void {
    this.#commitListeners.push(listener);
  }

  /** Reports the new end of every log that grew on this disk, right after the sync. */
  onGrowth(listener: (heads: readonly SignedHead[]) => void): void {
    this.#growthListeners.push(listener);
  }

  /** Whether the tables cover every synced record. */
  get isProjected(): boolean {
    return this.#backlog.isEmpty;
  }

  isLogProjected(log: LogId): boolean {
    return this.#backlog.isProjected(log);
  }

  /** Calls back once, when the disk cannot be written any more: the process must end (L8). */
  onFatal(listener: (error: unknown) => void): void {
    this.#fatalListeners.push(listener);
  }

  async read(position: Position): Promise<DecodedRecord | undefined> {
    const original = await this.#readStored(position);
    if (original !== undefined) return original;
    for (const copy of getKeptCopies(position, this.#rows).toReversed()) {
      const decoded = await this.#readStored(copy);
      if (decoded?.ok && decoded.record.type === 'kept') return { ok: true, record: decoded.record.record };
    }
    return undefined;
  }

  async #readStored(position: Position): Promise<DecodedRecord | undefined> {
    if (position.seq >= this.lengthOf(position)) return undefined;
    const bytes = await this.#parts.disk.record(position, position.seq);
    return bytes && this.writers.read(position, bytes);
  }

  /** True if this node's log does not contain its current credential yet. */
  get lacksCredential(): boolean {
    return this.#own.isCredentialDue();
  }

  /** Applies changed keys of the org. */
  refreshWriters(): void {
    this.writers.checkKeys();
    this.#review.soon();
  }

  /** Number of records of a log that are synced here. */
  lengthOf(log: LogId): number {
    return this.#heads.lengthOf(log);
  }

  /** Number of records of a log once everything that was verified is synced. */
  expectedLengthOf(log: LogId): number {
    return this.#heads.expectedLengthOf(log);
  }

  isQuarantined(log: LogId): boolean {
    return this.#heads.get(log)?.quarantined ?? false;
  }

  /** Every log with its synced end, as receivers report it to senders. */
  have(): readonly LogEnd[] {
    return this.#heads.have();
  }

  /** The same, with closed epochs summarised. */
  digest(): HeadsDigest {
    return this.#heads.digest();
  }

  /** Reads the next synced batch of a log, at most one frame; undefined if there is none. */
  async readBatch(log: LogId, from: number): Promise<Batch | undefined> {
    return from < this.lengthOf(log) ? this.#parts.disk.read(log, from, BATCH_LIMITS) : undefined;
  }

  stats(): ReplicaStats {
    return collectReplicaStats({ heads: this.#heads, own: this.#own.log, tables: this.#rows });
  }

  async #commit(group: readonly (CommitItem | DerivedItem)[]): Promise<void> {
    try {
      // Before the records of the group, whose projections must see these rows.
      for (const item of group) if (item.kind === 'derived') this.#rows.add(item.change(new Draft(this.#rows)));
      const items = group.filter((item) => item.kind !== 'derived');
      if (items[0]?.kind === 'review') {
        if (this.#rows.size > 0) await this.#writer.write([FLUSH_ITEM]);
        return await this.#review.run();
      }
      await this.#writer.write(items);
      if (this.#review.isDue) this.#review.soon();
      const deferred = items.flatMap((item) => (item.kind === 'received' && item.deferred ? [item.batch] : []));
      if (deferred.length > 0) this.#backlog.written(deferred);
    } catch (error) {
      this.#fail(error);
      throw error;
    }
  }

  /** Never rejects: a failed write ends the process. */
  #flush(): Promise<void> {
    return this.#queue.add(FLUSH_ITEM).catch(() => {});
  }

  #notifyCommitted({ ends, floors, entries }: GroupContent): void {
    for (const head of ends) this.#heads.commit(head);
    for (const floor of floors) this.#heads.open(floor).floor = floor;
    if (ends.length > 0) for (const listener of this.#growthListeners) listener(ends);
    if (entries.length > 0) for (const listener of this.#commitListeners) listener(entries);
  }

  #projectLate(batch: Batch): Promise<void> {
    const { records } = batch;
    return this.#queue.add({ kind: 'late', batch, records: records.length, bytes: totalRecordBytes(records) });
  }

  async #examine(batch: Batch, from: PeerId): Promise<ApplyResult> {
    try {
      return await this.#intake.examine(batch, from);
    } catch (error) {
      if (hasCode(error, 'head-forked')) await this.#quarantine.add(batch.head, from);
      throw error;
    }
  }

  /**
   * Abandons one of this node's own logs after two of its heads conflicted, here or at a peer that accepts no more of it
   * (L2). Later records go to a new log, and the old one's records about open events are reissued there. Happens once
   * for each log; never rejects.
   */
  async renounce(log: LogId): Promise<void> {
    if (log.origin !== this.#parts.identity.peer) return;
    if (this.#own.holds(log)) this.#own.startNewEpoch();
    await this.#renounced.add(log);
  }

  /** Returns the position of this node's record that other nodes can read: a new one if its log was renounced. */
  resolvePosition(position: Position): Position {
    return this.#renounced.resolvePosition(position);
  }

  #fail(error: unknown): void {
    this.#queue.fail(error);
    this.#parts.runtime.log.error({ error }, 'cannot write to the log');
    for (const listener of this.#fatalListeners.splice(0)) listener(error);
  }

  #assertRunning(): void {
    if (this.#state === 'running') return;
    throw new MeshError(
      'overloaded',
      { reason: 'its log is not open for writing' },
      { fix: 'The node is starting or stopping. Try again when it is running.' },
    );
  }
}
