import { setImmediate } from 'node:timers/promises';
import type { GossipSubComponents } from '@libp2p/gossipsub';
import type { Connection, Stream, Topology } from '@libp2p/interface';
import { errorMessage } from '#protocols/errors.ts';
import type { Logger } from '#roles/ports/runtime.ts';

type Registrar = GossipSubComponents['registrar'];
type StreamRequest = Parameters<Connection['newStream']>;

/**
 * Returns components with which gossipsub never waits for a peer. It opens its outbound streams one after another, so
 * each stalled peer would delay all later ones by ten seconds.
 */
export function withParallelStreams(components: GossipSubComponents, log: Pick<Logger, 'debug'>): GossipSubComponents {
  return withMembers(components, { registrar: new ParallelStreams(log).wrap(components.registrar) });
}

/**
 * Gives gossipsub connections whose `newStream` fails at once and opens the stream in the background. When the stream is
 * open, the peer is reported as connected again, and gossipsub's next request gets that stream.
 */
class ParallelStreams {
  readonly #log: Pick<Logger, 'debug'>;
  /**
   * By peer whose stream is being opened: the connection of the latest request. A peer reads only its newest stream, so
   * there must not be two.
   */
  readonly #opening = new Map<string, Connection>();
  #topology: Topology | undefined;

  constructor(log: Pick<Logger, 'debug'>) {
    this.#log = log;
  }

  /** The registrar is gossipsub's only source of connections. */
  wrap(registrar: Registrar): Registrar {
    return withMembers(registrar, {
      handle: (protocol, handler, options) =>
        registrar.handle(protocol, (stream, connection) => handler(stream, this.#defer(connection)), options),
      register: (protocol, topology) => {
        this.#topology = topology;
        return registrar.register(protocol, {
          ...topology,
          onConnect: (peer, connection) => topology.onConnect?.(peer, this.#defer(connection)),
        });
      },
    });
  }

  #defer(connection: Connection): Connection {
    return withMembers(connection, {
      newStream: async (...request) => {
        const peer = connection.remotePeer.toString();
        const isOpening = this.#opening.has(peer);
        this.#opening.set(peer, connection);
        if (!isOpening) void this.#open(peer, connection, request);
        throw new Error('the stream is opened in the background');
      },
    });
  }

  /** Never rejects. GossipRepair retries after a failure. */
  async #open(peer: string, connection: Connection, request: StreamRequest): Promise<void> {
    try {
      await this.#handOver(await connection.newStream(...request), connection);
    } catch (error) {
      this.#log.debug({ peer, problem: errorMessage(error) }, 'cannot open a gossip stream');
      const latest = this.#opening.get(peer);
      if (latest !== undefined && latest !== connection) return this.#open(peer, latest, request);
    }
    this.#opening.delete(peer);
  }

  /** @throws Error if gossipsub does not take the stream, because it has stopped or the connection has closed */
  async #handOver(stream: Stream, connection: Connection): Promise<void> {
    let isTaken = false;
    const newStream = async () => {
      isTaken = true;
      return stream;
    };
    await this.#topology?.onConnect?.(connection.remotePeer, withMembers(connection, { newStream }));
    // Nothing in gossipsub's queue waits, so it is empty at the end of this turn of the event loop.
    await setImmediate();
    if (isTaken) return;
    const error = new Error('the stream is no longer needed');
    stream.abort(error);
    throw error;
  }
}

/** Returns a view of `target` in which some members are replaced. The target itself is unchanged. */
function withMembers<T extends object>(target: T, members: Partial<T>): T {
  return new Proxy(target, { get: (_, key) => Reflect.get(Object.hasOwn(members, key) ? members : target, key) });
}
