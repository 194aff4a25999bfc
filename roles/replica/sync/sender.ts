import { sumBy } from '#lib/sum.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { type LogId, logKey, type PeerId } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import {
  BATCHES_IN_FLIGHT,
  CATCH_UP_BYTES,
  CATCH_UP_WINDOW,
  type Have,
  QUARANTINED_LENGTH,
  type StoredLengths,
} from '#protocols/wire/log-sync.ts';
import type { Link, LinkHandler } from '../../ports/mesh/links.ts';
import { SendBacklog } from '../../ports/mesh/send-backlog.ts';
import type { Meter } from '../../ports/runtime.ts';
import type { Floors } from '../log/floors.ts';
import { computePartition, digestPartitions, type HeadsDigest, type LogEnd } from '../log/heads.ts';
import type { Replica } from '../replica.ts';
import { decodeLogFrame, encodeBatch, encodeCaughtUp, encodeFloor, encodeList } from './frames.ts';

/** Backpressure: with this many `list` requests unread by the receiver, nothing more is read from it. */
const MAX_UNSENT_FRAMES = 8;
/** Origins that a receiver may exclude one by one; far more than it has links. */
const MAX_EXCEPTED = 4_096;

export interface LogSenderParts {
  readonly link: Link;
  readonly replica: Pick<Replica, 'have' | 'digest' | 'lengthOf' | 'readBatch' | 'floorOf'> & {
    readonly floors: Pick<Floors, 'findPastHeads' | 'keptEvents' | 'describe'>;
  };
  readonly meter: Meter;
  /**
   * Called when the receiver reports how much it has synced: of all logs after a `have` (`isAll`), otherwise of those
   * just written.
   */
  onStored(stored: StoredLengths, isAll: boolean): void;
  /** Called when the receiver refuses more of this log because it has another version of it (L2). */
  onRefused(log: LogId): void;
  onClosed(): void;
}

/**
 * Sends one receiver its missing records: after each `have` everything not listed there, then `caught-up`, then every commit.
 * Sends only synced records. At most two batches are in flight, and commits that arrive meanwhile are sent together. A
 * receiver that catches up may ask for a larger window.
 */
export class LogSender implements LinkHandler {
  readonly #parts: LogSenderParts;
  /** Number of records of each log that the receiver has, or has been sent. */
  #cursors = new Map<string, number>();
  /** Origins whose commits are not pushed to this receiver. */
  #except = new Set<PeerId>();
  /** Open logs in those partitions whose digests matched when the receiver sent them. */
  #matching: readonly LogEnd[] = [];
  /** Logs with records to send, served round-robin so that a long log does not block the others. */
  readonly #due = new Map<string, LogId>();
  /** Floors to send to a receiver that has to continue after one of them. */
  readonly #floors = new Map<string, SignedHead>();
  #sendsFloors = false;
  /** The kept events that the receiver was last sent. */
  #sentKept: string | undefined;
  /** How many records of a log the receiver had when it was last sent its floor. */
  readonly #floorSentAt = new Map<string, number>();
  /** Size of each batch that the receiver has not acknowledged yet, in the order sent. */
  readonly #inFlight: number[] = [];
  /** Number of batches in flight that the receiver accepts while it catches up. */
  #window = BATCHES_IN_FLIGHT;
  readonly #sendBacklog = new SendBacklog(MAX_UNSENT_FRAMES);
  #hasReceivedHave = false;
  #answering = false;
  #pumping = false;
  #closed = false;

  constructor(parts: LogSenderParts) {
    this.#parts = parts;
  }

  get peer(): PeerId {
    return this.#parts.link.peer;
  }

  /** @throws MeshError `frame-malformed`, `version-unknown`, which close the link. */
  frame(bytes: Uint8Array): Promise<void> | undefined {
    this.#handle(bytes);
    return this.#sendBacklog.backpressure();
  }

  #handle(bytes: Uint8Array): void {
    const { peer } = this.#parts.link;
    const message = decodeLogFrame(bytes, peer);
    switch (message.type) {
      case 'have':
        this.#handleHave(message.have);
        break;
      case 'more':
        this.#inFlight.shift();
        if (message.stored.length > 0) this.#parts.onStored(message.stored, false);
        for (const origin of message.enough) if (this.#except.size < MAX_EXCEPTED) this.#except.add(origin);
        this.#pump();
        break;
      case 'batch':
      case 'list':
      case 'floor':
      case 'caught-up':
        throw new MeshError('frame-malformed', { peer, problem: 'unexpected frame from a receiver' });
    }
  }

