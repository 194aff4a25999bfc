import type { Connection } from '@libp2p/interface';
import { errorMessage } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Connections } from './connections.ts';

const CHECK_INTERVAL_MS = 10_000;
export const SILENCE_THRESHOLD_MS = 20_000;
/** An active peer is still pinged this often, to measure its round trip time. */
const RTT_INTERVAL_MS = 5 * 60_000;
/** Generous, because one failed ping closes the connection: overload must not close healthy ones. */
export const PING_TIMEOUT_MS = 20_000;
/** A ping that fails later than this got no response, even if the peer closed the connection first. */
const STALLED_AFTER_MS = 5_000;
const STALL_MEMORY_MS = 2 * 60_000;

/** A peer that is down or frozen accepts no new connection, so only a faulty path stalls one after another. */
const STALL = {
  problem: 'the peer can be dialled, but data stops arriving; the network probably drops large packets',
  fix: 'Lower the MTU of both nodes to that of the path between them, or set the sysctl net.ipv4.tcp_mtu_probing=1 on both.',
  retryMs: CHECK_INTERVAL_MS,
};

export interface KeepaliveParts {
  readonly connections: Pick<Connections, 'peers' | 'all' | 'ageOf'>;
  /** Resolves to the round trip time in milliseconds. */
  readonly ping: (peer: PeerId, connection: Connection, deadlineMs: number) => Promise<number>;
  readonly runtime: Pick<Runtime, 'after' | 'monotonic' | 'log'>;
}

/**
 * Closes dead connections. Unlike libp2p's own monitor it pings only silent peers: each ping opens a stream, which
 * would be a third of an idle node's work.
 */
export class Keepalive {
  readonly #parts: KeepaliveParts;
  /** Monotonic milliseconds. */
  readonly #heardAt = new Map<PeerId, number>();
  /** When a connection to the peer last stalled. */
  readonly #stalled = new Map<PeerId, number>();
  readonly #pingedAt = new WeakMap<Connection, number>();
  #cancel: () => void = () => {};

  constructor(parts: KeepaliveParts) {
    this.#parts = parts;
  }

  start(): void {
    const check = () => {
      this.#checkAll();
      this.start();
    };
    this.#cancel = this.#parts.runtime.after(CHECK_INTERVAL_MS, check, 'poll');
  }

  stop(): void {
    this.#cancel();
  }

  markHeard(peer: PeerId): void {
    this.#heardAt.set(peer, this.#parts.runtime.monotonic());
  }

  #checkAll(): void {
    const { connections, runtime } = this.#parts;
    const now = runtime.monotonic();
    for (const [peer, at] of this.#heardAt) if (now - at >= SILENCE_THRESHOLD_MS) this.#heardAt.delete(peer);
    for (const [peer, at] of this.#stalled) if (now - at >= STALL_MEMORY_MS) this.#stalled.delete(peer);
    for (const peer of connections.peers()) {
      // A new connection may still be waiting for admission.
      if (connections.ageOf(peer) < CHECK_INTERVAL_MS) continue;
      const intervalMs = this.#heardAt.has(peer) ? RTT_INTERVAL_MS : SILENCE_THRESHOLD_MS;
      for (const connection of connections.all(peer)) {
        const at = this.#pingedAt.get(connection);
        if (at === undefined || now - at >= intervalMs) void this.#ping(peer, connection);
      }
    }
  }

  /** The first stall is an ordinary outage. `status` reports further ones if they continue. */
  #reportFailure(peer: PeerId, waitedMs: number): void {
    if (waitedMs < STALLED_AFTER_MS) return;
    if (this.#stalled.has(peer)) this.#parts.runtime.log.warn({ peer, ...STALL }, 'a connection stalled again');
    this.#stalled.set(peer, this.#parts.runtime.monotonic());
  }

  /** Never rejects. */
  async #ping(peer: PeerId, connection: Connection): Promise<void> {
    const { ping, runtime } = this.#parts;
    const pingedAt = runtime.monotonic();
    this.#pingedAt.set(connection, pingedAt);
    try {
      connection.rtt = Math.round(await ping(peer, connection, PING_TIMEOUT_MS));
    } catch (error) {
      this.#reportFailure(peer, runtime.monotonic() - pingedAt);
      connection.abort(new Error(errorMessage(error)));
    }
  }
}
