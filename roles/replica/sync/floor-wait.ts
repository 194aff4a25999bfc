// A node that was offline may ask for records that a peer has dropped. The peer then sends its floor, the position at
// which its copy of the log starts. Jumping there loses the records in between, so one peer with a wrong clock or bad
// intent must not cause a jump while others still have them (L5).
// 1. The first such floor opens a gap. That peer stops sending the log, and the other links and the writer are asked.
// 2. If the records arrive, the gap closes without a jump.
// 3. If only one peer has sent a floor, and others are unreachable or contradict it, wait five minutes. Unless that
//    peer is the writer, also wait until the records are old enough to have expired.
// 4. Otherwise wait until every link has responded, among them the writer or a second peer with a floor; at most 45 s.
// 5. Jump to the lowest floor, which loses the least, and ask the peers that sent floors for the rest of the log.

import { errorMessage } from '#protocols/errors.ts';
import { type LogId, logKey, type PeerId } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Floors } from '../log/floors.ts';
import type { Replica } from '../replica.ts';
import type { Floor } from '../tables/floor-credentials.ts';
import { MAX_LINKS } from './choose-links.ts';

/** A link on which this node reads. */
interface ReceiverLink {
  readonly peer: PeerId;
  readonly isLive: boolean;
  readonly isAsking: boolean;
  ask(): void;
}

export interface FloorWaitParts {
  readonly replica: Pick<Replica, 'expectedLengthOf'> & { readonly floors: Pick<Floors, 'jump' | 'keptForMs'> };
  readonly runtime: Pick<Runtime, 'after' | 'monotonic' | 'log'>;
  /** Returns the links on which this node reads. */
  readers(): readonly ReceiverLink[];
  /** Returns the other members that this node has seen. */
  members(): readonly PeerId[];
  /** Returns the other nodes that this one saw before its start and that may still be alive. */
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
  readonly floors: Map<PeerId, Floor>;
  /** Links that have sent everything that they have, or reported where their copy begins. */
  readonly answered: Set<ReceiverLink>;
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
  /** Peers that have responded since, or responded earlier without announcing a floor. */
  readonly asked: Set<PeerId>;
  /** Monotonic milliseconds. */
  readonly at: number;
}

/** A node that has just started is still connecting with others. */
const CONNECT_GRACE_MS = 3_000;
/** Timeout for the responses of links. Broken connections are closed after 30 s at most. */
export const ANSWER_TIMEOUT_MS = 45_000;
/** How long this node waits for an unreachable member that may have old records. */
export const UNREACHABLE_TIMEOUT_MS = 5 * 60_000;
const POLL_MS = 1_000;
/** Many logs continue at about the same time, and one request covers them all. */
const RESUME_DEBOUNCE_MS = 20;

