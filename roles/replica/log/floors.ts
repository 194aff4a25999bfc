import { type EventId, type LogId, logKey, type PeerId } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import type { Disk } from '../../ports/store/disk.ts';
import { COMPLETE_SINCE, type Tables } from '../../ports/store/tables.ts';
import { describeFloor, type Floor, storeFloorCredential } from '../tables/floor-credentials.ts';
import type { RowChange } from '../tables/projection.ts';
import { remove } from '../tables/projection.ts';
import { getRow } from '../tables/rows.ts';
import type { Writers } from '../tables/writers.ts';
import type { Backlog } from './backlog.ts';
import type { CommitQueue } from './commit-group.ts';
import type { CommitItem } from './group.ts';
import type { Heads } from './heads.ts';
import type { ApplyResult, Intake } from './intake.ts';
import type { OldEvents } from './old-events.ts';
import type { OwnLog } from './own-log.ts';

export interface FloorsParts {
  readonly disk: Pick<Disk, 'floors' | 'headAt'>;
  readonly heads: Heads;
  readonly own: Pick<OwnLog, 'holds' | 'onRecovered'>;
  readonly intake: Pick<Intake, 'verify'>;
  readonly backlog: Pick<Backlog, 'skip'>;
  readonly writers: Pick<Writers, 'forget' | 'remember' | 'isValid' | 'rightsAt'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly oldEvents: OldEvents;
  readonly queue: Pick<CommitQueue<CommitItem>, 'add'>;
  assertRunning(): void;
}

/** Moves the start of the logs that a node holds: by its own retention, or because its peers have dropped records. */
export class Floors {
  readonly #parts: FloorsParts;

  constructor(parts: FloorsParts) {
    this.#parts = parts;
  }

  /** Reads the floors, after the heads. */
  async load(): Promise<void> {
    const { disk, heads } = this.#parts;
    for (const floor of await disk.floors()) heads.open(floor).floor = floor;
    for (const [origin, epoch, length] of heads.digest().closed) {
      if (heads.get({ origin, epoch })?.floor?.length === length) this.retire({ origin, epoch });
    }
  }

  /**
   * Returns whether this node is missing records before a floor that a peer announces.
   * @throws MeshError `head-forged`.
   */
  lacks(floor: SignedHead, from: PeerId): boolean {
    const { heads, intake } = this.#parts;
    if (heads.get(floor)?.quarantined) return false;
    intake.verify(floor, from);
    return heads.expectedLengthOf(floor) < floor.length;
  }

  /**
   * Records a floor that a peer announces, whether it is adopted or not.
   * @param kept the events that the peer still keeps below its floors, if that has changed
   * @throws MeshError `head-forged`.
   */
  onAnnounced(floor: SignedHead, from: PeerId, kept: readonly string[] | undefined): void {
    const { heads, intake, oldEvents } = this.#parts;
    if (kept !== undefined) oldEvents.setKeptDigests(from, kept);
    if (heads.get(floor) === undefined || heads.get(floor)?.quarantined) return;
    intake.verify(floor, from);
    oldEvents.onAnnounced(floor);
  }

  /**
   * Returns the events that this node's floors may have passed although they still wait, as `floor` frames list them.
   */
  keptEvents(): Promise<readonly string[]> {
    return this.#parts.oldEvents.listKeptDigests();
  }

  /** True if an event is open here, although a peer's floor implies that it ended long ago. */
  isDisputed(eventId: EventId): boolean {
    return this.#parts.oldEvents.isDisputed(eventId);
  }

  /** Returns how many more milliseconds a peer with the same retention keeps the records that this node is missing. */
  keptForMs(log: LogId): Promise<number> {
    const { heads, oldEvents } = this.#parts;
    return oldEvents.keptForMs(log, heads.lengthOf(log));
  }

