import { isIP } from 'node:net';
import { BoundedMap } from '#lib/bounded-map.ts';
import { computeDigest, type PeerId } from '#protocols/ids.ts';
import { isNewer, type Presence, presenceIntervalMs } from '#protocols/presence.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { parseHostPort } from '../addresses.ts';
import { MAX_ADDRESSES } from '../own-addresses.ts';

export interface AddressBookParts {
  /** Whether this node may dial an IP address that another node announced. */
  readonly mayDial: (address: string) => boolean;
  readonly runtime: Pick<Runtime, 'monotonic'>;
}

interface MemberEntry {
  readonly presence: Presence;
  readonly addresses: readonly string[];
  readonly heardAt: number;
  /**
   * Sorts members in an order that differs from node to node, so that not all nodes keep connections to the same ones.
   */
  readonly weight: string;
}

/** Far above any real mesh size. Beyond it, the least recently heard member is evicted. */
const MAX_MEMBERS = 4_096;
/**
 * Connections that this node keeps open to announced members. They connect a small mesh fully and keep a large one from
 * splitting.
 */
const MAX_NEIGHBOURS = 6;
/** A member counts as live until it has missed this many presence intervals (W1). */
const MISSED_INTERVALS = 3;
/** How long this node keeps dialling an unreachable member, which may only have lost its connections. */
const SILENT_MEMBER_TTL_MS = 60 * 60_000;

/**
 * The addresses that members announce. A member is trusted only about itself, and gossip is signed by its author.
 * Addresses are hints: admission is decided after the handshake.
 */
export class AddressBook {
  readonly #self: PeerId;
  readonly #parts: AddressBookParts;
  readonly #entries = new BoundedMap<PeerId, MemberEntry>(MAX_MEMBERS);

  constructor(options: { readonly self: PeerId }, parts: AddressBookParts) {
    this.#self = options.self;
    this.#parts = parts;
  }

  /** Records the addresses that a member announces. @returns whether they changed. */
  record(presence: Presence): boolean {
    const { peer } = presence.card;
    const previous = this.#entries.get(peer);
    if (peer === this.#self || (previous !== undefined && !isNewer(presence, previous.presence))) return false;
    const addresses = [...new Set(presence.addresses ?? [])].filter((each) => this.#isDialable(each));
    const entry = {
      presence,
      addresses: addresses.slice(0, MAX_ADDRESSES),
      heardAt: this.#parts.runtime.monotonic(),
      weight: previous?.weight ?? computeDigest([this.#self, peer], 16),
    };
    this.#entries.set(peer, entry);
    return entry.addresses.join() !== previous?.addresses.join();
  }

  addressesOf(peer: PeerId): readonly string[] {
    return this.#entries.get(peer)?.addresses ?? [];
  }

  /** Members to stay connected to: some live ones and some that recently became unreachable. */
  neighbours(): readonly PeerId[] {
    const now = this.#parts.runtime.monotonic();
    const liveMs = MISSED_INTERVALS * presenceIntervalMs(this.#entries.size);
    const dialable = [...this.#entries].filter(([, { addresses }]) => addresses.length > 0);
    const pickBySilence = (minMs: number, maxMs: number) =>
      dialable
        .filter(([, { heardAt }]) => now - heardAt >= minMs && now - heardAt < maxMs)
        .sort(([, a], [, b]) => (a.weight < b.weight ? 1 : -1))
        .slice(0, MAX_NEIGHBOURS)
        .map(([peer]) => peer);
    return [...pickBySilence(0, liveMs), ...pickBySilence(liveMs, SILENT_MEMBER_TTL_MS)];
  }

  /**
   * Accepts IP addresses inside the configured networks, and names, which are resolved and checked before each dial.
   */
  #isDialable(address: string): boolean {
    const target = parseHostPort(address);
    return target !== undefined && (isIP(target.host) === 0 || this.#parts.mayDial(target.host));
  }
}
