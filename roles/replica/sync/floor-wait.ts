import { messageOf } from '../../../protocols/errors.ts';
import { type LogId, logKey, type PeerId } from '../../../protocols/ids.ts';
import type { SignedHead } from '../../../protocols/records/log-chain.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Floors } from '../log/floors.ts';
import type { Replica } from '../replica.ts';
import { MAX_LINKS } from './choose-links.ts';

/** A link on which this node reads. */
interface AskedLink {
  readonly peer: PeerId;
  readonly isLive: boolean;
  readonly isAsking: boolean;
  ask(): void;
}

export interface FloorWaitParts {
  readonly replica: Pick<Replica, 'expectedLengthOf'> & { readonly floors: Pick<Floors, 'jump' | 'keptForMs'> };
  readonly runtime: Pick<Runtime, 'after' | 'monotonic' | 'log'>;
  /** Returns the links on which this node reads. */
  readers(): readonly AskedLink[];
  /** Returns the other members that this node has heard of. */
  members(): readonly PeerId[];
  /** Returns the other nodes that this one heard of before its start and that may still be alive. */
  remembered(): readonly PeerId[];
  /** Asks these peers again, one after the other. */
  resume(peers: readonly PeerId[]): void;
}

/** A log whose next records some peers no longer have. */
interface Gap {
  readonly log: LogId;
  /** Number of records that this node had of it. */
  readonly length: number;
  /** Where the copy of each of these peers begins. */
  readonly floors: Map<PeerId, SignedHead>;
  /** Links that have sent everything that they have, or say where their copy begins. */
  readonly answered: Set<AskedLink>;
  /** Monotonic milliseconds. */
  readonly since: number;
  /** Until then the missing records are too young to be dropped by a peer with the retention of this node. */
  youngUntil: number;
}

/** A log that this node continued after a floor. */
interface Skip {
  readonly log: LogId;
  /** Number of records that this node had of it. */
  readonly length: number;
  /** Peers that have answered since, or did before and named no floor. */
  readonly asked: Set<PeerId>;
  /** Monotonic milliseconds. */
  readonly at: number;
}

/** A node that has just started is still connecting with others. */
const CONNECTED_WITHIN_MS = 3_000;
/** Links that have not answered by then are not waited for. Broken connections are closed after 30 s at most. */
const ANSWERED_WITHIN_MS = 45_000;
/** How long this node waits for a member that may have old records and cannot be asked. */
const REACHED_WITHIN_MS = 5 * 60_000;
const CHECK_MS = 1_000;
/** Many logs continue at about the same time, and one request covers them all. */
const RESUME_MS = 20;

/**
 * Continues a log after a floor only once no link offers the records before it (L5). Otherwise one peer whose clock is
 * ahead, or that lies, could make this node skip records that all others have.
 */
export class FloorWait {
  readonly #parts: FloorWaitParts;
  readonly #gaps = new Map<string, Gap>();
  readonly #resumed = new Set<PeerId>();
  #skips: readonly Skip[] = [];
  /** Floors of logs that this node has up to there, by log and peer. */
  readonly #announced = new Map<string, Map<PeerId, SignedHead>>();
  /** Peers that were not believed only because others may still come. */
  readonly #doubted = new Set<PeerId>();
  readonly #startedAt: number;
  #cancelResume: (() => void) | undefined;
  #cancelCheck: (() => void) | undefined;

  constructor(parts: FloorWaitParts) {
    this.#parts = parts;
    this.#startedAt = parts.runtime.monotonic();
  }

  /** True while missing records may still come soon. A longer wait must not keep the node from becoming ready. */
  get isWaiting(): boolean {
    const since = this.#parts.runtime.monotonic() - REACHED_WITHIN_MS - CHECK_MS;
    return this.#gaps.values().some((gap) => gap.since >= since);
  }

  /** True while the records of a log are requested from other peers. */
  holds(log: LogId): boolean {
    return this.#gaps.has(logKey(log));
  }

