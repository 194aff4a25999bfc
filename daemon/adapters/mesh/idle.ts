import type { PeerId } from '#protocols/ids.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Connections } from './connections.ts';
import type { Contacts } from './discovery/contacts.ts';

/** Up to this number every connection stays open: each costs about a megabyte and saves the next task a handshake. */
export const CONNECTIONS_LOW_WATER = 32;
/** Above this number idle connections are closed sooner. At 300, libp2p's limit, no peer can connect any more. */
const CONNECTIONS_HIGH_WATER = 200;
const IDLE_TIMEOUT_MS = 5 * 60_000;
const SHORT_IDLE_TIMEOUT_MS = 30_000;
const CHECK_INTERVAL_MS = 10_000;

export interface IdlePeersParts {
  readonly connections: Pick<Connections, 'peers' | 'ageOf' | 'isOnlyOutbound' | 'hangUp'>;
  readonly contacts: Pick<Contacts, 'persistentPeers'>;
  readonly runtime: Pick<Runtime, 'after' | 'monotonic' | 'log'>;
}

/** Closes idle outbound connections when the node has many connections. */
export class IdlePeers {
  readonly #parts: IdlePeersParts;
  readonly #usedAt = new Map<PeerId, number>();
  #cancel: (() => void) | undefined;

  constructor(parts: IdlePeersParts) {
    this.#parts = parts;
  }

  start(): void {
    const check = () => {
      this.#closeIdle();
      this.start();
    };
    this.#cancel = this.#parts.runtime.after(CHECK_INTERVAL_MS, check, 'poll');
  }

  stop(): void {
    this.#cancel?.();
  }

  /** Records that a frame was sent to the peer or received from it. */
  markUsed(peer: PeerId): void {
    this.#usedAt.set(peer, this.#parts.runtime.monotonic());
  }

  #closeIdle(): void {
    const { connections, contacts, runtime } = this.#parts;
    const peers = connections.peers();
    const connected = new Set(peers);
    for (const peer of this.#usedAt.keys()) if (!connected.has(peer)) this.#usedAt.delete(peer);
    if (peers.length <= CONNECTIONS_LOW_WATER) return;
    const persistent = contacts.persistentPeers();
    const limitMs = peers.length > CONNECTIONS_HIGH_WATER ? SHORT_IDLE_TIMEOUT_MS : IDLE_TIMEOUT_MS;
    const idle = peers
      .filter((peer) => !persistent.has(peer) && connections.isOnlyOutbound(peer))
      .map((peer) => ({ peer, idleMs: this.#idleMs(peer) }))
      .filter(({ idleMs }) => idleMs > limitMs)
      .sort((a, b) => b.idleMs - a.idleMs)
      .slice(0, peers.length - CONNECTIONS_LOW_WATER);
    for (const { peer } of idle) connections.hangUp(peer, 'idle');
    if (idle.length > 0)
      runtime.log.debug({ closed: idle.length, left: peers.length - idle.length }, 'idle connections closed');
  }

  #idleMs(peer: PeerId): number {
    const { connections, runtime } = this.#parts;
    const usedAt = this.#usedAt.get(peer);
    return usedAt === undefined ? connections.ageOf(peer) : runtime.monotonic() - usedAt;
  }
}
