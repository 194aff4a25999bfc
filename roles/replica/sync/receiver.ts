import { asMeshError, hasCode, MeshError, messageOf } from '../../../protocols/errors.ts';
import { type LogId, logKey, type PeerId } from '../../../protocols/ids.ts';
import type { SignedHead } from '../../../protocols/records/log-chain.ts';
import { CATCH_UP_WINDOW, type Have, OLDER_WINDOW, type Stored } from '../../../protocols/wire/log-sync.ts';
import type { Batch } from '../../ports/disk.ts';
import type { Link, LinkHandler } from '../../ports/links.ts';
import type { Logger, Meter } from '../../ports/runtime.ts';
import { Unsent } from '../../ports/unsent.ts';
import type { Floors } from '../log/floors.ts';
import type { Replica } from '../replica.ts';
import type { FloorWait } from './floor-wait.ts';
import { decodeLogFrame, encodeHave, encodeMore, type LogMessage } from './frames.ts';

/** Gaps tolerated from a writer that has been told what we have. */
const MAX_GAPS = 3;
/** Frames that the writer has not read. From this number on, nothing more is read from it. */
const MAX_UNREAD = 4 * CATCH_UP_WINDOW;

/** Added to the frame that asks for the next batch. */
interface Confirmation {
  readonly stored?: Stored;
  readonly enough?: readonly PeerId[];
}

export interface LogReaderParts {
  readonly replica: Pick<Replica, 'apply' | 'lengthOf'> & {
    readonly floors: Pick<Floors, 'jump' | 'lacks' | 'announced'>;
  };
  readonly log: Logger;
  readonly meter: Meter;
  /** Returns what this node has: in the short form, in full, or only the open logs of some parts. */
  have(wanted: 'short' | 'all' | readonly number[]): Have;
  /** Called when records of this peer are synced here, so the peer is known to have them. */
  onHeld(head: SignedHead): void;
  /** Called when records of an origin arrived over this link first. */
  onFirst(origin: PeerId): void;
  /** True if another link delivers the records of that origin as well, and sooner. */
  isBroughtByAnother(origin: PeerId): boolean;
  /** Called once everything the writer had at the last `have` is synced here. */
  onCaughtUp(): void;
  /** Called after each written batch. */
  onProgress(): void;
  /** Decides whether a log may continue after a floor. Default: at once. */
  readonly floorWait?: Pick<FloorWait, 'offered' | 'agreed' | 'holds'>;
  /** Called when a signed head and the records before it do not fit our copy of the log. */
  onSuspect(log: LogId): void;
  onClosed(): void;
}

/** Reads one peer's logs. A misbehaving peer can at worst end this link. */
export class LogReader implements LinkHandler {
  readonly peer: PeerId;
  readonly #parts: LogReaderParts;
  #link: Link | undefined;
  #excepted: readonly PeerId[] = [];
  /** Origins that the writer was told not to push since the last `have`. */
  readonly #enough = new Set<PeerId>();
  #isLive = false;
  #isClosed = false;
  /** True while a `have` is unanswered. */
  #asking = false;
  #askAgain = false;
  #gaps = 0;
  /** The writer was told not to send logs that other peers are asked for, and has not answered yet. */
  #isHolding = false;
  /** Batches being written, in order of arrival. `caught-up` counts only once those before it are written. */
  readonly #inHand = new Set<Promise<void>>();
  readonly #unread = new Unsent(MAX_UNREAD);
  #frames = 0;
  /**
   * The peer's own logs that arrived here while another peer's copy was still being written. Reported with a `have`
   * once they are synced.
   */
  readonly #owed = new Map<string, { readonly log: LogId; readonly length: number }>();

  constructor(peer: PeerId, parts: LogReaderParts) {
    this.peer = peer;
    this.#parts = parts;
  }

  /** True once the link has caught up. From then on commits are pushed. */
  get isLive(): boolean {
    return this.#isLive && !this.#isClosed;
  }

