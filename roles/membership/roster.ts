import type { PeerId } from '#protocols/ids.ts';
import { TOPICS } from '#protocols/names.ts';
import { isNewer, type Presence, presenceIntervalMs } from '#protocols/presence.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { Mesh } from '../ports/mesh/links.ts';
import type { Member, Roster } from '../ports/mesh/roster.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Journal } from '../ports/store/journal.ts';
import { DuplicateDetector } from './duplicate-detector.ts';
import { type CredentialLogs, provePresence } from './proven-presence.ts';

export interface RosterOptions {
  readonly self: PeerId;
}

export interface RosterParts {
  readonly mesh: Pick<Mesh, 'connected' | 'onPeer' | 'onGossip' | 'onFrame' | 'onDialFailure'>;
  readonly runtime: Runtime;
  /** Default: no node is revoked. */
  readonly isRevoked?: (peer: PeerId) => boolean;
  /** Default: no credentials are required. */
  readonly replica?: CredentialLogs & Pick<Journal, 'onCommit'>;
  /** Whether a connection has shown what no log does: the node, which may be this one, has no valid credential. */
  readonly isRejected?: (peer: PeerId) => boolean;
}

/** A peer that has been unreachable for a day no longer blocks retention (L10). */
const FORGET_AFTER_MS = DAY_MS;
/** A node is live if it was heard of within this many presence intervals (W1). */
const MISSED_INTERVALS = 3;
const QUIET_INTERVALS = 2;

/** Far above any real mesh size. Beyond it, the least recently heard node is evicted. */
const MAX_MEMBERS = 4_096;

interface MemberEntry {
  readonly presence: Presence;
  /** The part of it that the node's credential proves; undefined without a credential. */
  proven: Presence | undefined;
  /** The presence without its heartbeat fields, to detect changes. */
  readonly fingerprint: string;
  /** Monotonic time of that presence. */
  readonly heardAt: number;
  readonly driftMs: number;
  /** Monotonic time of that presence, or of any later frame that only the node itself can have sent. */
  aliveAt: number;
  /** Set if the connection broke after that presence. A node behind NAT is never dialled successfully. */
  loss?: { problem?: string };
}

/**
 * Tracks the members of the mesh from their gossiped presences. A node is live while newer presences or frames on a
 * link with it arrive (W1). Kept in memory only, because the state is stale after a restart.
 */
export class MeshRoster implements Roster {
  readonly #options: RosterOptions;
  readonly #parts: RosterParts;
  readonly twins: DuplicateDetector;
  readonly #entries = new Map<PeerId, MemberEntry>();
  readonly #revokedAliveAt = new Map<PeerId, number>();
  readonly #listeners: (() => void)[] = [];
  #live = new Set<PeerId>();
  #cancelExpiry: (() => void) | undefined;
  #expiryAt = Number.POSITIVE_INFINITY;
  #stopped = false;

