import type { Connection, ConnectionGater, Libp2p, PrivateKey, Stream } from '@libp2p/interface';
import type { Multiaddr } from '@multiformats/multiaddr';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import { withTimeout } from '#lib/timeout.ts';
import { errorMessage } from '#protocols/errors.ts';
import { BORDER_PROTOCOL } from '#protocols/orgs/border.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { type HostPort, parseHostPort, toListenError, toMultiaddr, withoutPeer } from '../addresses.ts';
import type { Networks } from '../networks.ts';
import { PendingHandshakes } from './pending-handshakes.ts';
import { type BorderSettings, buildBorderHostOptions } from './settings.ts';

const STOP_DEADLINE_MS = 3_000;

export interface BorderHostParts {
  readonly privateKey: PrivateKey;
  readonly runtime: Runtime;
  /** Networks from which connections are accepted. */
  readonly networks: Networks;
  /** Handles the stream of a caller. `admitted` must be called once the caller may stay. */
  readonly called: (connection: Connection, stream: Stream, admitted: () => void) => void;
  readonly refused: (address: string, reason: 'outside' | 'too-slow') => void;
}

/** The libp2p host at the border. Callers open one stream; this node opens one on each connection that it dials. */
export class BorderHost {
  readonly #libp2p: Libp2p;
  readonly #runtime: Runtime;

  private constructor(libp2p: Libp2p, runtime: Runtime) {
    this.#libp2p = libp2p;
    this.#runtime = runtime;
  }

  /** @throws MeshError `port-in-use`, `address-unusable` */
  static async open(settings: BorderSettings, parts: BorderHostParts): Promise<BorderHost> {
    const { privateKey, runtime, refused } = parts;
    const libp2p = await createLibp2p(
      buildBorderHostOptions(settings, { privateKey, gater: createGater(parts), log: runtime.log }),
    );
    const handshakes = new PendingHandshakes({
      runtime,
      tooSlow: ({ remoteAddr }) => refused(extractHost(remoteAddr), 'too-slow'),
    });
    libp2p.addEventListener('connection:open', ({ detail }) => {
      // A connection may close while it is being set up; its `close` event then came before this one.
      if (detail.direction === 'inbound' && detail.status === 'open') handshakes.opened(detail);
    });
    libp2p.addEventListener('connection:close', ({ detail }) => handshakes.forget(detail));
    const handle = (stream: Stream, connection: Connection) => {
      // Only the dialling side opens a stream, so the other side cannot start a handshake on an outbound connection.
      if (connection.direction === 'outbound') stream.abort(new Error('the caller opens the stream'));
      else parts.called(connection, stream, () => handshakes.forget(connection));
    };
    await libp2p.handle(BORDER_PROTOCOL, handle, { maxInboundStreams: 1, maxOutboundStreams: 1 });
    try {
      await libp2p.start();
    } catch (error) {
      throw toListenError(settings.listen, error, 'other orgs');
    }
    return new BorderHost(libp2p, runtime);
  }

  addresses(): readonly HostPort[] {
    return this.#libp2p.getMultiaddrs().flatMap((address) => parseHostPort(withoutPeer(String(address))) ?? []);
  }

  /** Opens a connection with a stream for the frames. */
  async call(address: HostPort, signal: AbortSignal): Promise<{ connection: Connection; stream: Stream }> {
    // Two orgs may have the same address by mistake, and the stream of an open connection belongs to one of them.
    const connection = await this.#libp2p.dial(multiaddr(toMultiaddr(address)), { signal, force: true });
    try {
      return { connection, stream: await connection.newStream(BORDER_PROTOCOL, { signal }) };
    } catch (error) {
      connection.abort(new Error(errorMessage(error)));
      throw error;
    }
  }

  /**
   * Forgets peers without a connection, because libp2p remembers every peer that ever connected, and peer ids are free
   * to generate. Returns their number.
   */
  async forgetPeers(): Promise<number> {
    const { peerStore, peerId } = this.#libp2p;
    const known = await peerStore.all();
    const disconnected = known.filter(({ id }) => !id.equals(peerId) && this.#libp2p.getConnections(id).length === 0);
    for (const { id } of disconnected) await peerStore.delete(id);
    return disconnected.length;
  }

  async close(): Promise<void> {
    const stopped = Promise.resolve(this.#libp2p.stop()).catch((error: unknown) => {
      this.#runtime.log.warn(
        { problem: errorMessage(error) },
        'the port for partner orgs did not close cleanly; no action is needed',
      );
    });
    await withTimeout(this.#runtime, STOP_DEADLINE_MS, stopped, () => {});
  }
}

/** Returns the IP address or name in a multiaddr. */
export function extractHost(address: Multiaddr): string {
  // A link-local address starts with its zone.
  return address.getComponents().find(({ name }) => name !== 'ip6zone')?.value ?? address.toString();
}

/** Gates only inbound connections. This node dials only the addresses in its own policy. */
function createGater({ networks, refused }: BorderHostParts): ConnectionGater {
  return {
    denyInboundConnection: ({ remoteAddr }) => {
      const host = extractHost(remoteAddr);
      if (networks.contain(host)) return false;
      refused(host, 'outside');
      return true;
    },
  };
}
