import { hash } from 'node:crypto';
import type { PeerId } from '#protocols/ids.ts';
import { presenceIntervalMs } from '#protocols/presence.ts';

/**
 * Slightly more than the presence interval. If a connection stalls, forwarding resumes with the second presence, before
 * the three missed intervals after which a node counts as down (W1).
 */
const DIRECT_PRESENCE_TTL_MS = presenceIntervalMs(1) * 1.2;

/**
 * Decides whether a presence needs forwarding. In a small mesh its author sends it to every node itself, and forwarding
 * would make three of four messages duplicates. The author identifies its receivers by a digest; a receiver that has
 * exactly the same neighbours forwards nothing. Where all claim the same digest, presences need no gossip at all.
 */
export class DirectReach {
  readonly #self: PeerId;
  readonly #now: () => number;
  readonly #lastDirect = new Map<string, { readonly at: number; readonly claim: string | undefined }>();
  #last = { members: '', digest: '' };

  /** @param now monotonic milliseconds */
  constructor(self: PeerId, now: () => number) {
    this.#self = self;
    this.#now = now;
  }

  /** Records that a presence came directly from its author. */
  recordDirect(peer: string, claim?: string): void {
    this.#lastDirect.set(peer, { at: this.#now(), claim });
  }

  /** Returns the digest for a presence that goes to these peers. Only peers whose connection is known to work count. */
  claim(receivers: readonly string[]): string {
    const since = this.#now() - DIRECT_PRESENCE_TTL_MS;
    for (const [peer, { at }] of this.#lastDirect) if (at < since) this.#lastDirect.delete(peer);
    return this.#computeDigest(receivers.filter((peer) => this.#lastDirect.has(peer)));
  }

  /** Whether every receiver recently made the same claim, in which case no node needs to forward anything. */
  isShared(claim: string, receivers: readonly string[]): boolean {
    return receivers.every((peer) => this.#lastDirect.get(peer)?.claim === claim);
  }

  /** Whether all neighbours of this node got a presence with this digest from its author. */
  hasReached(claim: string, neighbours: readonly string[]): boolean {
    return claim === this.#computeDigest(neighbours);
  }

  #computeDigest(peers: readonly string[]): string {
    const members = [this.#self, ...peers].sort().join();
    if (members !== this.#last.members) this.#last = { members, digest: hash('sha256', members).slice(0, 12) };
    return this.#last.digest;
  }
}