  /** Subscribes at once, so create it before the mesh starts. */
  constructor(options: RosterOptions, parts: RosterParts) {
    this.#options = options;
    this.#parts = parts;
    this.twins = new DuplicateDetector(() => parts.runtime.monotonic());
    parts.mesh.onGossip(TOPICS.presence, (from, presence) => {
      if (from !== presence.card.peer || from === options.self || parts.isRevoked?.(from)) return;
      this.twins.observe(presence);
      this.#apply(presence);
    });
    parts.mesh.onPeer((peer, isConnected) => {
      const entry = this.#entries.get(peer);
      if (entry !== undefined) entry.loss = isConnected || entry.presence.draining ? undefined : {};
      this.#notify();
    });
    parts.mesh.onDialFailure?.((peer, problem) => {
      const loss = this.#entries.get(peer)?.loss;
      if (loss === undefined || loss.problem !== undefined) return;
      loss.problem = problem;
      this.#notify();
    });
    parts.mesh.onFrame?.((peer) => this.#onFrame(peer));
    parts.replica?.onCommit((entries) => {
      for (const { decoded, position } of entries) {
        if (decoded.ok && decoded.record.type === 'card') this.#proveAgain(position.origin);
      }
    });
  }

  /** Applies this node's own presence, because gossip does not return to its sender. */
  applyOwn(presence: Presence): void {
    this.#apply(presence);
  }

  /** Removes revoked nodes at once, so that their events and tasks are reassigned (T2). */
  dropRevoked(): void {
    const revoked = [...this.#entries].filter(([peer]) => peer !== this.#options.self && this.#parts.isRevoked?.(peer));
    for (const [peer, { aliveAt }] of revoked) {
      this.#revokedAliveAt.set(peer, aliveAt);
      this.#drop(peer);
    }
    if (revoked.length > 0) this.#notify();
  }

  /** Returns the milliseconds since a node that `dropRevoked` removed was last heard. */
  revokedHeardAgoMs(peer: PeerId): number | undefined {
    const aliveAt = this.#revokedAliveAt.get(peer);
    return aliveAt === undefined ? undefined : Math.round(this.#parts.runtime.monotonic() - aliveAt);
  }

  members(): readonly Member[] {
    return this.#list(({ proven }) => proven);
  }

  /** Returns all nodes as they describe themselves, with or without a credential. Never assign work by this list. */
  announced(): readonly Member[] {
    return this.#list(({ presence }) => presence);
  }

  /** Returns the nodes that `members` omits. */
  unproven(): readonly Member[] {
    return this.#list(({ presence, proven }) => (proven === undefined ? presence : undefined));
  }

  #list(select: (entry: MemberEntry) => Presence | undefined): Member[] {
    const now = this.#parts.runtime.monotonic();
    const connected = new Set(this.#parts.mesh.connected());
    const members: Member[] = [];
    for (const [peer, entry] of this.#entries) {
      const presence = select(entry);
      if (presence === undefined) continue;
      const { heardAt, driftMs, aliveAt } = entry;
      const live = this.#isLive(peer, aliveAt, now);
      const quiet = live && !this.#isLive(peer, aliveAt, now, QUIET_INTERVALS);
      const member = { peer, presence, heardAt, driftMs, live, quiet, connected: connected.has(peer) };
      members.push(live && entry.loss?.problem ? { ...member, dialProblem: entry.loss.problem } : member);
    }
    return members;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelExpiry?.();
  }

  /** Ignores older and equal presences, so that a replayed one keeps nobody alive. */
  #apply(presence: Presence): void {
    const { peer } = presence.card;
    const previous = this.#entries.get(peer);
    if (previous !== undefined && !isNewer(presence, previous.presence) && !this.#outlives(presence, previous)) return;
    const { runtime } = this.#parts;
    const heardAt = runtime.monotonic();
    const fingerprint =
      previous !== undefined && isRepeat(presence, previous.presence)
        ? previous.fingerprint
        : fingerprintPresence(presence);
    const proven = this.#prove(presence);
    this.#entries.set(peer, {
      presence,
      proven,
      fingerprint,
      heardAt,
      driftMs: presence.clock - runtime.wall(),
      aliveAt: heardAt,
    });
    if (this.#entries.size > MAX_MEMBERS) this.#dropSilent();
    const hasChanged =
      previous?.fingerprint !== fingerprint ||
      previous.loss?.problem !== undefined ||
      !this.#live.has(peer) ||
      !hasSameRights(previous.proven, proven);
    this.#markAlive(peer, heardAt);
    if (hasChanged) this.#notify();
  }

  #prove(presence: Presence): Presence | undefined {
    const { replica, isRejected } = this.#parts;
    if (isRejected?.(presence.card.peer)) return undefined;
    return replica === undefined ? presence : provePresence(presence, replica);
  }

  /** A card in a log may carry a new credential, which must not wait for the node's next presence. */
  #proveAgain(peer: PeerId): void {
    const entry = this.#entries.get(peer);
    if (entry === undefined || this.#stopped) return;
    const previous = entry.proven;
    entry.proven = this.#prove(entry.presence);
    if (!hasSameRights(previous, entry.proven)) this.#notify();
  }

  /** Whether a process still runs although one with the same key and a later epoch has ended. */
  #outlives({ health, clock }: Presence, { presence: last }: MemberEntry): boolean {
    const isTwin = health !== undefined && last.health !== undefined && health.boot !== last.health.boot;
    return isTwin && clock > last.clock + this.#livenessTimeoutMs();
  }