  close(reason: string): void {
    this.closed();
    this.#parts.link.close(reason);
  }

  closed(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#parts.onClosed();
  }

  /** Call when these logs have grown. */
  committed(logs: readonly LogId[]): void {
    if (!this.#hasReceivedHave) return;
    for (const log of logs) if (!this.#isExcepted(log)) this.#due.set(logKey(log), log);
    this.#pump();
  }

  /** Logs that the receiver omits because we hold the same are treated as if it had listed them. */
  #handleHave(have: Have): void {
    const digest = this.#parts.replica.digest();
    if (have.parts !== undefined) {
      this.#compare(have, have.parts, digest);
      return;
    }
    if (have.closed !== undefined && have.closed !== digest.hash) {
      void this.#requestList();
      return;
    }
    const unlisted = have.closed === undefined ? [] : digest.closed;
    this.#resetCursors(withEnds(have, have.only === undefined ? unlisted : [...unlisted, ...this.#matching]));
  }

  /**
   * Requests the partitions that differ. Matching logs are remembered at their current length: if they grow before the
   * answer arrives, the new records are due then.
   */
  #compare(have: Have, [closed, ...parts]: readonly string[], digest: HeadsDigest): void {
    const ours = digestPartitions(digest.open);
    const differing = ours.map((_, part) => part).filter((part) => ours[part] !== parts[part]);
    this.#matching = digest.open.filter(([origin]) => !differing.includes(computePartition(origin)));
    if (closed !== digest.hash) void this.#requestList();
    else if (differing.length > 0) void this.#requestList(differing);
    else this.#resetCursors(withEnds(have, [...digest.closed, ...digest.open]));
  }