/** Continues a log after a floor only when no link offers the records before it. */
export class FloorWait {
  readonly #parts: FloorWaitParts;
  readonly #gaps = new Map<string, Gap>();
  readonly #resumed = new Set<PeerId>();
  #skips: readonly Skip[] = [];
  /** Floors of logs that this node has up to there, by log and peer. */
  readonly #announced = new Map<string, Map<PeerId, Floor>>();
  /** Peers whose floors are unconfirmed only because other peers may still connect. */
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
    const since = this.#parts.runtime.monotonic() - UNREACHABLE_TIMEOUT_MS - POLL_MS;
    return this.#gaps.values().some((gap) => gap.since >= since);
  }

  /** True while the records of a log are requested from other peers. */
  holds(log: LogId): boolean {
    return this.#gaps.has(logKey(log));
  }

  /** Returns the logs that the peer must not send for now, because its copy begins after ours ends. */
  listHeldLogs(peer: PeerId): readonly LogId[] {
    return [...this.#gaps.values()].filter(({ floors }) => floors.has(peer)).map(({ log }) => log);
  }

  /**
   * Returns the logs that this node continued after a floor since the peer was last asked, with the lengths before
   * that. A sender sends all its floors only to a receiver that is below one of them, and these show which open events
   * have ended (L10).
   */
  listSkippedLogs(peer: PeerId): readonly Pick<Skip, 'log' | 'length'>[] {
    return this.#recentSkips().filter(({ asked }) => !asked.has(peer));
  }

  /** Records where the copy of a peer begins. The log continues there if no other link has the records. */
  onFloorOffered(floor: Floor, from: ReceiverLink): void {
    const gap = this.#gaps.get(logKey(floor.head)) ?? this.#open(floor.head, from);
    gap.floors.set(from.peer, floor);
    gap.answered.add(from);
    this.#schedulePoll();
  }

  /**
   * Returns the floor below which old open events have ended, given one that a peer announces; undefined if only that
   * peer announces it and there are others. Such events ended while this node was offline, so others announce the same.
   */
  confirmFloor(floor: SignedHead, from: PeerId): SignedHead | undefined {
    if (this.#parts.members().every((peer) => peer === from)) {
      if (!this.#isAnyoneAwaited(from)) return floor;
      this.#doubted.add(from);
    }
    const announced = this.#announced.get(logKey(floor)) ?? new Map<PeerId, Floor>();
    this.#announced.set(logKey(floor), announced.set(from, { head: floor }));
    return sortFloors({ floors: announced }).at(-2)?.[1].head;
  }

  /** Call when a link has sent everything that it has. */
  onCaughtUp(receiver: ReceiverLink): void {
    for (const { answered } of this.#gaps.values()) answered.add(receiver);
    // A doubted peer repeats its floors, until others connect or are no longer awaited.
    if (this.#doubted.delete(receiver.peer) || this.#resumed.has(receiver.peer)) return;
    for (const { asked } of this.#skips) asked.add(receiver.peer);
  }

  /** Call when these logs have grown. */
  onGrowth(logs: readonly LogId[]): void {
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

  #open({ origin, epoch }: SignedHead, from: ReceiverLink): Gap {
    const log = { origin, epoch };
    const { replica, runtime } = this.#parts;
    const tracking = { floors: new Map(), answered: new Set<ReceiverLink>() };
    const since = runtime.monotonic();
    const gap: Gap = { log, length: replica.expectedLengthOf(log), ...tracking, since, youngUntil: since };
    this.#gaps.set(logKey(log), gap);
    replica.floors.keptForMs(log).then(
      (ms) => Object.assign(gap, { youngUntil: since + ms }),
      (error) =>
        runtime.log.warn({ log: logKey(log), problem: errorMessage(error) }, 'cannot continue a log; will retry'),
    );
    // Links that have not been asked yet are asked when it is their turn to catch up.
    const others = this.#parts.readers().filter((receiver) => receiver !== from);
    for (const receiver of others) if (receiver.isLive || receiver.isAsking) receiver.ask();
    if (!others.some(({ peer }) => peer === origin)) this.#parts.resume([origin]);
    return gap;
  }

  #schedulePoll(): void {
    if (this.#gaps.size === 0) return;
    this.#cancelCheck ??= this.#parts.runtime.after(POLL_MS, () => {
      this.#cancelCheck = undefined;
      for (const gap of [...this.#gaps.values()]) if (this.#isUnrecoverable(gap)) void this.#skip(gap);
      this.#schedulePoll();
    });
  }

  /** True if no peer has the records, as far as this node can find out. */
  #isUnrecoverable(gap: Gap): boolean {
    const now = this.#parts.runtime.monotonic();
    const waitedMs = now - gap.since;
    if (waitedMs < CONNECT_GRACE_MS) return false;
    if (gap.floors.size === 1 && (this.#isAnyoneUnasked(gap) || this.#isContradicted(gap))) {
      // A writer may keep its own log for a shorter time, and its new records must not wait.
      const isTooEarly = now < gap.youngUntil && !gap.floors.has(gap.log.origin);
      return waitedMs >= UNREACHABLE_TIMEOUT_MS && !isTooEarly;
    }
    if (waitedMs >= ANSWER_TIMEOUT_MS) return true;
    // The writer may only be slow to connect: a starting node without records cannot tell.
    const isConfirmed = gap.floors.size > 1 || gap.answered.values().some(({ peer }) => peer === gap.log.origin);
    return isConfirmed && this.#parts.readers().every((receiver) => gap.answered.has(receiver));
  }

  /**
   * True if the log's writer or anyone else who may have the records is merely unreachable. As many peers as a node has
   * links are enough, because each of them has all logs.
   */
  #isAnyoneUnasked(gap: Gap): boolean {
    const { members, remembered } = this.#parts;
    const { origin } = gap.log;
    const asked = listAnsweredPeers(gap);
    const isOriginUnreachable = [...members(), ...remembered()].includes(origin) && !asked.has(origin);
    return isOriginUnreachable || (asked.size < MAX_LINKS && members().some((peer) => !asked.has(peer)));
  }

  /**
   * True if this node would drop records although other peers announce no floor: a lost disk may have left only a head
   * behind, and they still need what is before it.
   */
  #isContradicted(gap: Gap): boolean {
    return this.#parts.replica.expectedLengthOf(gap.log) > 0 && listAnsweredPeers(gap).size > 1;
  }

  /** Within that time each peer's floor is either confirmed or not. */
  #recentSkips(): readonly Skip[] {
    const since = this.#parts.runtime.monotonic() - 2 * UNREACHABLE_TIMEOUT_MS;
    return this.#skips.filter(({ at }) => at > since);
  }

  /** True while a node known from before the start, other than this peer, may still connect. */
  #isAnyoneAwaited(from: PeerId): boolean {
    const { runtime, remembered } = this.#parts;
    return runtime.monotonic() - this.#startedAt < UNREACHABLE_TIMEOUT_MS && remembered().some((peer) => peer !== from);
  }

  #isFilled({ log, floors }: Gap): boolean {
    const length = this.#parts.replica.expectedLengthOf(log);
    return [...floors.values()].some(({ head }) => head.length <= length);
  }

  /** Jumps to the lowest floor, which skips the least. Never rejects. */
  async #skip(gap: Gap): Promise<void> {
    if (this.#gaps.get(logKey(gap.log)) !== gap) return;
    const [lowest] = sortFloors(gap);
    const [peer, floor] = lowest ?? [];
    try {
      if (peer !== undefined && floor !== undefined && !this.#isFilled(gap)) {
        await this.#parts.replica.floors.jump(floor, peer);
        const { log, length } = gap;
        const skip = {
          log,
          length,
          asked: listAnsweredPeers(gap).difference(gap.floors),
          at: this.#parts.runtime.monotonic(),
        };
        this.#skips = [...this.#recentSkips(), skip];
        this.#parts.runtime.log.warn(
          { peer, log: logKey(log), floor: floor.head.length },
          'no reachable peer has the missed records any more; continuing with the oldest remaining record',
        );
      }
    } catch (error) {
      this.#parts.runtime.log.warn(
        { log: logKey(gap.log), problem: errorMessage(error) },
        'cannot continue a log; will retry',
      );
    }
    this.#close(gap);
  }

  #close(gap: Gap): void {
    if (!this.#gaps.delete(logKey(gap.log))) return;
    for (const [peer] of sortFloors(gap)) this.#resumed.add(peer);
    this.#cancelResume ??= this.#parts.runtime.after(RESUME_DEBOUNCE_MS, () => {
      this.#cancelResume = undefined;
      const peers = [...this.#resumed];
      this.#resumed.clear();
      this.#parts.resume(peers);
    });
  }
}

function listAnsweredPeers({ answered }: Gap): Set<PeerId> {
  return new Set([...answered].map(({ peer }) => peer));
}

/** Lowest first. Among equal floors, one with its credential comes first. */
function sortFloors({ floors }: Pick<Gap, 'floors'>): readonly (readonly [PeerId, Floor])[] {
  const position = ({ shown }: Floor) => shown?.seq ?? -1;
  return [...floors].sort(([, a], [, b]) => a.head.length - b.head.length || position(b) - position(a));
}
