import type { Libp2p, Stream } from '@libp2p/interface';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { type PeerId, parsePeerId } from '#protocols/ids.ts';
import { PROTOCOLS, type ProtocolId } from '#protocols/names.ts';
import type { Link, LinkHandler } from '#roles/ports/mesh/links.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import type { Connections } from './connections.ts';
import { StreamLink } from './link.ts';

/** Negotiation takes two round trips. A peer that needs longer counts as unreachable. */
export const OPEN_DEADLINE_MS = 5_000;
/** Each side keeps one stream for each protocol, and a few more while a broken one is replaced. */
const MAX_STREAMS = 8;
/** One stream for each browser connection: a page opens six, and a few WebSockets. */
const MAX_EDITOR_STREAMS = 64;
/** One stream for each call of a code tool. More than a relay accepts, so that it can say why it refuses. */
const MAX_SOURCE_STREAMS = 64;

type LinkAcceptor = (link: Link) => LinkHandler;

export interface StreamsParts {
  readonly connections: Connections;
  readonly log: Logger;
  /** Connects with a peer that there is work for. @throws MeshError `peer-unreachable`. */
  readonly reach: (peer: PeerId) => Promise<void>;
}

/** Opens and accepts the long-lived streams of mindmesh's own protocols. */
export class Streams {
  readonly #connections: Connections;
  readonly #log: Logger;
  readonly #reach: StreamsParts['reach'];
  readonly #handlers = new Map<ProtocolId, LinkAcceptor>();
  readonly #links = new Set<StreamLink>();
  readonly #frameListeners: ((peer: PeerId) => void)[] = [];
  #started = false;

  constructor(parts: StreamsParts) {
    this.#connections = parts.connections;
    this.#log = parts.log;
    this.#reach = parts.reach;
  }

  serve(protocol: ProtocolId, accept: LinkAcceptor): void {
    const problem = this.#started
      ? 'the mesh has already started'
      : this.#handlers.has(protocol)
        ? 'a handler is already registered'
        : undefined;
    if (problem !== undefined) throw new MeshError('internal', { problem: `${protocol} cannot be served: ${problem}` });
    this.#handlers.set(protocol, accept);
  }

  /** Calls the listener with the sender of each complete frame. */
  onFrame(listener: (peer: PeerId) => void): void {
    this.#frameListeners.push(listener);
  }

  /** Must be called before the node listens, so that every protocol has its handler when the first stream arrives. */
  async start(libp2p: Libp2p): Promise<void> {
    this.#started = true;
    for (const [protocol, accept] of this.#handlers) {
      const limits = { maxInboundStreams: streamLimit(protocol), maxOutboundStreams: streamLimit(protocol) };
      await libp2p.handle(
        protocol,
        (stream, { remotePeer }) => {
          const peer = parsePeerId(remotePeer.toString());
          const link = new StreamLink({ peer }, { stream, log: this.#log });
          const admission = this.#connections.admission(peer);
          if (admission === undefined) this.#attach(link, accept(link));
          else void admission.then((isAdmitted) => (isAdmitted ? this.#attach(link, accept(link)) : refuse(stream)));
        },
        limits,
      );
    }
  }

  /** Opens a stream, connecting with the peer first if necessary. @throws MeshError `peer-unreachable`. */
  async open(protocol: ProtocolId, peer: PeerId, handler: LinkHandler): Promise<Link> {
    if (this.#connections.preferred(peer) === undefined) await this.#reach(peer);
    const connection = this.#connections.preferred(peer);
    if (connection === undefined) throw new MeshError('peer-unreachable', { peer, problem: 'no connection' });
    if ((await this.#connections.admission(peer)) === false) {
      throw new MeshError('peer-unreachable', {
        peer,
        problem: 'the peer has not identified itself as a member of this org',
      });
    }
    try {
      const signal = AbortSignal.timeout(OPEN_DEADLINE_MS);
      const stream = await connection.newStream(protocol, { signal, maxOutboundStreams: streamLimit(protocol) });
      const link = new StreamLink({ peer }, { stream, log: this.#log });
      this.#attach(link, handler);
      return link;
    } catch (error) {
      throw new MeshError('peer-unreachable', { peer, problem: errorMessage(error) }, { cause: error });
    }
  }

  closeAll(peer: PeerId, reason: string): void {
    for (const link of this.#links) if (link.peer === peer) link.close(reason);
  }

  stop(): void {
    for (const link of this.#links) link.close('this node is stopping');
  }

  #attach(link: StreamLink, handler: LinkHandler): void {
    this.#links.add(link);
    link.attach({
      frame: (bytes) => {
        for (const listener of this.#frameListeners) listener(link.peer);
        return handler.frame(bytes);
      },
      closed: () => {
        this.#links.delete(link);
        handler.closed();
      },
    });
  }
}

function refuse(stream: Stream): void {
  stream.abort(new Error('the peer does not belong to this org'));
}

function streamLimit(protocol: ProtocolId): number {
  if (protocol === PROTOCOLS.source || protocol === PROTOCOLS.sourceRelay) return MAX_SOURCE_STREAMS;
  return protocol === PROTOCOLS.editor ? MAX_EDITOR_STREAMS : MAX_STREAMS;
}
