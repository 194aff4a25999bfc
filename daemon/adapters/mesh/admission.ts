import type { ConnectionGater, PeerId as Libp2pPeerId } from '@libp2p/interface';
import type { Multiaddr } from '@multiformats/multiaddr';
import { BoundedMap } from '#lib/bounded-map.ts';
import { MeshError } from '#protocols/errors.ts';
import { type PeerId, PeerIdSchema, parsePeerId } from '#protocols/ids.ts';
import type { Meter, Runtime } from '#roles/ports/runtime.ts';
import type { Discovery } from './discovery/discovery.ts';
import type { Networks } from './networks.ts';

/** Each rejected peer or address is logged at most once per interval, so that retries do not fill the disk. */
const LOG_THROTTLE_MS = 60_000;
const MAX_LOG_THROTTLE_ENTRIES = 1_000;
/** Maximum number of remembered nodes of other orgs: more than anyone lists by mistake. */
const MAX_FOREIGN_PEERS = 256;
/** A node of another org may connect again after this time: its operators may have corrected its org. */
const FOREIGN_INBOUND_BLOCK_MS = 60_000;
/**
 * A node without a valid credential may connect again, and is dialled again, after this time: it may have one by then.
 */
const UNVERIFIED_BLOCK_MS = 10_000;
/** A running node whose credential is refused tries again much more often than this. */
const UNVERIFIED_TTL_MS = 60_000;
/** A running node dials a listed peer much more often than this. */
const UNLISTED_TTL_MS = 60_000;
/** A node of another org is not dialled for this time. */
const FOREIGN_DIAL_BLOCK_MS = 10 * 60_000;

export interface AdmissionOptions {
  readonly self: PeerId;
  /** Only peers that know the mesh secret can finish a handshake, so none has to be listed. */
  readonly hasSecret: () => boolean;
}

/** A peer that named another org (T0). */
export interface ForeignPeer {
  readonly peer: PeerId;
  readonly org: string;
  /** When the peer last named that org, in monotonic milliseconds. */
  readonly at: number;
}

export interface AdmissionParts {
  readonly discovery: Discovery;
  /** Where peers may connect from, and where they are dialled. */
  readonly inbound: Networks;
  readonly outbound: Networks;
  readonly runtime: Runtime;
  readonly meter: Meter;
}

/**
 * Decides which peers may connect: listed peers (T0) and peers that know the secret, from the configured networks,
 * unless they are banned or belong to another org.
 */
export class Admission {
  readonly #options: AdmissionOptions;
  readonly #parts: AdmissionParts;
  readonly #bannedUntil = new Map<PeerId, number>();
  readonly #foreign = new BoundedMap<PeerId, ForeignPeer>(MAX_FOREIGN_PEERS);
  readonly #unverified = new BoundedMap<PeerId, { readonly at: number; readonly problem: string }>(MAX_FOREIGN_PEERS);
  readonly #unlistedAt = new BoundedMap<PeerId, number>(MAX_FOREIGN_PEERS);
  readonly #lastLogged = new BoundedMap<string, number>(MAX_LOG_THROTTLE_ENTRIES);
  #listed: ReadonlySet<string> = new Set();