  /**
   * Continues a log after the records that a peer no longer has: those are settled and old (L10). If this node already
   * has the log up to there, only the old events below that are still open here are forgotten: they ended in a log that
   * this node jumped over. Younger ones stay open, because no honest floor passes them.
   * @throws MeshError `head-forged`.
   */
  async jump(offered: Floor, from: PeerId): Promise<ApplyResult> {
    const { heads, own, intake, backlog, oldEvents, queue } = this.#parts;
    const floor = offered.head;
    this.#parts.assertRunning();
    if (heads.get(floor)?.quarantined) return 'quarantined';
    intake.verify(floor, from);
    if (own.holds(floor) || heads.expectedLengthOf(floor) >= floor.length) {
      await oldEvents.forgetBelow(floor);
      return 'known';
    }
    if (heads.expectedLengthOf(floor) > 0) await oldEvents.rescue(floor);
    heads.open(floor).pending = { length: floor.length, hash: floor.hash };
    own.onRecovered(floor);
    backlog.skip(floor, floor.length);
    const adopt = this.#adoptCredential(offered);
    const writer =
      this.#parts.writers.rightsAt({ ...floor, seq: floor.length }) ??
      getRow(this.#parts.tables, 'cards', floor.origin)?.card;
    // The log of a general has no requests for reviews.
    const gap = writer?.roles.every((role) => role === 'general') ? [] : [remove('coverage', COMPLETE_SINCE)];
    const change: RowChange = (rows) => [...adopt(rows), ...gap];
    await queue.add({ kind: 'floor', head: floor, isJump: true, change, records: 0, bytes: 0 });
    await oldEvents.forgetBelow(floor);
    return 'applied';
  }

  /** Reports events that were open here although every other node has settled them: there is nothing left to do. */
  onForgotten(listener: (events: readonly EventId[]) => void): void {
    this.#parts.oldEvents.onForgotten(listener);
  }

  /** Drops the records before a head of a log, and writes the table rows that follow from that. */
  async cut(floor: SignedHead, change: RowChange): Promise<void> {
    this.#parts.assertRunning();
    await this.#parts.queue.add({ kind: 'floor', head: floor, isJump: false, change, records: 0, bytes: 0 });
  }

  /**
   * Stops listing a log that has ended and has no records left here. Peers that still have records of it restore it.
   */
  retire(log: LogId): void {
    this.#parts.heads.retire(log);
    this.#parts.writers.forget(log);
    this.#parts.oldEvents.onRetired(log);
  }

  /** Lists a retired log again, so that it can be continued. */
  async recall(log: LogId): Promise<void> {
    const { disk, heads } = this.#parts;
    const head = await disk.headAt(log, heads.pastLengthOf(log));
    // Another batch of the log may have done the same concurrently.
    if (head === undefined || heads.pastLengthOf(log) === 0) return;
    heads.load(head);
    heads.open(head).floor = head;
    this.#adoptCredential({ head });
  }

  /** Returns a floor of this node as it is sent to peers. */
  describe(head: SignedHead): Floor {
    return describeFloor(head, this.#parts.tables);
  }

  /** Returns the final heads of the given logs that have no records left, retired or not. */
  async findPastHeads(logs: readonly LogId[]): Promise<readonly SignedHead[]> {
    const { disk, heads } = this.#parts;
    const isPast = (log: LogId) => heads.pastLengthOf(log) > 0 || heads.get(log)?.floor?.length === heads.lengthOf(log);
    const past = new Set(logs.filter(isPast).map(logKey));
    return past.size === 0 ? [] : (await disk.floors()).filter((floor) => past.has(logKey(floor)));
  }

  /**
   * Applies the credential of a floor, or else the stored one, and returns the rows to write. The peer's choice among
   * the writer's credentials cannot be verified, but grants nothing that the writer could not claim in its own log.
   */
  #adoptCredential({ head, shown: offered }: Floor): RowChange {
    const { writers } = this.#parts;
    const isValid = offered !== undefined && offered.seq < head.length && writers.isValid(offered, head.origin);
    const { shown } = isValid ? { shown: offered } : this.describe(head);
    if (shown !== undefined) writers.remember(head, shown);
    return (rows) => storeFloorCredential({ head, shown }, rows);
  }
}
