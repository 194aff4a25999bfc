import type { PeerId } from '#protocols/ids.ts';
import type { AddressBook } from './address-book.ts';
import type { Discovery } from './discovery.ts';

/** The addresses at which a peer can be dialled. */
export interface Contact {
  readonly peer: PeerId;
  /** Multiaddrs from the configuration. */
  readonly listed: readonly string[];
  /** Multiaddrs that the peer announced. */
  readonly learnt: readonly string[];
}

export interface ContactsParts {
  readonly discovery: Discovery;
  readonly book: AddressBook;
}

/** Resolves which peers this node dials, and at which addresses: listed peers and announced members. */
export class Contacts {
  readonly #parts: ContactsParts;

  constructor(parts: ContactsParts) {
    this.#parts = parts;
  }

  /** Peers to stay connected with, even while there is no work for them. */
  persistentPeers(): ReadonlySet<PeerId> {
    const { discovery, book } = this.#parts;
    return new Set([...discovery.peers().map(({ peer }) => peer), ...book.neighbours()]);
  }

  isListed(peer: PeerId): boolean {
    return this.#parts.discovery.peers().some((known) => known.peer === peer);
  }

  /** Returns undefined for a peer without a known address, which can only dial this node. */
  find(peer: PeerId): Contact | undefined {
    const { discovery, book } = this.#parts;
    const listed = discovery.peers().find((known) => known.peer === peer)?.addresses ?? [];
    const learnt = book.addressesOf(peer).filter((address) => !listed.includes(address));
    return listed.length + learnt.length === 0 ? undefined : { peer, listed, learnt };
  }
}
