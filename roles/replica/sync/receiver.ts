import { asMeshError, errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import { type LogId, logKey, type PeerId } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import { CATCH_UP_WINDOW, type Have, type StoredLengths } from '#protocols/wire/log-sync.ts';
import type { Link, LinkHandler } from '../../ports/mesh/links.ts';
import { SendBacklog } from '../../ports/mesh/send-backlog.ts';
import type { Logger, Meter } from '../../ports/runtime.ts';
import type { Batch } from '../../ports/store/disk.ts';
import type { Floors } from '../log/floors.ts';
import type { Replica } from '../replica.ts';
import type { Floor } from '../tables/floor-credentials.ts';
import type { BodySync } from './body-sync.ts';
import type { FloorWait } from './floor-wait.ts';
import { decodeLogFrame, encodeHave, encodeMore, type LogMessage } from './frames.ts';

/** Gaps tolerated from a sender that has received our `have`. */
const MAX_GAPS = 3;
/** Backpressure: with this many frames unread by the sender, nothing more is read from it. */
const MAX_UNSENT_FRAMES = 4 * CATCH_UP_WINDOW;

/** Added to the frame that asks for the next batch. */
interface BatchAck {
  readonly stored?: StoredLengths;
  readonly enough?: readonly PeerId[];
}

export interface LogReceiverParts {
  readonly replica: Pick<Replica, 'apply' | 'lengthOf'> & {
    readonly floors: Pick<Floors, 'jump' | 'lacks' | 'onAnnounced'>;
  };
  /** Default: records are stored without their bodies. */
  readonly bodies?: Pick<BodySync, 'copyFor'>;
  readonly log: Logger;
  readonly meter: Meter;
  /** Returns what this node has: in the short form, in full, or only the open logs of some partitions. */
  have(wanted: 'short' | 'all' | readonly number[]): Have;
  /** Called when records of this peer are synced here, so the peer is known to have them. */
  onHeld(head: SignedHead): void;
  /** Called when records of an origin arrived over this link first. */
  onFirst(origin: PeerId): void;
  /** True if another link delivers the records of that origin as well, and sooner. */
  hasFasterSource(origin: PeerId): boolean;
  /** Called once everything the sender had at the last `have` is synced here. */
  onCaughtUp(): void;
  /** Called after each written batch. */
  onProgress(): void;
  /** Decides whether a log may continue after a floor. Default: immediately. */
  readonly floorWait?: Pick<FloorWait, 'onFloorOffered' | 'confirmFloor' | 'holds'>;
  /** Called when a signed head and the records before it do not fit our copy of the log. */
  onSuspect(log: LogId): void;
  onClosed(): void;
}

/** Receives one peer's logs. A misbehaving peer can at worst end this link. */
export class LogReceiver implements LinkHandler {
  readonly peer: PeerId;
  readonly #parts: LogReceiverParts;
  #link: Link | undefined;
  #excepted: readonly PeerId[] = [];
  /** Origins that are muted at the sender since the last `have`. */
  readonly #muted = new Set<PeerId>();
  #isLive = false;
  #isClosed = false;
  /** True while a `have` is unanswered. */
  #asking = false;
  #askAgain = false;
  #gaps = 0;
  /** A `have` that defers logs to other peers has been sent, and the sender has not responded yet. */
  #isHolding = false;
  /** Batches being written, in order of arrival. `caught-up` counts only once those before it are written. */
  readonly #pendingWrites = new Set<Promise<void>>();
  readonly #sendBacklog = new SendBacklog(MAX_UNSENT_FRAMES);
  #isCopyingBodies = false;
  #frames = 0;
  #framesAtAsk = 0;
  /**
   * The peer's own logs that arrived here while another peer's copy was still being written. Reported with a `have`
   * once they are synced.
   */
  readonly #pendingReports = new Map<string, { readonly log: LogId; readonly length: number }>();

  constructor(peer: PeerId, parts: LogReceiverParts) {
    this.peer = peer;
    this.#parts = parts;
  }

  /** True once the link has caught up. From then on commits are pushed. */
  get isLive(): boolean {
    return this.#isLive && !this.#isClosed;
  }

  /** True while the sender has yet to answer. */
  get isAsking(): boolean {
    return this.#asking && !this.#isClosed;
  }

  /** True while the sender has sent nothing at all since it was asked. It may have stalled. */
  get isUnresponsive(): boolean {
    return this.isAsking && this.#frames === this.#framesAtAsk;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Frames received so far, if the peer has yet to answer a `have` and this node is not busy with its records. */
  get awaited(): number | undefined {
    return this.#asking && this.#pendingWrites.size === 0 && !this.#isCopyingBodies ? this.#frames : undefined;
  }

  /** Origins that the last `have` excluded. */
  get excepted(): readonly PeerId[] {
    return this.#excepted;
  }

  /** True if the sender pushes the commits of that origin here. */
  pushes(origin: PeerId): boolean {
    return this.isLive && !this.#muted.has(origin) && !this.#excepted.includes(origin);
  }

  attach(link: Link): void {
    this.#link = link;
    if (this.#isClosed) link.close('closed while opening');
  }

  /** Sends a `have`. If an earlier one is unanswered, sends it after that answer. */
  ask(): void {
    if (this.#isClosed || this.#link === undefined) return;
    this.#askAgain = this.#asking;
    if (this.#asking) return;
    this.#asking = true;
    this.#framesAtAsk = this.#frames;
    this.#sendHave('short');
  }

  #sendHave(wanted: 'short' | 'all' | readonly number[]): void {
    const have = this.#parts.have(wanted);
    this.#excepted = have.except ?? [];
    this.#muted.clear();
    this.#send(encodeHave({ ...have, batches: CATCH_UP_WINDOW }));
  }

  /** Call after records were synced here, from any peer. */
  committed(): void {
    let reached = false;
    for (const [key, { log, length }] of this.#pendingReports) {
      if (this.#parts.replica.lengthOf(log) < length) continue;
      this.#pendingReports.delete(key);
      reached = true;
    }
    if (reached) this.ask();
  }

  close(reason: string): void {
    if (this.#isClosed) return;
    this.closed();
    this.#link?.close(reason);
  }

  /** @throws MeshError `frame-malformed`, `version-unknown`, which close the link. */
  frame(bytes: Uint8Array): Promise<void> | undefined {
    this.#frames += 1;
    try {
      const message = decodeLogFrame(bytes, this.peer);
      const copying = this.#parts.bodies?.copyFor(message.type === 'batch' ? message.batch.records : [], this.peer);
      if (copying !== undefined) return this.#handleAfter(copying, message);
      this.#handle(message);
    } catch (error) {
      this.#countRefusal(error);
      throw error;
    }
    return this.#sendBacklog.backpressure();
  }

  closed(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#parts.onClosed();
  }

  /** The link is paused meanwhile, so batches stay in order. A failure ends it, and the batch is requested again. */
  async #handleAfter(copying: Promise<void>, message: LogMessage): Promise<void> {
    this.#isCopyingBodies = true;
    await copying;
    this.#isCopyingBodies = false;
    if (!this.#isClosed) this.#handle(message);
    await this.#sendBacklog.backpressure();
  }

  #handle(message: LogMessage): void {
    switch (message.type) {
      case 'batch':
        this.#parts.meter.count('mindmesh_replication_batches_total', { direction: 'received' });
        this.#trackWrite(() => this.#write(message.batch));
        break;
      case 'floor':
        this.#trackWrite(() => this.#jump(message, message.kept));
        break;
      case 'list':
        this.#sendHave(message.parts ?? 'all');
        break;
      case 'caught-up':
        void this.#onCaughtUp();
        break;
      case 'have':
      case 'more':
        throw new MeshError('frame-malformed', { peer: this.peer, problem: 'unexpected frame from a sender' });
    }
  }

  #trackWrite(write: () => Promise<BatchAck>): void {
    if (this.#pendingWrites.size >= CATCH_UP_WINDOW) {
      throw new MeshError('frame-malformed', { peer: this.peer, problem: 'the peer sent more batches than requested' });
    }
    const written = write().then(({ stored = [], enough = [] }) => {
      this.#pendingWrites.delete(written);
      this.#send(encodeMore(stored, enough));
    });
    this.#pendingWrites.add(written);
  }

  /** Never rejects: an error ends the link. Resolves to the acknowledgement for the sender. */
  async #write(batch: Batch): Promise<BatchAck> {
    try {
      const applied = await this.#parts.replica.apply(batch, this.peer);
      if (applied === 'gap') this.#askForGap(batch.head);
      if (applied === 'applied') {
        this.#gaps = 0;
        this.#parts.onProgress();
        this.#parts.onHeld(batch.head);
        this.#parts.onFirst(batch.head.origin);
      }
      const isHere = applied === 'applied' || applied === 'known';
      return {
        stored: isHere ? this.#reportStored(batch) : [],
        enough: applied === 'known' ? this.#muteRedundantOrigin(batch) : [],
      };
    } catch (error) {
      this.#handleError(error, batch.head);
      return {};
    }
  }

  /**
   * The sender's own records are always requested from the sender: nobody has them sooner, and it needs to know that
   * they are stored here (I1).
   */
  #muteRedundantOrigin({ head: { origin } }: Batch): readonly PeerId[] {
    if (origin === this.peer || !this.#parts.hasFasterSource(origin)) return [];
    this.#muted.add(origin);
    return [origin];
  }

  /** Never rejects: an error ends the link. */
  async #jump({ head: floor, shown }: Floor, kept: readonly string[] | undefined): Promise<BatchAck> {
    const { replica, floorWait } = this.#parts;
    try {
      replica.floors.onAnnounced(floor, this.peer, kept);
      if (floorWait !== undefined && replica.floors.lacks(floor, this.peer)) {
        floorWait.onFloorOffered({ head: floor, shown }, this);
        return {};
      }
      const agreed = floorWait === undefined ? floor : floorWait.confirmFloor(floor, this.peer);
      if (agreed === undefined) return {};
      const jumped = await replica.floors.jump(agreed === floor ? { head: floor, shown } : { head: agreed }, this.peer);
      if (jumped === 'applied') {
        const { origin, epoch, length } = floor;
        this.#parts.log.warn(
          { peer: this.peer, log: logKey({ origin, epoch }), floor: length },
          'no reachable peer has the missed records any more; continuing with the oldest remaining record',
        );
      }
    } catch (error) {
      this.#handleError(error, floor);
    }
    return {};
  }

  /**
   * Only synced records count. Pushes are reported only to their origin (I1), so a node reports each commit once,
   * however large the mesh is. The answer to a `have` is reported to any sender: its retention waits for this node
   * (L10), which may have dropped and forgotten the log by the next `have`.
   */
  #reportStored({ head: { origin, epoch, length } }: Batch): StoredLengths {
    const isFromOrigin = origin === this.peer;
    if (!isFromOrigin && !this.#asking) return [];
    const log = { origin, epoch };
    const synced = this.#parts.replica.lengthOf(log);
    if (isFromOrigin && synced < length) this.#pendingReports.set(logKey(log), { log, length });
    return synced > 0 ? [[origin, epoch, synced]] : [];
  }

  /** Records between our end and the batch are missing. A new `have` moves the sender's cursor back. */
  #askForGap(log: LogId): void {
    if (this.#parts.floorWait?.holds(log)) {
      if (!this.#isHolding) this.#sendHave('all');
      this.#isHolding = true;
      return;
    }
    this.#gaps += 1;
    if (this.#gaps > MAX_GAPS) this.close('too many gaps');
    else this.ask();
  }

  #handleError(error: unknown, head: SignedHead): void {
    this.#countRefusal(error);
    // The fork is the fault of the origin. Once the peer knows that we accept no more of that log, it continues with
    // the others.
    if (hasCode(error, 'head-forked')) {
      this.ask();
      return;
    }
    if (hasCode(error, 'chain-broken')) this.#parts.onSuspect(head);
    const { code } = asMeshError(error);
    this.#parts.log.warn(
      { peer: this.peer, log: logKey(head), code, problem: errorMessage(error) },
      'batch refused; its records are requested again',
    );
    this.close(errorMessage(error));
  }

  /** Never rejects. */
  async #onCaughtUp(): Promise<void> {
    await Promise.all(this.#pendingWrites);
    this.#isHolding = false;
    if (this.#isClosed || !this.#asking) return;
    this.#asking = false;
    this.#isLive = true;
    if (this.#askAgain) this.ask();
    else this.#parts.onCaughtUp();
  }

  #send(frame: Uint8Array): void {
    if (this.#isClosed || this.#link === undefined) return;
    const sending = this.#link.send(frame);
    this.#sendBacklog.add(sending);
    sending.catch((error: unknown) => this.close(errorMessage(error)));
  }

  #countRefusal(error: unknown): void {
    this.#parts.meter.count('mindmesh_replication_refused_total', { code: asMeshError(error).code });
  }
}
