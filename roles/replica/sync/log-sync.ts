import { compareText, type LogId, logKey, type PeerId } from '../../../protocols/ids.ts';
import { PROTOCOLS } from '../../../protocols/names.ts';
import type { SignedHead } from '../../../protocols/records/log-chain.ts';
import { DAY_MS } from '../../../protocols/time.ts';
import { type Have, NOT_NOW } from '../../../protocols/wire/log-sync.ts';
import type { Copies } from '../../ports/copies.ts';
import type { Link, LinkHandler, Mesh } from '../../ports/links.ts';
import type { Meter, Runtime } from '../../ports/runtime.ts';
import { partDigests, partOf } from '../log/heads.ts';
import type { Replica } from '../replica.ts';
import { getRow } from '../tables/rows.ts';
import { CatchUpTurn } from './catch-up-turn.ts';
import { MAX_LINKS } from './choose-links.ts';
import { ExchangeTimer } from './exchange-timer.ts';
import { FloorWait } from './floor-wait.ts';
import { listable } from './frames.ts';
import { HeadsGossip } from './heads-gossip.ts';
import { LinkKeeper, openReader } from './link-keeper.ts';
import { PeerProgress } from './peer-progress.ts';
import { LogReader } from './receiver.ts';
import { LogWriter } from './sender.ts';
import { StoredCopies } from './stored-copies.ts';

export interface LogSyncOptions {
  readonly self: PeerId;
  /** Replication paths to leave out, for tests that must notice when one is missing. Default: none. */
  readonly without?: readonly ('links' | 'exchange' | 'hints')[];
}

export interface LogSyncParts {
  readonly replica: Replica;
  readonly mesh: Mesh;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /** Whose reports count when peers say what they have stored of our log (I1). Default: every peer that may connect. */
  readonly isOfOrg?: (peer: PeerId) => boolean;
  /** Returns the other members that this node has heard of. Default: none. */
  readonly members?: () => readonly PeerId[];
}

export interface LogSyncStats {
  /** Links on which this node reads, and how many of them have caught up. */
  readonly links: number;
  readonly live: number;
  /** Links on which other nodes read. */
  readonly readers: number;
  /** Logs that a peer announced and that have not fully arrived yet. */
  readonly behind: number;
}

/** Up to this many open logs are listed. More are compared by digests first. */
const MAX_LISTED = 64;

/** How long a node that has gone is expected back (W6). */
const REMEMBER_MS = 7 * DAY_MS;

/** Shortest time between two refusals by one peer that make this node give up its current log. */
const REFUSAL_MS = 60 * 60_000;

/** Replicates logs between the nodes of one org, over `/mindmesh/log/1` and the gossip of heads (L6). */
export class LogSync {
  readonly #self: PeerId;
  readonly #without: NonNullable<LogSyncOptions['without']>;
  readonly #parts: LogSyncParts;
  readonly #keeper: LinkKeeper;
  readonly #gossip: HeadsGossip;
  readonly #progress: PeerProgress;
  readonly #turn: CatchUpTurn<LogReader>;
  readonly #floorWait: FloorWait;
  readonly #copies: StoredCopies;
  readonly #exchangeTimer: ExchangeTimer;
  readonly #writers = new Set<LogWriter>();
  /** Readers of peers that are not chosen links. Closed once they have caught up. */
  readonly #exchanges = new Map<PeerId, LogReader>();
  /**
   * By peer: logs of which it sent a batch that did not fit. They are requested from the start, which repairs them or
   * proves a fork.
   */
  readonly #suspects = new Map<PeerId, Set<string>>();
  /** By peer: when it last refused one of our own logs. */
  readonly #refusals = new Map<PeerId, number>();
  /**
   * By origin: the link that delivered its newest records first. In a large mesh the other links are told not to
   * deliver them.
   */
  readonly #sources = new Map<PeerId, LogReader>();
  #running = false;