  /** True while the writer has yet to answer. */
  get isAsking(): boolean {
    return this.#asking && !this.#isClosed;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Frames received so far, if the peer has yet to answer a `have` and this node is not busy with its records. */
  get awaited(): number | undefined {
    return this.#asking && this.#inHand.size === 0 ? this.#frames : undefined;
  }

  /** Origins that the last `have` excluded. */
  get excepted(): readonly PeerId[] {
    return this.#excepted;
  }

  /** True if the writer pushes the commits of that origin here. */
  pushes(origin: PeerId): boolean {
    return this.isLive && !this.#enough.has(origin) && !this.#excepted.includes(origin);
  }

  attach(link: Link): void {
    this.#link = link;
    if (this.#isClosed) link.close('closed while it was opened');
  }

  /** Tells the writer what we have. If an earlier `have` is unanswered, does so again after its answer. */
  ask(): void {
    if (this.#isClosed || this.#link === undefined) return;
    this.#askAgain = this.#asking;
    if (this.#asking) return;
    this.#asking = true;
    this.#sendHave('short');
  }

  #sendHave(wanted: 'short' | 'all' | readonly number[]): void {
    const have = this.#parts.have(wanted);
    this.#excepted = have.except ?? [];
    this.#enough.clear();
    this.#send(encodeHave({ ...have, window: OLDER_WINDOW, batches: CATCH_UP_WINDOW }));
  }

  /** Call after records were synced here, from any peer. */
  committed(): void {
    let reached = false;
    for (const [key, { log, length }] of this.#owed) {
      if (this.#parts.replica.lengthOf(log) < length) continue;
      this.#owed.delete(key);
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
      this.#handle(decodeLogFrame(bytes, this.peer));
    } catch (error) {
      this.#count(error);
      throw error;
    }
    return this.#unread.room();
  }

  closed(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#parts.onClosed();
  }

  #handle(message: LogMessage): void {
    switch (message.type) {
      case 'batch':
        this.#parts.meter.count('mindmesh_replication_batches_total', { direction: 'received' });
        this.#take(() => this.#write(message.batch));
        break;
      case 'floor':
        this.#take(() => this.#jump(message.head, message.kept));
        break;
      case 'list':
        this.#sendHave(message.parts ?? 'all');
        break;
      case 'caught-up':
        void this.#caughtUp();
        break;
      case 'have':
      case 'more':
        throw new MeshError('frame-malformed', { peer: this.peer, problem: 'only a reader sends that' });
    }
  }

  #take(write: () => Promise<Confirmation>): void {
    if (this.#inHand.size >= CATCH_UP_WINDOW) {
      throw new MeshError('frame-malformed', { peer: this.peer, problem: 'it sends more than was requested' });
    }
    const written = write().then(({ stored = [], enough = [] }) => {
      this.#inHand.delete(written);
      this.#send(encodeMore(stored, enough));
    });
    this.#inHand.add(written);
  }

  /** Never rejects: an error ends the link. Resolves to what the writer is told about its own log. */
  async #write(batch: Batch): Promise<Confirmation> {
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
      return { stored: isHere ? this.#storedOf(batch) : [], enough: applied === 'known' ? this.#enoughOf(batch) : [] };
    } catch (error) {
      this.#endFor(error, batch.head);
      return {};
    }
  }

  /**
   * The writer's own records are always requested from the writer: nobody has them sooner, and it needs to know that
   * they are stored here (I1).
   */
  #enoughOf({ head: { origin } }: Batch): readonly PeerId[] {
    if (origin === this.peer || !this.#parts.isBroughtByAnother(origin)) return [];
    this.#enough.add(origin);
    return [origin];
  }

  /** Never rejects: an error ends the link. */
  async #jump(floor: SignedHead, kept: readonly string[] | undefined): Promise<Confirmation> {
    const { replica, floorWait } = this.#parts;
    try {
      replica.floors.announced(floor, this.peer, kept);
      if (floorWait !== undefined && replica.floors.lacks(floor, this.peer)) {
        floorWait.offered(floor, this);
        return {};
      }
      const agreed = floorWait === undefined ? floor : floorWait.agreed(floor, this.peer);
      if (agreed === undefined) return {};
      const jumped = await replica.floors.jump(agreed, this.peer);
      if (jumped === 'applied') {
        const { origin, epoch, length } = floor;
        this.#parts.log.warn(
          { peer: this.peer, log: logKey({ origin, epoch }), floor: length },
          'missed records are gone, log continues after its floor',
        );
      }
    } catch (error) {
      this.#endFor(error, floor);
    }
    return {};
  }

  /**
   * Only synced records count, and only their origin is told (I1). So a node reports each commit once, however large
   * the mesh is.
   */
  #storedOf({ head: { origin, epoch, length } }: Batch): Stored {
    if (origin !== this.peer) return [];
    const log = { origin, epoch };
    const synced = this.#parts.replica.lengthOf(log);
    if (synced < length) this.#owed.set(logKey(log), { log, length });
    return synced > 0 ? [[origin, epoch, synced]] : [];
  }

  /** Records between our end and the batch are missing. A new `have` moves the writer's cursor back. */
  #askForGap(log: LogId): void {
    if (this.#parts.floorWait?.holds(log)) {
      if (!this.#isHolding) this.#sendHave('all');
      this.#isHolding = true;
      return;
    }
    this.#gaps += 1;
    if (this.#gaps > MAX_GAPS) this.close('it leaves gaps');
    else this.ask();
  }

  #endFor(error: unknown, head: SignedHead): void {
    this.#count(error);
    // The fork is the fault of the origin. Once the peer is told that we take no more of that log, it continues with
    // the others.
    if (hasCode(error, 'head-forked')) {
      this.ask();
      return;
    }
    if (hasCode(error, 'chain-broken')) this.#parts.onSuspect(head);
    const { code } = asMeshError(error);
    this.#parts.log.warn({ peer: this.peer, log: logKey(head), code, problem: messageOf(error) }, 'batch refused');
    this.close(messageOf(error));
  }

  /** Never rejects. */
  async #caughtUp(): Promise<void> {
    await Promise.all(this.#inHand);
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
    this.#unread.add(sending);
    sending.catch((error: unknown) => this.close(messageOf(error)));
  }

  #count(error: unknown): void {
    this.#parts.meter.count('mindmesh_replication_refused_total', { code: asMeshError(error).code });
  }
}
