import { BoundedMap } from '#lib/bounded-map.ts';
import { createThrottler, type Throttler } from '#lib/throttle.ts';
import { type LogId, logKey, type PeerId } from '#protocols/ids.ts';
import { TOPICS, WIRE_VERSION } from '#protocols/names.ts';
import type { HeadsMessage } from '#protocols/wire/log-sync.ts';
import type { Mesh } from '../../ports/mesh/links.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Replica } from '../replica.ts';

/** At most ten messages a second (L6). */
const MIN_INTERVAL_MS = 100;
/**
 * Budget for the gossip that a node receives from all peers together, counting every copy: 5 kB/s, half of what L6
 * allows.
 */
const BYTES_PER_MS = 5;
/**
 * Copies of each message that arrive: one from every neighbour on the topic, except those to which it is forwarded
 * first.
 */
const COPIES_PER_MESSAGE = 3;
/** Signature, key, ids, protobuf and stream framing. */
const ENVELOPE_BYTES = 250;
/** A peer that gossiped within this time, or within three intervals if those are longer, counts as active. */
const ACTIVE_WINDOW_MS = 10_000;
/** Maximum number of logs in one message: the last ones to grow, including the node's own. */
const MAX_LOGS = 8;
/** The first peer may be missing the records too. */
const MAX_TRIES = 2;
/** How long a push may be in flight before a longer head counts as a gap. */
const GRACE_MS = 300;
/**
 * A head whose records no peer has delivered for this long is considered lost: its writer lost its disk before they
 * were replicated. Until then, nodes that saw the announcement cannot become ready.
 */
const LOST_AFTER_MS = 60_000;
/** Maximum number of announced but missing heads; more than any org has growing logs. */
const MAX_ANNOUNCED = 4_096;

export interface HeadsGossipParts {
  readonly mesh: Pick<Mesh, 'publish' | 'onGossip'>;
  readonly replica: Pick<Replica, 'lengthOf' | 'expectedLengthOf' | 'isQuarantined'>;
  readonly runtime: Runtime;
  /** True if every peer that this node reads from has sent everything it has. */
  isAllAsked(): boolean;
  /** Called when something that `from` announced has not arrived after `tries` earlier requests. */
  onGap(from: PeerId, tries: number): void;
}

interface AnnouncedHead {
  readonly log: LogId;
  readonly length: number;
  readonly from: PeerId;
  /** True if the log's own writer announced the head. Only it knows for sure that the records exist. */
  readonly isSure: boolean;
  /** Monotonic milliseconds. */
  readonly at: number;
  tries: number;
}

/** Announces how long our log is and detects what did not arrive (L6). Only a hint: records travel on links. */
export class HeadsGossip {
  readonly #self: PeerId;
  readonly #parts: HeadsGossipParts;
  readonly #throttle: Throttler;
  /** The logs of the next message: our own, and those of other nodes that grew last. */
  readonly #own = new Map<string, LogId>();
  readonly #others = new BoundedMap<string, LogId>(MAX_LOGS);
  readonly #active = new Map<PeerId, number>();
  readonly #announced = new Map<string, AnnouncedHead>();
  #bytes = ENVELOPE_BYTES;
  #intervalMs = MIN_INTERVAL_MS;
  #cancelCheck: (() => void) | undefined;
  #stopped = false;

  constructor(self: PeerId, parts: HeadsGossipParts) {
    this.#self = self;
    this.#parts = parts;
    this.#throttle = createThrottler(
      parts.runtime,
      () => this.#nextIntervalMs(),
      () => this.#publish(),
    );
    parts.mesh.onGossip(TOPICS.heads, (from, heads) => this.#receive(from, heads));
  }

