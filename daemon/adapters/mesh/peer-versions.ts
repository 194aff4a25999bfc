import { BoundedMap } from '#lib/bounded-map.ts';
import type { PeerId } from '#protocols/ids.ts';
import { isTooOld, type NodeCard } from '#protocols/presence.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { Runtime } from '#roles/ports/runtime.ts';

export interface PeerVersionsParts {
  /** Returns the card of a peer in the logs. */
  readonly findCard?: (peer: PeerId) => NodeCard | undefined;
  readonly runtime: Runtime;
}

/** Far above any real mesh size. */
const MAX_PEERS = 4_096;
/** A running node announces itself much more often than this. */
const RUNNING_TTL_MS = MINUTE_MS;

/**
 * Tracks which peers are too old to work with. Such a peer may stay connected, but only presences are exchanged with it,
 * so that `status` can name it and it is admitted as soon as it announces a newer version.
 */
export class PeerVersions {
  readonly #parts: PeerVersionsParts;
  readonly #heard = new BoundedMap<PeerId, { readonly card: NodeCard; readonly at: number }>(MAX_PEERS);

  constructor(parts: PeerVersionsParts) {
    this.#parts = parts;
  }

  /** Records the card in a presence. */
  record(card: NodeCard): void {
    const { peer, name, version } = card;
    const { runtime } = this.#parts;
    const previous = this.#heard.get(peer)?.card;
    this.#heard.set(peer, { card, at: runtime.monotonic() });
    if (isTooOld(card) && previous?.version !== version)
      runtime.log.warn({ peer, name, version }, 'peer refused; its version is too old');
  }

  /** Until a peer's presence has arrived, its card in the logs decides. */
  isRefused(peer: PeerId): boolean {
    const card = this.#heard.get(peer)?.card ?? this.#parts.findCard?.(peer);
    return card !== undefined && isTooOld(card);
  }

  /** Returns the refused nodes that are running. */
  listRefused(): NodeCard[] {
    const since = this.#parts.runtime.monotonic() - RUNNING_TTL_MS;
    return [...this.#heard.values()].flatMap(({ card, at }) => (at > since && isTooOld(card) ? [card] : []));
  }
}