  /** Never rejects. */
  async #requestList(parts?: readonly number[]): Promise<void> {
    const sending = this.#parts.link.send(encodeList(parts));
    this.#sendBacklog.add(sending);
    try {
      await sending;
    } catch (error) {
      this.close(errorMessage(error));
    }
  }

  /** Moves the cursors to what the receiver has, forwards or back. */
  #resetCursors({ logs, except, batches = BATCHES_IN_FLIGHT }: Have): void {
    const ends = new Map(logs.map(([origin, epoch, length, hash]) => [logKey({ origin, epoch }), { length, hash }]));
    this.#due.clear();
    this.#floors.clear();
    this.#sendsFloors = false;
    this.#cursors = new Map([...ends].map(([key, { length }]) => [key, length]));
    const doubtful = new Set<string>();
    for (const [origin, epoch, length] of logs)
      if (length === QUARANTINED_LENGTH) this.#parts.onRefused({ origin, epoch });
    for (const [origin, epoch, length, hash] of this.#parts.replica.have()) {
      const key = logKey({ origin, epoch });
      const theirs = ends.get(key);
      // Same length but another hash: sends the log from its start, so that the receiver finds the fork and its proof
      // (L2).
      if (theirs?.length === length && theirs.hash !== hash) {
        this.#cursors.set(key, 0);
        doubtful.add(key);
      }
      if ((this.#cursors.get(key) ?? 0) < length) this.#due.set(key, { origin, epoch });
    }
    const confirmed = logs.filter(([origin, epoch]) => !doubtful.has(logKey({ origin, epoch })));
    this.#parts.onStored(
      confirmed.map(([origin, epoch, length]) => [origin, epoch, length]),
      true,
    );
    this.#except = new Set(except);
    this.#window = Math.min(batches, CATCH_UP_WINDOW);
    this.#hasReceivedHave = true;
    this.#answering = true;
    void this.#queuePastFloors(logs);
    this.#pump();
  }

  /**
   * Sends the floors of logs that the receiver lists and this node has forgotten: open events below them have ended.
   * Again if the receiver has more of such a log, which it can get from a peer that still holds it. Never rejects.
   */
  async #queuePastFloors(logs: Have['logs']): Promise<void> {
    const unsent = logs.filter(
      ([origin, epoch, length]) => this.#floorSentAt.get(logKey({ origin, epoch })) !== length,
    );
    try {
      const floors = await this.#parts.replica.floors.findPastHeads(
        unsent.map(([origin, epoch]) => ({ origin, epoch })),
      );
      for (const floor of floors) this.#floors.set(logKey(floor), floor);
      if (this.#floors.size > 0) this.#pump();
    } catch (error) {
      this.close(errorMessage(error));
    }
  }

  /** The receiver writes its own log itself, and reads some other logs from their origins. */
  #isExcepted({ origin }: LogId): boolean {
    return origin === this.#parts.link.peer || this.#except.has(origin);
  }

  #pump(): void {
    if (!this.#pumping) void this.#sendAll();
  }

  /** True while the receiver must acknowledge a batch before it accepts more. */
  get #isFull(): boolean {
    const { length } = this.#inFlight;
    if (!this.#answering) return length >= BATCHES_IN_FLIGHT;
    return length >= this.#window || sumBy(this.#inFlight, (bytes) => bytes) >= CATCH_UP_BYTES;
  }

  /**
   * Never rejects. There must be no `await` between finding nothing to do and resetting `#pumping`, or a commit in
   * between would be missed.
   */
  async #sendAll(): Promise<void> {
    this.#pumping = true;
    try {
      while (!this.#closed) {
        const [next] = this.#due;
        const [floor] = this.#floors.values();
        if ((next ?? floor) && this.#isFull) return;
        if (next) await this.#sendNext(...next);
        else if (floor) await this.#sendFloor(floor);
        else if (this.#answering) await this.#sendCaughtUp();
        else return;
      }
    } catch (error) {
      this.close(errorMessage(error));
    } finally {
      this.#pumping = false;
    }
  }

  async #sendNext(key: string, log: LogId): Promise<void> {
    this.#due.delete(key);
    const from = this.#cursors.get(key) ?? 0;
    const floor = this.#parts.replica.floorOf(log);
    if (floor !== undefined && from < floor.length) return this.#sendJump(key, log, floor);
    const batch = await this.#parts.replica.readBatch(log, from);
    if (batch === undefined) return;
    if ((this.#cursors.get(key) ?? 0) !== from) {
      // A `have` moved the cursor during the read.
      this.#due.set(key, log);
      return;
    }
    // Set before sending, so that a `have` that arrives meanwhile overrides it.
    this.#cursors.set(key, batch.head.length);
    if (this.#parts.replica.lengthOf(log) > batch.head.length) this.#due.set(key, log);
    const frame = encodeBatch(batch);
    this.#inFlight.push(frame.length);
    this.#parts.meter.count('mindmesh_replication_batches_total', { direction: 'sent' });
    await this.#parts.link.send(frame);
  }

  /**
   * The records before the floor are no longer here (L5). One of them may have ended an event that the receiver has in
   * another log. So the receiver is sent all floors: everything below any of them has ended (L10).
   */
  async #sendJump(key: string, log: LogId, floor: SignedHead): Promise<void> {
    this.#cursors.set(key, floor.length);
    if (this.#parts.replica.lengthOf(log) > floor.length) this.#due.set(key, log);
    if (!this.#sendsFloors) this.#queueFloors();
    await this.#sendFloor(floor);
  }

  #queueFloors(): void {
    const { replica } = this.#parts;
    this.#sendsFloors = true;
    for (const [origin, epoch] of replica.have()) {
      const floor = replica.floorOf({ origin, epoch });
      if (floor !== undefined) this.#floors.set(logKey(floor), floor);
    }
  }

  async #sendFloor(floor: SignedHead): Promise<void> {
    const key = logKey(floor);
    this.#floors.delete(key);
    this.#floorSentAt.set(key, this.#cursors.get(key) ?? 0);
    this.#inFlight.push(0);
    const { floors } = this.#parts.replica;
    const described = floors.describe(floor);
    const kept = await floors.keptEvents();
    const hasChanged = kept.join() !== this.#sentKept;
    this.#sentKept = kept.join();
    await this.#parts.link.send(encodeFloor(described, hasChanged ? kept : undefined));
  }

  async #sendCaughtUp(): Promise<void> {
    this.#answering = false;
    await this.#parts.link.send(encodeCaughtUp());
  }
}

function withEnds(have: Have, ends: readonly LogEnd[]): Have {
  return { ...have, logs: [...have.logs, ...ends.map((end): Have['logs'][number] => [...end])] };
}
