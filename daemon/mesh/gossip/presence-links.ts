import { messageOf } from '../../../protocols/errors.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import { PROTOCOLS } from '../../../protocols/names.ts';
import { encodeFrame } from '../../../protocols/wire/frames.ts';
import type { Link, LinkHandler, Mesh } from '../../../roles/ports/links.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';

export interface PresenceLinksParts {
  readonly streams: Pick<Mesh, 'open'>;
  readonly runtime: Pick<Runtime, 'log'>;
}

interface Outgoing {
  /** Absent while it is being opened. */
  link?: Link;
  /** The peer has not made room for the last presence yet. */
  isFull: boolean;
}

/**
 * Sends presences on one stream to each peer. The connection proves who wrote them, so they need no signature and none
 * of gossip's bookkeeping, which are most of what a node at rest would do.
 */
export class PresenceLinks {
  readonly #parts: PresenceLinksParts;
  readonly #outgoing = new Map<PeerId, Outgoing>();

  constructor(parts: PresenceLinksParts) {
    this.#parts = parts;
  }

  /** Sends to all of these peers, or returns false and sends nothing. Opens the streams that are missing. */
  send(peers: readonly PeerId[], json: Uint8Array): boolean {
    const ways = peers.map((peer) => this.#outgoing.get(peer) ?? this.#open(peer));
    if (ways.some(({ link, isFull }) => link === undefined || isFull)) return false;
    const frame = encodeFrame({ type: 'presence' }, [json]);
    for (const way of ways) void this.#sendOn(way, frame);
    return true;
  }

  /** Never rejects. */
  async #sendOn(way: Outgoing, frame: Uint8Array): Promise<void> {
    way.isFull = true;
    try {
      await way.link?.send(frame);
      way.isFull = false;
    } catch (error) {
      way.link?.close(messageOf(error));
    }
  }

  #open(peer: PeerId): Outgoing {
    const way: Outgoing = { isFull: false };
    this.#outgoing.set(peer, way);
    const closed = () => this.#outgoing.get(peer) === way && this.#outgoing.delete(peer);
    const handler: LinkHandler = { frame: () => way.link?.close('only this side sends'), closed };
    this.#parts.streams.open(PROTOCOLS.presence, peer, handler).then(
      (link) => {
        way.link = link;
      },
      (error: unknown) => {
        this.#parts.runtime.log.debug({ peer, problem: messageOf(error) }, 'no stream for presences');
        closed();
      },
    );
    return way;
  }
}
