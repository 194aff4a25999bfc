import { errorMessage } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import { encodeFrame } from '#protocols/wire/frames.ts';
import type { Link, LinkHandler, Mesh } from '#roles/ports/mesh/links.ts';
import type { Runtime } from '#roles/ports/runtime.ts';

export interface PresenceLinksParts {
  readonly streams: Pick<Mesh, 'open'>;
  readonly runtime: Pick<Runtime, 'log'>;
}

interface OutgoingStream {
  /** Absent while it is being opened. */
  link?: Link;
  /** Backpressure: the last presence has not been written yet. */
  isFull: boolean;
}

/**
 * Sends presences on one stream to each peer. The connection authenticates their author, so they need no signature and
 * none of gossip's bookkeeping, which would be most of an idle node's work.
 */
export class PresenceLinks {
  readonly #parts: PresenceLinksParts;
  readonly #outgoing = new Map<PeerId, OutgoingStream>();

  constructor(parts: PresenceLinksParts) {
    this.#parts = parts;
  }

  /** Sends to all of these peers, or returns false and sends nothing. Opens the streams that are missing. */
  send(peers: readonly PeerId[], json: Uint8Array): boolean {
    const targets = peers.map((peer) => this.#outgoing.get(peer) ?? this.#open(peer));
    if (targets.some(({ link, isFull }) => link === undefined || isFull)) return false;
    const frame = encodeFrame({ type: 'presence' }, [json]);
    for (const outgoing of targets) void this.#sendOn(outgoing, frame);
    return true;
  }

  /** Never rejects. */
  async #sendOn(outgoing: OutgoingStream, frame: Uint8Array): Promise<void> {
    outgoing.isFull = true;
    try {
      await outgoing.link?.send(frame);
      outgoing.isFull = false;
    } catch (error) {
      outgoing.link?.close(errorMessage(error));
    }
  }

  #open(peer: PeerId): OutgoingStream {
    const outgoing: OutgoingStream = { isFull: false };
    this.#outgoing.set(peer, outgoing);
    const closed = () => this.#outgoing.get(peer) === outgoing && this.#outgoing.delete(peer);
    const handler: LinkHandler = {
      frame: () => outgoing.link?.close('unexpected frame on a send-only stream'),
      closed,
    };
    this.#parts.streams.open(PROTOCOLS.presence, peer, handler).then(
      (link) => {
        outgoing.link = link;
      },
      (error: unknown) => {
        this.#parts.runtime.log.debug({ peer, problem: errorMessage(error) }, 'cannot open a presence stream');
        closed();
      },
    );
    return outgoing;
  }
}