  /** Serves the protocol at once, but reads only after `start`. */
  constructor({ self, without = [] }: LogSyncOptions, parts: LogSyncParts) {
    const { mesh, replica, runtime, isOfOrg = () => true } = parts;
    this.#self = self;
    this.#without = without;
    this.#parts = parts;
    this.#progress = new PeerProgress({
      monotonic: () => runtime.monotonic(),
      lengthOf: (log) => (replica.pastLengthOf(log) > 0 ? 0 : replica.lengthOf(log)),
    });
    this.#copies = new StoredCopies(self, { replica, runtime, isOfOrg });
    this.#turn = new CatchUpTurn(runtime);
    this.#exchangeTimer = new ExchangeTimer(runtime, () => {
      const peer = pick(mesh.connected(), runtime.random());
      if (peer !== undefined) this.#ask(peer);
    });
    this.#floorWait = new FloorWait({
      replica,
      runtime,
      readers: () => this.#keeper.readers(),
      members: parts.members ?? (() => []),
      remembered: () => this.#remembered(),
      resume: (peers) => this.#resume(peers),
    });
    this.#gossip = new HeadsGossip(self, {
      mesh,
      replica,
      runtime,
      isAllAsked: () => this.#keeper.areAllAsked(),
      onGap: (from, tries) => this.#fillGap(from, tries),
    });
    this.#keeper = new LinkKeeper(self, {
      mesh,
      runtime,
      createReader: (peer) => this.#createReader(peer, (reader) => this.#keeper.lost(reader)),
      onOpen: (reader) => this.#turn.request(reader, () => reader.ask()),
    });
    mesh.serve(PROTOCOLS.log, (link) => this.#accept(link));
    mesh.onPeer(() => this.#keeper.choose());
    replica.onGrowth((heads) => this.#grown(heads));
  }

  /** Says which other nodes have stored what this node wrote. */
  get copies(): Copies {
    return this.#copies;
  }

  /** Call when a peer turns out to belong to this org, or not to. */
  orgChanged(): void {
    this.#copies.recheck();
  }

  /**
   * Resolves to true once another node has stored everything that this node wrote since its start (W8), or to false if
   * there is no such node or none did so in time.
   */
  async handedOn(withinMs: number): Promise<boolean> {
    const { mesh, replica } = this.#parts;
    const log = { origin: this.#self, epoch: replica.epoch };
    const length = replica.lengthOf(log);
    if (length === 0) return true;
    if (mesh.connected().length === 0) return false;
    return this.#copies.whenStored({ ...log, length }, { peers: 1, withinMs });
  }

  start(): void {
    this.#running = true;
    if (!this.#without.includes('links')) this.#keeper.start();
    if (!this.#without.includes('exchange')) this.#exchangeTimer.start();
  }

  /** Stores and confirms no more records of others. They can still read from this node. */
  stopReading(): void {
    this.#running = false;
    this.#exchangeTimer.stop();
    this.#turn.stop();
    this.#floorWait.stop();
    this.#keeper.stop();
    for (const reader of [...this.#exchanges.values()]) reader.close('this node is stopping');
  }

  stop(): void {
    this.#gossip.stop();
    this.#copies.stop();
    this.stopReading();
    for (const writer of [...this.#writers]) writer.close('this node is stopping');
  }

  /**
   * True if this node has every head it has heard of, in its tables too, and has asked every peer it reads from (W8).
   * Also true without peers.
   */
  isCaughtUp(): boolean {
    const isWaiting = this.#gossip.behind() > 0 || this.#floorWait.isWaiting;
    return this.#keeper.areAllAsked() && !isWaiting && this.#parts.replica.isProjected;
  }

  /** Returns how much of a log every peer has that was heard of within a day (L10). */
  lowestOf(log: LogId): number {
    return this.#progress.lowestOf(log);
  }

  /** Returns the peers that hold back retention because they have fewer records of a log. */
  lacking(log: LogId, length: number): readonly PeerId[] {
    return this.#progress.lacking(log, length);
  }

  stats(): LogSyncStats {
    const readers = this.#keeper.readers();
    return {
      links: readers.length,
      live: readers.filter(({ isLive }) => isLive).length,
      readers: this.#writers.size,
      behind: this.#gossip.behind(),
    };
  }

  /** Each node writes its card at its start. */
  #remembered(): readonly PeerId[] {
    const { replica, runtime } = this.#parts;
    const origins = new Set(replica.have().map(([origin]) => origin));
    return [...origins].filter((peer) => {
      const card = peer === this.#self ? undefined : getRow(replica.tables, 'cards', peer);
      return card !== undefined && runtime.wall() - card.at < REMEMBER_MS;
    });
  }

  #accept(link: Link): LinkHandler {
    const { replica, meter } = this.#parts;
    const writer = new LogWriter({
      link,
      replica,
      meter,
      onStored: (stored, isAll) => {
        this.#copies.said(link.peer, stored, isAll);
        this.#progress.said(link.peer, stored, isAll);
      },
      onRefused: (log) => this.#refused(link.peer, log),
      onClosed: () => this.#writers.delete(writer),
    });
    this.#writers.add(writer);
    return writer;
  }

  #grown(heads: readonly SignedHead[]): void {
    const logs = heads.map(({ origin, epoch }) => ({ origin, epoch }));
    for (const writer of this.#writers) writer.committed(logs);
    for (const reader of this.#keeper.readers()) reader.committed();
    this.#floorWait.grown(logs);
    this.#gossip.grown(logs);
    this.#exchangeTimer.grown();
  }

  /**
   * Gives up a log that a peer refuses. Rate-limited for the current one, so that a peer that lies cannot make this node
   * begin new logs all the time. Earlier ones are given up once.
   */
  #refused(peer: PeerId, log: LogId): void {
    const { replica, runtime } = this.#parts;
    if (log.origin !== this.#self || replica.lengthOf(log) === 0) return;
    if (log.epoch === replica.epoch) {
      const now = runtime.monotonic();
      if (now - (this.#refusals.get(peer) ?? Number.NEGATIVE_INFINITY) < REFUSAL_MS) return;
      this.#refusals.set(peer, now);
    }
    void replica.renounce(log);
  }

  #createReader(peer: PeerId, onClosed: (reader: LogReader) => void): LogReader {
    const { replica, runtime, meter } = this.#parts;
    const reader = new LogReader(peer, {
      replica,
      meter,
      log: runtime.log,
      have: (wanted) => this.#have(reader, wanted),
      // After a lost disk our own records come back from peers. Earlier reports that peers have them went beyond our
      // end and were ignored.
      onHeld: ({ origin, epoch, length }) => this.#copies.said(peer, [[origin, epoch, length]], false),
      onFirst: (origin) => {
        // An answer to a request does not mean that the next record will come over this link as well.
        if (reader.pushes(origin) && this.#keeper.readers().includes(reader)) this.#sources.set(origin, reader);
      },
      isBroughtByAnother: (origin) => {
        const source = this.#sources.get(origin);
        return source !== undefined && source !== reader && source.pushes(origin);
      },
      onCaughtUp: () => this.#caughtUp(reader),
      onProgress: () => this.#turn.progress(reader),
      floorWait: this.#floorWait,
      onSuspect: (log) => this.#suspects.set(peer, new Set(this.#suspects.get(peer)).add(logKey(log))),
      onClosed: () => {
        this.#turn.release(reader);
        onClosed(reader);
        this.#announceSources();
        this.#replaceSource(reader);
      },
    });
    return reader;
  }

  #have(reader: LogReader, wanted: 'short' | 'all' | readonly number[]): Have {
    const { replica } = this.#parts;
    const except = [...this.#sourcesBeside(reader)];
    const suspects = this.#suspects.get(reader.peer);
    const floors = this.#floorWait.heldFrom(reader.peer).map((log) => ({ log, length: NOT_NOW }));
    const others = [...floors, ...this.#floorWait.skippedFor(reader.peer)];
    if (wanted !== 'all' && suspects === undefined && others.length === 0) {
      const { open, hash } = replica.digest();
      if (wanted === 'short' && open.length > MAX_LISTED) {
        return { type: 'have', logs: [], closed: '', parts: [hash, ...partDigests(open)], except };
      }
      const listed = wanted === 'short' ? open : open.filter(([origin]) => wanted.includes(partOf(origin)));
      const only = wanted === 'short' ? {} : { only: [...wanted] };
      return { type: 'have', logs: listed.map((each) => [...each]), closed: hash, ...only, except };
    }
    const otherwise = new Set(others.map(({ log }) => logKey(log)));
    const isListed = (log: LogId) => !suspects?.has(logKey(log)) && !otherwise.has(logKey(log));
    const logs = replica.have().filter(([origin, epoch]) => isListed({ origin, epoch }));
    const ends = others.map(({ log: { origin, epoch }, length }): Have['logs'][number] => [origin, epoch, length, '']);
    return { type: 'have', logs: listable([...logs.map((each): Have['logs'][number] => [...each]), ...ends]), except };
  }

  #caughtUp(reader: LogReader): void {
    this.#turn.release(reader);
    this.#suspects.delete(reader.peer);
    this.#floorWait.asked(reader);
    if (this.#exchanges.get(reader.peer) === reader) reader.close('the exchange is done');
    else this.#announceSources();
  }

  /** Returns the peers whose own records arrive from them directly, so that no other link has to push these. */
  #sourcesBeside(reader: LogReader): readonly PeerId[] {
    const live = this.#keeper.readers().filter((each) => each.isLive && each !== reader);
    return live.map(({ peer }) => peer).sort(compareText);
  }

  /** Tells every link that the set of sources has changed. This also fetches what a lost source did not deliver. */
  #announceSources(): void {
    if (!this.#running) return;
    for (const reader of this.#keeper.readers()) {
      if (reader.isLive && reader.excepted.join() !== this.#sourcesBeside(reader).join()) reader.ask();
    }
  }

  /**
   * Records that came over a closed link must now come over another one. A `have` makes that link push everything
   * again.
   */
  #replaceSource(lost: LogReader): void {
    const orphans = [...this.#sources].filter(([, source]) => source === lost).map(([origin]) => origin);
    for (const origin of orphans) this.#sources.delete(origin);
    if (orphans.length > 0 && this.#running) this.#askAny();
  }

  #askAny(): void {
    const { runtime } = this.#parts;
    const live = this.#keeper.readers().filter(({ isLive }) => isLive);
    pick(live, runtime.random())?.ask();
  }

  /**
   * In a large mesh hundreds of nodes notice a gap at once, and the peer that announced the records cannot answer them
   * all. So the first try goes to one of our own links, which also makes it push everything again.
   */
  #fillGap(from: PeerId, tries: number): void {
    if (this.#without.includes('hints')) return;
    const readers = this.#keeper.readers();
    const isNear = readers.length < MAX_LINKS || readers.some(({ peer }) => peer === from);
    if (tries > 0 || isNear) this.#ask(from);
    else this.#askAny();
  }

  /** Asks a peer for what we lack. If it is not connected, asks one of our links instead. */
  #ask(peer: PeerId): void {
    if (!this.#running) return;
    const readers = this.#keeper.readers();
    const reader = readers.find((each) => each.peer === peer);
    if (reader) reader.ask();
    else if (this.#parts.mesh.connected().includes(peer)) this.#exchange(peer);
    else pick(readers, this.#parts.runtime.random())?.ask();
  }

  /** Fetches logs that were held back, from one link at a time. */
  #resume(peers: readonly PeerId[]): void {
    for (const peer of peers) {
      const reader = this.#keeper.readers().find((each) => each.peer === peer);
      if (reader === undefined) this.#ask(peer);
      else this.#turn.request(reader, () => reader.ask());
    }
  }

  #exchange(peer: PeerId): void {
    if (this.#exchanges.has(peer)) return;
    const reader = this.#createReader(peer, () => this.#exchanges.delete(peer));
    this.#exchanges.set(peer, reader);
    openReader(reader, this.#parts.mesh, () => this.#turn.request(reader, () => reader.ask()));
  }
}

function pick<T>(from: readonly T[], chance: number): T | undefined {
  return from[Math.floor(chance * from.length)];
}
