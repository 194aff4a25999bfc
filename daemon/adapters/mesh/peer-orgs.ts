import { BoundedMap } from '#lib/bounded-map.ts';
import type { PeerId } from '#protocols/ids.ts';

export interface PeerOrgsOptions {
  /** Org of this node. If undefined, every peer is treated as a member of it. */
  readonly org?: string;
}

export interface PeerOrgsParts {
  /** Whether a peer has proven that it belongs to this org. Default: its claim is trusted. */
  readonly isProven?: (peer: PeerId) => boolean;
}

/** `unknown`: the peer has not named its org yet, or has yet to prove it. */
type OrgStatus = 'own' | 'other' | 'unknown';

/** Far above any real mesh size. */
const MAX_PEERS = 4_096;
const AGENT_PREFIX = 'mindmesh org=';

/**
 * Tracks the org of each peer, which must match this node's (T0). A node names its org when it connects, and in each
 * presence. The nodes of an org trust each other, so this protects against misconfiguration, not against attackers.
 */
export class PeerOrgs {
  readonly #org: string | undefined;
  readonly #isProven: NonNullable<PeerOrgsParts['isProven']>;
  readonly #named = new BoundedMap<PeerId, string>(MAX_PEERS);
  readonly #listeners: ((peer: PeerId, org: string) => void)[] = [];

  constructor({ org }: PeerOrgsOptions, { isProven }: PeerOrgsParts = {}) {
    this.#org = org;
    this.#isProven = isProven ?? (() => true);
  }

  /** Calls the listener each time a peer names its org. */
  onNamed(listener: (peer: PeerId, org: string) => void): void {
    this.#listeners.push(listener);
  }

  /** Records the org that a peer names. */
  record(peer: PeerId, org: string): void {
    if (this.#org === undefined) return;
    this.#named.set(peer, org);
    for (const listener of this.#listeners) listener(peer, org);
  }

  isOwn(org: string): boolean {
    return this.#org === undefined || org === this.#org;
  }

  getStatus(peer: PeerId): OrgStatus {
    if (this.#org === undefined) return 'own';
    const named = this.#named.get(peer);
    if (named !== undefined && !this.isOwn(named)) return 'other';
    return named !== undefined && this.#isProven(peer) ? 'own' : 'unknown';
  }

  /** A peer has proven that it belongs to this org. */
  markProven(peer: PeerId): void {
    if (this.#org !== undefined) for (const listener of this.#listeners) listener(peer, this.#org);
  }
}

/** Returns the `agentVersion` that a node sends in libp2p's identify. */
export function formatAgentVersion(org: string): string {
  return `${AGENT_PREFIX}${encodeURIComponent(org)}`;
}

/** Returns the org in an `agentVersion`. */
export function parseAgentOrg(agent: string | undefined): string | undefined {
  if (agent?.startsWith(AGENT_PREFIX) !== true) return undefined;
  try {
    return decodeURIComponent(agent.slice(AGENT_PREFIX.length));
  } catch {
    // Not our format. The presence names the org.
    return undefined;
  }
}
