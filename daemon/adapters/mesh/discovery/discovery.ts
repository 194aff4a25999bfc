import type { PeerId } from '#protocols/ids.ts';

/** A peer that this node may connect with. */
export interface KnownPeer {
  readonly peer: PeerId;
  /**
   * Multiaddrs, with or without `/p2p/<peer>`. If empty, the peer dials this node or is dialled at its announced
   * addresses.
   */
  readonly addresses: readonly string[];
}

/** The peers that belong to the mesh and are admitted. Addresses that members announce are kept in `AddressBook`. */
export interface Discovery {
  peers(): readonly KnownPeer[];
  /** Calls the listener after each change of `peers()`. */
  onChange(listener: () => void): void;
}