  /** Returns the logs that the peer must not send for now, because its copy begins after ours ends. */
  heldFrom(peer: PeerId): readonly LogId[] {
    return [...this.#gaps.values()].filter(({ floors }) => floors.has(peer)).map(({ log }) => log);
  }

  /**
   * Returns the logs that this node continued after a floor since the peer was last asked, with the lengths before that.
   * A writer sends all its floors only to a reader that is below one of them, and these show which open events have
   * ended (L10).
   */
  skippedFor(peer: PeerId): readonly Pick<Skip, 'log' | 'length'>[] {
    return this.#recentSkips().filter(({ asked }) => !asked.has(peer));
  }

  /** Records where the copy of a peer begins. The log continues there if no other link has the records. */
  offered(floor: SignedHead, from: AskedLink): void {
    const gap = this.#gaps.get(logKey(floor)) ?? this.#open(floor, from);
    gap.floors.set(from.peer, floor);
    gap.answered.add(from);
    this.#watch();
  }

  /**
   * Returns the floor below which old open events have ended, given one that a peer announces; undefined if only that
   * peer says so and there are others. Such events ended while this node was away, so others say the same.
   */
  agreed(floor: SignedHead, from: PeerId): SignedHead | undefined {
    if (this.#parts.members().every((peer) => peer === from)) {
      if (!this.#isAnyoneAwaited(from)) return floor;
      this.#doubted.add(from);
    }
    const announced = this.#announced.get(logKey(floor)) ?? new Map<PeerId, SignedHead>();
    this.#announced.set(logKey(floor), announced.set(from, floor));
    return lowestFirst({ floors: announced }).at(-2)?.[1];
  }

  /** Call when a link has sent everything that it has. */
  asked(reader: AskedLink): void {
    for (const { answered } of this.#gaps.values()) answered.add(reader);
    // A peer that is doubted repeats its floors, until others come or are no longer awaited.
    if (this.#doubted.delete(reader.peer) || this.#resumed.has(reader.peer)) return;
    for (const { asked } of this.#skips) asked.add(reader.peer);
  }

  /** Call when these logs have grown. */
  grown(logs: readonly LogId[]): void {
    if (this.#gaps.size === 0) return;
    for (const log of logs) {
      const gap = this.#gaps.get(logKey(log));
      if (gap !== undefined && this.#isFilled(gap)) this.#close(gap);
    }
  }

  stop(): void {
    this.#cancelResume?.();
    this.#cancelCheck?.();
    this.#gaps.clear();
  }

  #open({ origin, epoch }: SignedHead, from: AskedLink): Gap {
    const log = { origin, epoch };
    const { replica, runtime } = this.#parts;
    const found = { floors: new Map(), answered: new Set<AskedLink>() };
    const since = runtime.monotonic();
    const gap: Gap = { log, length: replica.expectedLengthOf(log), ...found, since, youngUntil: since };
    this.#gaps.set(logKey(log), gap);
    replica.floors.keptForMs(log).then(
      (ms) => Object.assign(gap, { youngUntil: since + ms }),
      (error) => runtime.log.warn({ log: logKey(log), problem: messageOf(error) }, 'cannot continue a log'),
    );
    // Links that have not been asked yet are asked when it is their turn to catch up.
    const others = this.#parts.readers().filter((reader) => reader !== from);
    for (const reader of others) if (reader.isLive || reader.isAsking) reader.ask();
    if (!others.some(({ peer }) => peer === origin)) this.#parts.resume([origin]);
    return gap;
  }

  #watch(): void {
    if (this.#gaps.size === 0) return;
    this.#cancelCheck ??= this.#parts.runtime.after(CHECK_MS, () => {
      this.#cancelCheck = undefined;
      for (const gap of [...this.#gaps.values()]) if (this.#isNowhere(gap)) void this.#skip(gap);
      this.#watch();
    });
  }

  /** True if no peer has the records, as far as this node can find out. */
  #isNowhere(gap: Gap): boolean {
    const now = this.#parts.runtime.monotonic();
    const waitedMs = now - gap.since;
    if (waitedMs < CONNECTED_WITHIN_MS) return false;
    if (gap.floors.size === 1 && (this.#isAnyoneUnasked(gap) || this.#isContradicted(gap))) {
      // A writer may keep its own log for a shorter time, and its new records must not wait.
      const isTooEarly = now < gap.youngUntil && !gap.floors.has(gap.log.origin);
      return waitedMs >= REACHED_WITHIN_MS && !isTooEarly;
    }
    if (waitedMs >= ANSWERED_WITHIN_MS) return true;
    // The writer may only be slow to connect: a starting node without records cannot tell.
    const isConfirmed = gap.floors.size > 1 || gap.answered.values().some(({ peer }) => peer === gap.log.origin);
    return isConfirmed && this.#parts.readers().every((reader) => gap.answered.has(reader));
  }

  /**
   * True if the log's writer or anyone else who may have the records is only out of reach. As many peers as a node has
   * links are enough, because each of them has all logs.
   */
  #isAnyoneUnasked(gap: Gap): boolean {
    const { members, remembered } = this.#parts;
    const { origin } = gap.log;
    const asked = askedPeers(gap);
    const isWriterAway = [...members(), ...remembered()].includes(origin) && !asked.has(origin);
    return isWriterAway || (asked.size < MAX_LINKS && members().some((peer) => !asked.has(peer)));
  }

  /**
   * True if this node would drop records although other peers name no floor: a lost disk may have left only a head
   * behind, and they still need what is before it.
   */
  #isContradicted(gap: Gap): boolean {
    return this.#parts.replica.expectedLengthOf(gap.log) > 0 && askedPeers(gap).size > 1;
  }

  /** By the end of that time each peer is believed or not. */
  #recentSkips(): readonly Skip[] {
    const since = this.#parts.runtime.monotonic() - 2 * REACHED_WITHIN_MS;
    return this.#skips.filter(({ at }) => at > since);
  }

  /** True while a node other than this peer may still come that was there before the start. */
  #isAnyoneAwaited(from: PeerId): boolean {
    const { runtime, remembered } = this.#parts;
    return runtime.monotonic() - this.#startedAt < REACHED_WITHIN_MS && remembered().some((peer) => peer !== from);
  }

  #isFilled({ log, floors }: Gap): boolean {
    const length = this.#parts.replica.expectedLengthOf(log);
    return [...floors.values()].some((floor) => floor.length <= length);
  }

  /** Jumps to the lowest floor, which skips the least. Never rejects. */
  async #skip(gap: Gap): Promise<void> {
    if (this.#gaps.get(logKey(gap.log)) !== gap) return;
    const [lowest] = lowestFirst(gap);
    const [peer, floor] = lowest ?? [];
    try {
      if (peer !== undefined && floor !== undefined && !this.#isFilled(gap)) {
        await this.#parts.replica.floors.jump(floor, peer);
        const { log, length } = gap;
        const skip = {
          log,
          length,
          asked: askedPeers(gap).difference(gap.floors),
          at: this.#parts.runtime.monotonic(),
        };
        this.#skips = [...this.#recentSkips(), skip];
        this.#parts.runtime.log.warn(
          { peer, log: logKey(log), floor: floor.length },
          'missed records are gone, log continues after its floor',
        );
      }
    } catch (error) {
      this.#parts.runtime.log.warn({ log: logKey(gap.log), problem: messageOf(error) }, 'cannot continue a log');
    }
    this.#close(gap);
  }

  #close(gap: Gap): void {
    if (!this.#gaps.delete(logKey(gap.log))) return;
    for (const [peer] of lowestFirst(gap)) this.#resumed.add(peer);
    this.#cancelResume ??= this.#parts.runtime.after(RESUME_MS, () => {
      this.#cancelResume = undefined;
      const peers = [...this.#resumed];
      this.#resumed.clear();
      this.#parts.resume(peers);
    });
  }
}

function askedPeers({ answered }: Gap): Set<PeerId> {
  return new Set([...answered].map(({ peer }) => peer));
}

function lowestFirst({ floors }: Pick<Gap, 'floors'>): readonly (readonly [PeerId, SignedHead])[] {
  return [...floors].sort(([, a], [, b]) => a.length - b.length);
}
