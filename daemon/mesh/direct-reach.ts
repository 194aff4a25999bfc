import { hash } from 'node:crypto';
import type { PeerId } from '../../protocols/ids.ts';
import { presenceIntervalMs } from '../../protocols/presence.ts';

/**
 * A little more than a peer takes between two presences. If a connection stalls, the second presence after that is
 * forwarded again, and a node counts as live for three (W1).
 */
const HEARD_MS = presenceIntervalMs(1) * 1.2;

/**
 * Tells whether a presence needs forwarding. In a small mesh its author sends it to every node itself, and forwarding
 * would make three of four messages copies. The author names its receivers by a digest; a receiver that has exactly the
 * same neighbours forwards nothing. Where all name the same digest, presences need no gossip at all.
 */
export class DirectReach {
  readonly #self: PeerId;
  readonly #now: () => number;
  readonly #heard = new Map<string, { readonly at: number; readonly claim: string | undefined }>();
  #last = { members: '', digest: '' };

  /** @param now monotonic milliseconds */
  constructor(self: PeerId, now: () => number) {
    this.#self = self;
    this.#now = now;
  }

  /** Records that a presence has come from its author, and not by way of another node. */
  heard(peer: string, claim?: string): void {
    this.#heard.set(peer, { at: this.#now(), claim });
  }

  /** Returns the digest for a presence that goes to these peers. Only those count whose connection is known to work. */
  claim(receivers: readonly string[]): string {
    const since = this.#now() - HEARD_MS;
    for (const [peer, { at }] of this.#heard) if (at < since) this.#heard.delete(peer);
    return this.#digestOf(receivers.filter((peer) => this.#heard.has(peer)));
  }

  /** Whether every receiver has lately made the same claim: then nobody has a neighbour to forward anything to. */
  isShared(claim: string, receivers: readonly string[]): boolean {
    return receivers.every((peer) => this.#heard.get(peer)?.claim === claim);
  }

  /** Whether all neighbours of this node got a presence with this digest from its author. */
  hasReached(claim: string, neighbours: readonly string[]): boolean {
    return claim === this.#digestOf(neighbours);
  }

  #digestOf(peers: readonly string[]): string {
    const members = [this.#self, ...peers].sort().join();
    if (members !== this.#last.members) this.#last = { members, digest: hash('sha256', members).slice(0, 12) };
    return this.#last.digest;
  }
}
