import { BoundedMap } from '#lib/bounded-map.ts';
import { createThrottler, type Throttler } from '#lib/throttle.ts';
import type { PeerId } from '#protocols/ids.ts';
import { TOPICS, WIRE_VERSION } from '#protocols/names.ts';
import {
  type GeneralLoad,
  type Health,
  type NodeCard,
  type Presence,
  presenceIntervalMs,
} from '#protocols/presence.ts';
import { MINUTE_MS, timestamp } from '#protocols/time.ts';
import type { Mesh } from '../ports/mesh/links.ts';
import type { Roster } from '../ports/mesh/roster.ts';
import type { Runtime } from '../ports/runtime.ts';

export interface AnnouncerOptions {
  readonly self: NodeCard;
}

export interface AnnouncerParts {
  readonly mesh: Pick<Mesh, 'publish' | 'onPeer'>;
  readonly roster: Pick<Roster, 'members'> & { applyOwn(presence: Presence): void };
  readonly runtime: Runtime;
  /**
   * Returns the log's epoch, which sorts the presences of this boot after earlier ones regardless of the clock. It
   * changes if the log is reissued. Default: a new ULID.
   */
  readonly epoch?: () => Presence['epoch'];
  /** Addresses at which this node can be reached. Default: none are announced. */
  readonly whereabouts?: () => Pick<Presence, 'addresses' | 'seeks'>;
  readonly health?: () => Health | undefined;
  /** Returns the digest of this node's revocations. */
  readonly revoked?: () => string | undefined;
  /** Returns the orgs that this node is connected with; undefined without a border. */
  readonly partners?: () => string[] | undefined;
  readonly definitions?: () => Presence['definitions'];
  /** Called for each presence. Once `ready` was true, it stays announced until the node shuts down. */
  readonly status: () => { readonly ready: boolean; readonly load: readonly GeneralLoad[] };
}

/** Minimum gap between two presences: changes come in bursts, and each presence reaches every node. */
const MIN_GAP_MS = 250;
/**
 * In a large mesh the minimum gap is the presence interval divided by this, so that changes cannot outweigh the regular
 * presences.
 */
const GAP_DIVISOR = 20;
/**
 * A new connection receives gossip only after both sides have subscribed, some round trips later; anything published
 * before is lost. So the presence is repeated a few times within the first second.
 */
const NEWCOMER_DELAYS_MS = [100, 400, 900];
/**
 * In a larger mesh, peers that connect in close succession wait for the regular presence. Each repeat reaches every
 * node, so repeats for every connection would grow with the cube of the nodes that start together.
 */
const MAX_SMALL_MESH_NODES = 7;
/** Peers that reconnect within this time form bursts of their own, so that one that flaps delays no newcomer. */
const FLAPPING_MS = MINUTE_MS;
const MAX_REMEMBERED_PEERS = 1_000;

/** Limited so that their names fit into a presence. */
const MAX_PARTNERS = 64;

/** Announces this node's card and load (W1). */
export class Announcer {
  readonly #card: NodeCard;
  readonly #parts: AnnouncerParts;
  readonly #pace: Throttler;
  #epoch: Presence['epoch'] | undefined;
  readonly #cancels = new Set<() => void>();
  readonly #connectedAt = new BoundedMap<PeerId, number>(MAX_REMEMBERED_PEERS);
  readonly #burstEndsAt = { newcomer: Number.NEGATIVE_INFINITY, flapping: Number.NEGATIVE_INFINITY };
  #counter = 0;
  #running = false;
  #wasReady = false;
  #draining = false;
  readonly #withdrawals = new Set<string>();
  #cancelNext: (() => void) | undefined;

  constructor(options: AnnouncerOptions, parts: AnnouncerParts) {
    this.#card = options.self;
    this.#parts = parts;
    this.#pace = createThrottler(
      parts.runtime,
      () => this.#gapMs(),
      () => this.#publish(),
    );
    parts.mesh.onPeer((peer, connected) => {
      if (connected) this.#announceToNewPeer(peer);
    });
  }

  start(): void {
    this.#running = true;
    this.#publish();
  }

  /** Call whenever something in the presence has changed, such as load or readiness. Cheap. */
  changed(): void {
    if (this.#running) this.#pace.request();
  }

  /** Announces at once that this node takes no new work from now on. */
  announceShutdown(): void {
    this.#draining = true;
    if (this.#running) this.#publish();
  }

  /** Announces that this node stays up, but accepts no work until `rejoin` is called with the same reason. */
  withdraw(reason: string): void {
    this.#withdrawals.add(reason);
    if (this.#running) this.#publish();
  }

  rejoin(reason: string): void {
    this.#withdrawals.delete(reason);
    this.changed();
  }

  stop(): void {
    if (this.#running && !this.#draining) this.announceShutdown();
    this.#running = false;
    this.#pace.stop();
    this.#cancelNext?.();
    for (const cancel of this.#cancels) cancel();
    this.#cancels.clear();
  }

  #announceToNewPeer(peer: PeerId): void {
    if (!this.#running) return;
    const { roster, runtime } = this.#parts;
    const now = runtime.monotonic();
    const kind =
      now - (this.#connectedAt.get(peer) ?? Number.NEGATIVE_INFINITY) < FLAPPING_MS ? 'flapping' : 'newcomer';
    const isInBurst = now < this.#burstEndsAt[kind];
    this.#burstEndsAt[kind] = now + this.#intervalMs();
    this.#connectedAt.set(peer, now);
    for (const delay of NEWCOMER_DELAYS_MS) {
      const cancel = runtime.after(delay, () => {
        this.#cancels.delete(cancel);
        if (!isInBurst || roster.members().length <= MAX_SMALL_MESH_NODES) this.#pace.request();
      });
      this.#cancels.add(cancel);
    }
  }

  #publish(): void {
    const presence = this.#buildPresence();
    this.#parts.roster.applyOwn(presence);
    this.#parts.mesh.publish(TOPICS.presence, presence);
    this.#cancelNext?.();
    this.#cancelNext = this.#parts.runtime.after(this.#intervalMs(), () => this.#pace.request(), 'poll');
  }

  #buildPresence(): Presence {
    const { ready, load } = this.#parts.status();
    // Ready means "has caught up since its start". Otherwise every record written elsewhere would briefly make the node
    // unready, and subjects would change owners.
    this.#wasReady ||= ready;
    const health = this.#parts.health?.();
    this.#epoch = this.#parts.epoch?.() ?? this.#epoch ?? this.#parts.runtime.ulid();
    const partners = this.#parts.partners?.()?.slice(0, MAX_PARTNERS);
    const revoked = this.#parts.revoked?.();
    const isWithdrawn = this.#withdrawals.size > 0;
    return {
      v: WIRE_VERSION,
      card: this.#card,
      epoch: this.#epoch,
      counter: this.#counter++,
      clock: timestamp(this.#parts.runtime),
      ready: this.#wasReady && !isWithdrawn,
      draining: this.#draining || isWithdrawn,
      load: [...load],
      partners,
      revoked,
      definitions: this.#parts.definitions?.(),
      ...this.#parts.whereabouts?.(),
      health,
    };
  }

  #intervalMs(): number {
    return presenceIntervalMs(this.#parts.roster.members().length);
  }

  #gapMs(): number {
    return Math.max(MIN_GAP_MS, this.#intervalMs() / GAP_DIVISOR);
  }
}