  /** Announces the lengths of logs of this node. */
  announce(logs: readonly LogId[]): void {
    for (const log of logs) this.#own.set(logKey(log), log);
    if (!this.#stopped) this.#throttle.request();
  }

  /** Growth of other nodes' logs is only piggybacked, so that n nodes do not repeat each record n times. */
  onGrowth(logs: readonly LogId[]): void {
    for (const log of logs) if (log.origin !== this.#self) this.#others.set(logKey(log), log);
  }

  /** Returns the number of logs of which the writer announced more than this node has. */
  countBehind(): number {
    return this.#collectMissing((log) => this.#parts.replica.lengthOf(log)).filter(({ isSure }) => isSure).length;
  }

  stop(): void {
    this.#stopped = true;
    this.#throttle.stop();
    this.#cancelCheck?.();
  }

  #publish(): void {
    const logs = [...this.#others.values(), ...this.#own.values()].slice(-MAX_LOGS);
    this.#others.clear();
    this.#own.clear();
    const { replica } = this.#parts;
    const lengths = logs.map((log): HeadsMessage['logs'][number] => [log.origin, log.epoch, replica.lengthOf(log)]);
    const message: HeadsMessage = { v: WIRE_VERSION, logs: lengths };
    this.#bytes = JSON.stringify(message).length + ENVELOPE_BYTES;
    this.#parts.mesh.publish(TOPICS.heads, message);
  }

  #nextIntervalMs(): number {
    this.#intervalMs = gossipIntervalMs(this.#bytes, this.#countActiveOrigins());
    return this.#intervalMs;
  }

  #countActiveOrigins(): number {
    const since = this.#parts.runtime.monotonic() - Math.max(ACTIVE_WINDOW_MS, 3 * this.#intervalMs);
    for (const [peer, at] of this.#active) if (at < since) this.#active.delete(peer);
    return this.#active.size + 1;
  }

  #receive(from: PeerId, { logs }: HeadsMessage): void {
    if (this.#stopped) return;
    this.#active.set(from, this.#parts.runtime.monotonic());
    for (const [origin, epoch, length] of logs.slice(0, MAX_LOGS)) this.#recordHead({ origin, epoch }, length, from);
    this.#scheduleCheck();
  }

  #scheduleCheck(): void {
    if (this.#cancelCheck || !this.#hasUnasked()) return;
    this.#cancelCheck = this.#parts.runtime.after(GRACE_MS, () => this.#check());
  }

  #recordHead(log: LogId, length: number, from: PeerId): void {
    const isSure = from === log.origin;
    // Tracked separately, so that a false claim of another peer does not hide the writer's own.
    const key = `${logKey(log)}${isSure ? '' : ' by others'}`;
    const known = Math.max(this.#parts.replica.expectedLengthOf(log), this.#announced.get(key)?.length ?? 0);
    if (length <= known || this.#parts.replica.isQuarantined(log)) return;
    if (!this.#announced.has(key) && !this.#hasRoomFor(from)) return;
    this.#announced.set(key, { log, length, from, isSure, at: this.#parts.runtime.monotonic(), tries: 0 });
  }

  /** Per-peer limit, so that one peer cannot crowd out the others. */
  #hasRoomFor(from: PeerId): boolean {
    if (this.#announced.size >= MAX_ANNOUNCED) return false;
    let claims = 0;
    for (const announced of this.#announced.values()) if (announced.from === from) claims += 1;
    return claims < 2 * MAX_LOGS;
  }

  #hasUnasked(): boolean {
    return [...this.#announced.values()].some(({ tries }) => tries < MAX_TRIES);
  }

  #check(): void {
    this.#cancelCheck = undefined;
    const unreached = this.#collectMissing((log) => this.#parts.replica.expectedLengthOf(log));
    const missing = unreached.filter(({ tries }) => tries < MAX_TRIES);
    for (const [from, announced] of Map.groupBy(missing, (each) => each.from)) {
      this.#parts.onGap(from, Math.max(...announced.map(({ tries }) => tries)));
    }
    for (const announced of missing) announced.tries += 1;
    this.#scheduleCheck();
  }

  /** Returns the heads that are still missing, after dropping those that were reached or are lost. */
  #collectMissing(lengthOf: (log: LogId) => number): readonly AnnouncedHead[] {
    for (const [key, announced] of this.#announced) {
      const isReached = lengthOf(announced.log) >= announced.length || this.#parts.replica.isQuarantined(announced.log);
      if (isReached || this.#isLost(announced)) this.#announced.delete(key);
    }
    return [...this.#announced.values()];
  }

  #isLost({ at, tries, isSure }: AnnouncedHead): boolean {
    const { runtime, isAllAsked } = this.#parts;
    return tries >= MAX_TRIES && runtime.monotonic() - at > LOST_AFTER_MS && (!isSure || isAllAsked());
  }
}

/**
 * Returns the time between messages. It grows with the number of active senders, so that each node receives at most 5
 * kB/s.
 */
export function gossipIntervalMs(bytes: number, activeOrigins: number): number {
  return Math.max(MIN_INTERVAL_MS, Math.ceil((bytes * COPIES_PER_MESSAGE * activeOrigins) / BYTES_PER_MS));
}