  /** Evicts the least recently heard node. */
  #dropSilent(): void {
    const others = [...this.#entries].filter(([peer]) => peer !== this.#options.self);
    const [silent] = others.reduce((a, b) => (b[1].aliveAt < a[1].aliveAt ? b : a));
    this.#drop(silent);
  }

  #drop(peer: PeerId): void {
    this.#entries.delete(peer);
    this.#live.delete(peer);
  }

  /**
   * Hundreds of nodes announce themselves every few seconds. The next expiry check stays as scheduled, unless it is
   * later than this node could time out.
   */
  #markAlive(peer: PeerId, at: number): void {
    this.#live.add(peer);
    if (peer !== this.#options.self && at + this.#livenessTimeoutMs() < this.#expiryAt) this.#scheduleExpiry();
  }

  /** Called thousands of times a second, so it does little for a node that is live anyway. */
  #onFrame(peer: PeerId): void {
    const entry = this.#entries.get(peer);
    if (entry === undefined || this.#stopped) return;
    entry.aliveAt = this.#parts.runtime.monotonic();
    if (this.#live.has(peer)) return;
    this.#markAlive(peer, entry.aliveAt);
    this.#notify();
  }

  /** Schedules the next check: when the next live member would time out, or an unreachable one expires. */
  #scheduleExpiry(): void {
    this.#cancelExpiry?.();
    this.#expiryAt = Number.POSITIVE_INFINITY;
    if (this.#stopped) return;
    const now = this.#parts.runtime.monotonic();
    const expiries = [...this.#entries]
      .filter(([peer]) => peer !== this.#options.self)
      .map(
        ([peer, { aliveAt }]) =>
          aliveAt + (this.#isLive(peer, aliveAt, now) ? this.#livenessTimeoutMs() : FORGET_AFTER_MS),
      );
    this.#live = this.#findLivePeers(now);
    if (expiries.length === 0) return;
    this.#expiryAt = Math.max(now + 1, Math.min(...expiries));
    this.#cancelExpiry = this.#parts.runtime.after(this.#expiryAt - now, () => this.#expire());
  }

  #expire(): void {
    const now = this.#parts.runtime.monotonic();
    const previous = this.#live;
    const known = this.#entries.size;
    for (const [peer, { aliveAt }] of this.#entries) {
      if (peer !== this.#options.self && now - aliveAt >= FORGET_AFTER_MS) this.#entries.delete(peer);
    }
    this.#scheduleExpiry();
    if (this.#entries.size !== known || this.#live.size !== previous.size) this.#notify();
  }

  #findLivePeers(now: number): Set<PeerId> {
    return new Set(
      [...this.#entries].filter(([peer, { aliveAt }]) => this.#isLive(peer, aliveAt, now)).map(([peer]) => peer),
    );
  }

  #isLive(peer: PeerId, aliveAt: number, now: number, intervals?: number): boolean {
    return peer === this.#options.self || now - aliveAt < this.#livenessTimeoutMs(intervals);
  }

  #livenessTimeoutMs(intervals = MISSED_INTERVALS): number {
    return intervals * presenceIntervalMs(this.#entries.size);
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }
}

/** A presence that was not decoded again shares its objects with the last one. */
function isRepeat(a: Presence, b: Presence): boolean {
  return (
    a.card === b.card && a.load === b.load && a.epoch === b.epoch && a.ready === b.ready && a.draining === b.draining
  );
}

function hasSameRights(a: Presence | undefined, b: Presence | undefined): boolean {
  const describe = (presence?: Presence) => JSON.stringify([presence?.card.roles, presence?.card.generals]);
  return a?.card === b?.card || describe(a) === describe(b);
}

function fingerprintPresence({ card, epoch, ready, draining, load }: Presence): string {
  return JSON.stringify([card, epoch, ready, draining, load]);
}