  constructor(options: AdmissionOptions, parts: AdmissionParts) {
    this.#options = options;
    this.#parts = parts;
    this.#refreshListed();
    parts.discovery.onChange(() => this.#refreshListed());
  }

  /**
   * Every check is synchronous: after an asynchronous one js-libp2p continues with connections that have closed
   * meanwhile.
   * Outbound names (`/dns4/…`) pass, because the operator wrote them and Noise proves which peer answers.
   */
  get gater(): ConnectionGater {
    return {
      denyDialPeer: (peer) => !this.#admits(peer, 'dialled', FOREIGN_DIAL_BLOCK_MS),
      denyDialMultiaddr: (address) => !this.#isInNetworks(address, this.#parts.outbound),
      denyInboundConnection: ({ remoteAddr }) => !this.#isInNetworks(remoteAddr, this.#parts.inbound),
      denyInboundEncryptedConnection: (peer, { remoteAddr }) => !this.#admits(peer, remoteAddr.toString()),
      denyOutboundEncryptedConnection: (peer, { remoteAddr }) => !this.#admits(peer, remoteAddr.toString()),
    };
  }

  isMember(peer: string): boolean {
    return this.mayBelong(peer) && !this.#foreign.has(parsePeerId(peer));
  }

  /** True for members, and for listed peers and those with the secret that named another org. */
  mayBelong(peer: string): boolean {
    return this.#listed.has(peer) || (this.#options.hasSecret() && peer !== this.#options.self);
  }

  /** Peers that named another org, although this node lists them or they know the secret. */
  foreign(): readonly ForeignPeer[] {
    return [...this.#foreign.values()].filter(({ peer }) => this.mayBelong(peer));
  }

  /** Peers that were refused recently, because they are not listed. Anyone can be among them. */
  unlisted(): readonly PeerId[] {
    const since = this.#parts.runtime.monotonic() - UNLISTED_TTL_MS;
    return [...this.#unlistedAt].flatMap(([peer, at]) => (at > since && !this.mayBelong(peer) ? [peer] : []));
  }

  /** Refuses a peer because it named another org. Logged once, and again if the org changes. */
  refuseForeign(peer: PeerId, org: string): void {
    const previous = this.#foreign.get(peer);
    this.#foreign.set(peer, { peer, org, at: this.#parts.runtime.monotonic() });
    if (previous?.org === org) return;
    this.#parts.meter.count('mindmesh_mesh_refused_total', { reason: 'org' });
    const { message, fix } = new MeshError('peer-foreign', { peer, org });
    this.#parts.runtime.log.warn(
      { peer, reason: 'org', org, problem: message, fix },
      'peer refused; it cannot join the mesh through this node',
    );
  }

  /** Refuses a peer whose credential is missing or not valid. Each problem is logged once. */
  refuseUnproven(peer: PeerId, problem: string): void {
    const previous = this.#unverified.get(peer);
    this.#unverified.set(peer, { at: this.#parts.runtime.monotonic(), problem });
    this.#parts.meter.count('mindmesh_mesh_refused_total', { reason: 'credential' });
    if (previous?.problem === problem) return;
    const { message, fix } = new MeshError('credential-refused', { peer, problem });
    this.#parts.runtime.log.warn(
      { peer, reason: 'credential', problem: message, fix },
      'peer refused; it cannot join the mesh through this node',
    );
  }

  /** Returns why the credential of a peer was refused; undefined if it was not. */
  findCredentialRefusal(peer: PeerId): { readonly problem: string; readonly isRecent: boolean } | undefined {
    const last = this.#unverified.get(peer);
    return last && { problem: last.problem, isRecent: this.#parts.runtime.monotonic() - last.at < UNVERIFIED_TTL_MS };
  }

  admitProven(peer: PeerId): void {
    this.#unverified.delete(peer);
  }

  /** Unblocks a peer that now names this node's org. */
  admitAgain(peer: PeerId): void {
    this.#foreign.delete(peer);
  }

  ban(peer: PeerId, ms: number): void {
    this.#bannedUntil.set(peer, this.#parts.runtime.monotonic() + ms);
  }

  /** Milliseconds until the ban ends; 0 without one. */
  banRemainingMs(peer: PeerId): number {
    return Math.max(0, (this.#bannedUntil.get(peer) ?? 0) - this.#parts.runtime.monotonic());
  }

  /** Milliseconds for which the peer must not be dialled: it is banned, or belongs to another org. */
  dialBlockRemainingMs(peer: PeerId): number {
    return Math.max(
      this.banRemainingMs(peer),
      this.#foreignRemainingMs(peer, FOREIGN_DIAL_BLOCK_MS),
      this.#unverifiedRemainingMs(peer),
    );
  }

  #unverifiedRemainingMs(peer: PeerId): number {
    const at = this.#unverified.get(peer)?.at;
    return at === undefined ? 0 : Math.max(0, at + UNVERIFIED_BLOCK_MS - this.#parts.runtime.monotonic());
  }

  #foreignRemainingMs(peer: PeerId, ms: number): number {
    const at = this.#foreign.get(peer)?.at;
    return at === undefined ? 0 : Math.max(0, at + ms - this.#parts.runtime.monotonic());
  }

  #refreshListed(): void {
    this.#listed = new Set(this.#parts.discovery.peers().map(({ peer }) => peer));
  }

  #admits(id: Libp2pPeerId, address: string, foreignMs = FOREIGN_INBOUND_BLOCK_MS): boolean {
    const peer = id.toString();
    // A name may resolve to this node.
    if (peer === this.#options.self) return false;
    if (!this.mayBelong(peer)) {
      // A caller may have a key of another type than nodes have.
      const { data: node } = PeerIdSchema.safeParse(peer);
      if (node !== undefined) this.#unlistedAt.set(node, this.#parts.runtime.monotonic());
      return this.#refuse(peer, 'unlisted', { address });
    }
    if (this.banRemainingMs(parsePeerId(peer)) > 0) return this.#refuse(peer, 'banned', { address });
    if (this.#unverifiedRemainingMs(parsePeerId(peer)) > 0) return false;
    if (this.#foreignRemainingMs(parsePeerId(peer), foreignMs) > 0) {
      // Its refusal was logged when it named its org.
      this.#parts.meter.count('mindmesh_mesh_refused_total', { reason: 'org' });
      return false;
    }
    return true;
  }

  #isInNetworks(address: Multiaddr, networks: Networks): boolean {
    const host = address.getComponents().find(({ name }) => name === 'ip4' || name === 'ip6')?.value;
    if (host === undefined || networks.contain(host)) return true;
    return this.#refuse(host, 'outside', { address: address.toString() });
  }

  #refuse(remote: string, reason: 'unlisted' | 'banned' | 'outside', facts: object): false {
    this.#parts.meter.count('mindmesh_mesh_refused_total', { reason });
    const now = this.#parts.runtime.monotonic();
    if (now - (this.#lastLogged.get(remote) ?? Number.NEGATIVE_INFINITY) < LOG_THROTTLE_MS) return false;
    this.#lastLogged.set(remote, now);
    const { fix } = new MeshError('peer-refused', { peer: remote });
    this.#parts.runtime.log.warn(
      { peer: remote, reason, ...facts, fix: reason === 'unlisted' ? fix : undefined },
      'peer refused; it cannot join the mesh through this node',
    );
    return false;
  }
}
