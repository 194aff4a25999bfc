// Every node needs a copy of every log of its org, without a leader, and although links break and messages get lost.
// A log has one writer, only grows, and is a signed hash chain. So any peer can pass it on, and its length and last
// hash say all that a node has of it.
// 1. A node reads from up to six peers. On each link it sends `have`, the ends of its logs, or digests if it has many.
// 2. The peer sends the missing records in batches, then `caught-up`, and from then on pushes each commit (sender.ts).
// 3. The reader verifies and stores a batch before it acknowledges it. After a gap it sends `have` again (receiver.ts).
// 4. To avoid duplicates, the reader mutes a writer's logs on the other links once one link delivers them first.
// Two paths repair lost pushes. A writer gossips the length of its log unless all nodes have acknowledged it, and a
// node that has less asks for the rest. Each node also sends `have` to a random peer from time to time.
// If a peer has already dropped the missing records, floor-wait.ts decides whether to continue without them.

import { compareText, type LogId, logKey, type PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import { DAY_MS } from '#protocols/time.ts';
import { DEFERRED_LENGTH, type Have } from '#protocols/wire/log-sync.ts';
import type { Link, LinkHandler, Mesh } from '../../ports/mesh/links.ts';
import type { Meter, Runtime } from '../../ports/runtime.ts';
import type { Copies } from '../../ports/store/copies.ts';
import { computePartition, digestPartitions } from '../log/heads.ts';
import type { Replica } from '../replica.ts';
import { getRow } from '../tables/rows.ts';
import type { BodySync } from './body-sync.ts';
import { CatchUpQueue } from './catch-up-queue.ts';
import { MAX_LINKS } from './choose-links.ts';
import { ExchangeTimer } from './exchange-timer.ts';
import { FloorWait } from './floor-wait.ts';
import { limitListedLogs } from './frames.ts';
import { HeadsGossip } from './heads-gossip.ts';
import { closeWhenSilent, LinkManager, openReceiver } from './link-manager.ts';
import { PeerProgress } from './peer-progress.ts';
import { PushWatch } from './push-watch.ts';
import { LogReceiver } from './receiver.ts';
import { LogSender } from './sender.ts';
import { StoredCopies } from './stored-copies.ts';

export interface LogSyncOptions {
  readonly self: PeerId;
  /** Replication paths to disable, for tests that must notice when one is missing. Default: none. */
  readonly without?: readonly ('links' | 'exchange' | 'hints')[];
}

export interface LogSyncParts {
  readonly replica: Replica;
  readonly mesh: Mesh;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /** Default: records are stored without their bodies. */
  readonly bodies?: BodySync;
  /** Selects the peers whose reports of having stored our log count (I1). Default: every peer that may connect. */
  readonly isOfOrg?: (peer: PeerId) => boolean;
  /** Returns the other members that this node has seen. Default: none. */
  readonly members?: () => readonly PeerId[];
  /** Returns those of them that are live. Default: all. */
  readonly liveMembers?: () => readonly PeerId[];
}

export interface LogSyncStats {
  /** Links on which this node reads, and how many of them have caught up. */
  readonly links: number;
  readonly live: number;
  /** Logs that a peer announced and that have not fully arrived yet. */
  readonly behind: number;
}

/** Up to this many open logs are listed. More are compared by digests first. */
const MAX_LISTED_OPEN_LOGS = 64;

/** How long an unreachable node is expected to return (W6). */
const PEER_MEMORY_MS = 7 * DAY_MS;

/** Minimum time between two refusals by one peer that make this node abandon its current log. */
const MIN_RENOUNCE_INTERVAL_MS = 60 * 60_000;

/** Replicates logs between the nodes of one org, over `/mindmesh/log/1` and the gossip of heads (L6). */
export class LogSync {
  readonly #self: PeerId;
  readonly #without: NonNullable<LogSyncOptions['without']>;
  readonly #parts: LogSyncParts;
  readonly #links: LinkManager;
  readonly #gossip: HeadsGossip;
  readonly #pushWatch: PushWatch;
  readonly #progress: PeerProgress;
  readonly #turn: CatchUpQueue<LogReceiver>;
  readonly #floorWait: FloorWait;
  readonly #copies: StoredCopies;
  readonly #exchangeTimer: ExchangeTimer;
  readonly #senders = new Set<LogSender>();
  /** Receivers for peers that are not chosen links. Closed once they have caught up. */
  readonly #exchanges = new Map<PeerId, LogReceiver>();
  /**
   * By peer: logs of which it sent a batch that did not fit. They are requested from the start, which repairs them or
   * proves a fork.
   */
  readonly #suspects = new Map<PeerId, Set<string>>();
  /** By peer: when it last refused one of our own logs. */
  readonly #refusals = new Map<PeerId, number>();
  /**
   * By origin: the link that delivered its newest records first. In a large mesh, the origin is muted on the others.
   */
  readonly #sources = new Map<PeerId, LogReceiver>();
  #running = false;

  /** Serves the protocol immediately, but reads only after `start`. */
  constructor({ self, without = [] }: LogSyncOptions, parts: LogSyncParts) {
    const { mesh, replica, runtime, isOfOrg = () => true, members = () => [], liveMembers = members } = parts;
    this.#self = self;
    this.#without = without;
    this.#parts = parts;
    this.#progress = new PeerProgress({
      monotonic: () => runtime.monotonic(),
      lengthOf: (log) => (replica.pastLengthOf(log) > 0 ? 0 : replica.lengthOf(log)),
    });
    this.#copies = new StoredCopies(self, { replica, runtime, isOfOrg, connected: () => mesh.connected() });
    this.#turn = new CatchUpQueue(runtime);
    this.#exchangeTimer = new ExchangeTimer(runtime, () => {
      const peer = pickRandom(mesh.connected(), runtime.random());
      if (peer !== undefined) this.#ask(peer);
    });
    this.#floorWait = new FloorWait({
      replica,
      runtime,
      readers: () => this.#links.receivers(),
      members,
      remembered: () => this.#listRememberedPeers(),
      resume: (peers) => this.#resume(peers),
    });
    this.#gossip = new HeadsGossip(self, {
      mesh,
      replica,
      runtime,
      isAllAsked: () => this.#links.areAllAsked(),
      onGap: (from, tries) => this.#fillGap(from, tries),
    });
    this.#pushWatch = new PushWatch({
      runtime,
      lengthOf: (log) => replica.lengthOf(log),
      listRecipients: () => [...mesh.connected(), ...liveMembers()],
      listReaders: () => [...this.#senders].map(({ peer }) => peer),
      hasAcknowledged: (peer, end) => this.#copies.isStoredBy(peer, end),
      announce: (logs) => this.#gossip.announce(logs),
    });
    this.#links = new LinkManager(self, {
      mesh,
      runtime,
      createReceiver: (peer) => this.#createReceiver(peer, (receiver) => this.#links.onLost(receiver)),
      onOpen: (receiver) => this.#turn.request(receiver, () => receiver.ask()),
    });
    mesh.serve(PROTOCOLS.log, (link) => this.#accept(link));
    mesh.onPeer(() => this.#links.choose());
    replica.onGrowth((heads) => this.#onGrowth(heads));
  }

  /** Tracks which other nodes have stored what this node wrote. */
  get copies(): Copies {
    return this.#copies;
  }

  /** Call when a peer turns out to belong to this org, or not to. */
  onOrgChanged(): void {
    this.#copies.recheck();
  }

  /**
   * Resolves to true once another node has stored everything that this node wrote since its start (W8), or to false if
   * there is no such node or none did so in time.
   */
  async waitForReplication(withinMs: number): Promise<boolean> {
    const { mesh, replica } = this.#parts;
    const log = { origin: this.#self, epoch: replica.epoch };
    const length = replica.lengthOf(log);
    if (length === 0) return true;
    if (mesh.connected().length === 0) return false;
    return this.#copies.whenStored({ ...log, length }, { peers: 1, withinMs });
  }

  start(): void {
    this.#running = true;
    if (!this.#without.includes('links')) this.#links.start();
    if (!this.#without.includes('exchange')) this.#exchangeTimer.start();
  }

  /** Reopens the links, so that `isCaughtUp` is false until the peers have sent what they have now. */
  askAgain(): void {
    if (!this.#running || this.#without.includes('links')) return;
    this.#links.stop();
    this.#links.start();
  }

  /** Stops storing and acknowledging the records of other nodes. They can still read from this node. */
  stopReading(): void {
    this.#running = false;
    this.#exchangeTimer.stop();
    this.#turn.stop();
    this.#floorWait.stop();
    this.#links.stop();
    for (const receiver of [...this.#exchanges.values()]) receiver.close('this node is stopping');
  }

  stop(): void {
    this.#pushWatch.stop();
    this.#gossip.stop();
    this.#copies.stop();
    this.stopReading();
    for (const sender of [...this.#senders]) sender.close('this node is stopping');
  }

  /**
   * True if this node has every head it knows of, in its tables too, and has asked every peer it reads from (W8). Also
   * true without peers.
   */
  isCaughtUp(): boolean {
    const isWaiting = this.#gossip.countBehind() > 0 || this.#floorWait.isWaiting;
    return this.#links.areAllAsked() && !isWaiting && this.#parts.replica.isProjected;
  }

  /** Returns how much of a log every peer has that was seen within a day (L10). */
  lowestOf(log: LogId): number {
    return this.#progress.lowestOf(log);
  }

  /** Returns the peers that hold back retention because they have fewer records of a log. */
  lacking(log: LogId, length: number): readonly PeerId[] {
    return this.#progress.lacking(log, length);
  }

  stats(): LogSyncStats {
    const receivers = this.#links.receivers();
    return {
      links: receivers.length,
      live: receivers.filter(({ isLive }) => isLive).length,
      behind: this.#gossip.countBehind(),
    };
  }

  /** Each node writes its card at its start. */
  #listRememberedPeers(): readonly PeerId[] {
    const { replica, runtime } = this.#parts;
    const origins = new Set(replica.have().map(([origin]) => origin));
    return [...origins].filter((peer) => {
      const card = peer === this.#self ? undefined : getRow(replica.tables, 'cards', peer);
      return card !== undefined && runtime.wall() - card.at < PEER_MEMORY_MS;
    });
  }

  #accept(link: Link): LinkHandler {
    const { replica, meter } = this.#parts;
    const sender = new LogSender({
      link,
      replica,
      meter,
      onStored: (stored, isAll) => {
        this.#copies.recordReport(link.peer, stored, isAll);
        this.#progress.recordReport(link.peer, stored, isAll);
      },
      onRefused: (log) => this.#onRefused(link.peer, log),
      onClosed: () => this.#senders.delete(sender),
    });
    this.#senders.add(sender);
    return sender;
  }

  #onGrowth(heads: readonly SignedHead[]): void {
    const logs = heads.map(({ origin, epoch }) => ({ origin, epoch }));
    for (const sender of this.#senders) sender.committed(logs);
    for (const receiver of this.#links.receivers()) receiver.committed();
    this.#floorWait.onGrowth(logs);
    this.#gossip.onGrowth(logs);
    this.#pushWatch.onGrowth(logs.filter(({ origin }) => origin === this.#self));
    this.#exchangeTimer.onGrowth();
  }

  /**
   * Abandons a log that a peer rejects. Rate-limited for the current log, so that a malicious peer cannot force a stream
   * of new logs. Earlier logs are abandoned only once.
   */
  #onRefused(peer: PeerId, log: LogId): void {
    const { replica, runtime } = this.#parts;
    if (log.origin !== this.#self || replica.lengthOf(log) === 0) return;
    if (log.epoch === replica.epoch) {
      const now = runtime.monotonic();
      if (now - (this.#refusals.get(peer) ?? Number.NEGATIVE_INFINITY) < MIN_RENOUNCE_INTERVAL_MS) return;
      this.#refusals.set(peer, now);
    }
    void replica.renounce(log);
  }

  #createReceiver(peer: PeerId, onClosed: (receiver: LogReceiver) => void): LogReceiver {
    const { replica, bodies, runtime, meter } = this.#parts;
    const receiver = new LogReceiver(peer, {
      replica,
      bodies,
      meter,
      log: runtime.log,
      have: (wanted) => this.#buildHave(receiver, wanted),
      // After a lost disk our own records come back from peers. Earlier reports that peers have them went beyond our
      // end and were ignored.
      onHeld: ({ origin, epoch, length }) => this.#copies.recordReport(peer, [[origin, epoch, length]], false),
      onFirst: (origin) => {
        // A response to a request does not mean that the next record will come over this link as well.
        if (receiver.pushes(origin) && this.#links.receivers().includes(receiver)) this.#sources.set(origin, receiver);
      },
      hasFasterSource: (origin) => {
        const source = this.#sources.get(origin);
        return source !== undefined && source !== receiver && source.pushes(origin);
      },
      onCaughtUp: () => this.#onCaughtUp(receiver),
      onProgress: () => this.#turn.progress(receiver),
      floorWait: this.#floorWait,
      onSuspect: (log) => this.#suspects.set(peer, new Set(this.#suspects.get(peer)).add(logKey(log))),
      onClosed: () => {
        this.#turn.release(receiver);
        onClosed(receiver);
        this.#announceSources();
        this.#replaceSource(receiver);
      },
    });
    return receiver;
  }

  #buildHave(receiver: LogReceiver, wanted: 'short' | 'all' | readonly number[]): Have {
    const { replica } = this.#parts;
    const except = [...this.#listDirectSources(receiver)];
    const suspects = this.#suspects.get(receiver.peer);
    const floors = this.#floorWait.listHeldLogs(receiver.peer).map((log) => ({ log, length: DEFERRED_LENGTH }));
    const others = [...floors, ...this.#floorWait.listSkippedLogs(receiver.peer)];
    if (wanted !== 'all' && suspects === undefined && others.length === 0) {
      const { open, hash } = replica.digest();
      if (wanted === 'short' && open.length > MAX_LISTED_OPEN_LOGS) {
        return { type: 'have', logs: [], closed: '', parts: [hash, ...digestPartitions(open)], except };
      }
      const listed = wanted === 'short' ? open : open.filter(([origin]) => wanted.includes(computePartition(origin)));
      const only = wanted === 'short' ? {} : { only: [...wanted] };
      return { type: 'have', logs: listed.map((each) => [...each]), closed: hash, ...only, except };
    }
    const overridden = new Set(others.map(({ log }) => logKey(log)));
    const isListed = (log: LogId) => !suspects?.has(logKey(log)) && !overridden.has(logKey(log));
    const logs = replica.have().filter(([origin, epoch]) => isListed({ origin, epoch }));
    const ends = others.map(({ log: { origin, epoch }, length }): Have['logs'][number] => [origin, epoch, length, '']);
    return {
      type: 'have',
      logs: limitListedLogs([...logs.map((each): Have['logs'][number] => [...each]), ...ends]),
      except,
    };
  }

  #onCaughtUp(receiver: LogReceiver): void {
    this.#turn.release(receiver);
    this.#suspects.delete(receiver.peer);
    this.#floorWait.onCaughtUp(receiver);
    if (this.#exchanges.get(receiver.peer) === receiver) receiver.close('the exchange is done');
    else this.#announceSources();
  }

  /** Returns the peers whose own records arrive from them directly, so that no other link has to push these. */
  #listDirectSources(receiver: LogReceiver): readonly PeerId[] {
    const live = this.#links.receivers().filter((each) => each.isLive && each !== receiver);
    return live.map(({ peer }) => peer).sort(compareText);
  }

  /** Tells every link that the set of sources has changed. This also fetches what a lost source did not deliver. */
  #announceSources(): void {
    if (!this.#running) return;
    for (const receiver of this.#links.receivers()) {
      if (receiver.isLive && receiver.excepted.join() !== this.#listDirectSources(receiver).join()) receiver.ask();
    }
  }

  /**
   * Records that came over a closed link must now come over another one. A `have` makes that link push everything
   * again.
   */
  #replaceSource(lost: LogReceiver): void {
    const orphans = [...this.#sources].filter(([, source]) => source === lost).map(([origin]) => origin);
    for (const origin of orphans) this.#sources.delete(origin);
    if (orphans.length > 0 && this.#running) this.#askAny();
  }

  /** Asks a random link, if possible one that responds. */
  #askAny(): void {
    const live = this.#links.receivers().filter(({ isLive }) => isLive);
    const responsive = live.filter(({ isUnresponsive }) => !isUnresponsive);
    pickRandom(responsive.length > 0 ? responsive : live, this.#parts.runtime.random())?.ask();
  }

  /**
   * In a large mesh hundreds of nodes notice a gap at once, and the peer that announced the records cannot answer them
   * all. So the first try goes to one of our own links, which also makes it push everything again. So does
   * every try while that peer does not respond.
   */
  #fillGap(from: PeerId, tries: number): void {
    if (this.#without.includes('hints')) return;
    const receivers = this.#links.receivers();
    const direct = receivers.find(({ peer }) => peer === from);
    const asksAnnouncer = tries > 0 || receivers.length < MAX_LINKS || direct !== undefined;
    if (!asksAnnouncer || (direct ?? this.#exchanges.get(from))?.isUnresponsive) this.#askAny();
    if (asksAnnouncer) this.#ask(from);
  }

  /** Requests missing records from a peer, or from one of our links if that peer is not connected. */
  #ask(peer: PeerId): void {
    if (!this.#running) return;
    const receivers = this.#links.receivers();
    const receiver = receivers.find((each) => each.peer === peer);
    if (receiver) receiver.ask();
    else if (this.#parts.mesh.connected().includes(peer)) this.#exchange(peer);
    else pickRandom(receivers, this.#parts.runtime.random())?.ask();
  }

  /** Fetches logs that were held back, from one link at a time. */
  #resume(peers: readonly PeerId[]): void {
    for (const peer of peers) {
      const receiver = this.#links.receivers().find((each) => each.peer === peer);
      if (receiver === undefined) this.#ask(peer);
      else this.#turn.request(receiver, () => receiver.ask());
    }
  }

  #exchange(peer: PeerId): void {
    if (this.#exchanges.has(peer)) return;
    const receiver = this.#createReceiver(peer, () => this.#exchanges.delete(peer));
    this.#exchanges.set(peer, receiver);
    closeWhenSilent(receiver, this.#parts.runtime);
    openReceiver(receiver, this.#parts.mesh, () => this.#turn.request(receiver, () => receiver.ask()));
  }
}

function pickRandom<T>(items: readonly T[], random: number): T | undefined {
  return items[Math.floor(random * items.length)];
}
