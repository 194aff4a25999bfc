import type { Connection, Stream } from '@libp2p/interface';
import { errorMessage } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { Meter, Runtime } from '#roles/ports/runtime.ts';
import type { Admission } from '../admission.ts';
import type { Connections } from '../connections.ts';
import { IDENTIFY_TIMEOUT_MS } from '../libp2p-settings.ts';
import type { Gossip } from './gossip.ts';

const CHECK_INTERVAL_MS = 5_000;
/** Check interval while a peer is missing a stream. */
const BROKEN_CHECK_INTERVAL_MS = 2_000;
/** Delay of the check after one of several connections to a peer closed, because its gossip streams closed with it. */
const RECHECK_DELAY_MS = 200;
/** A new connection needs this long to open its gossip streams. */
const STREAM_SETUP_MS = 1_000;
/** A peer without a gossip stream for this long is disconnected, because only a new connection restores it. */
const RECONNECT_AFTER_MS = 6_000;
/** Repairs that must have failed as well. Time alone would blame a peer for a pause of this node. */
const MIN_FAILED_REPAIRS = 2;
export const BAN_MS = 30 * 60_000;

export interface GossipRepairParts {
  readonly connections: Pick<
    Connections,
    'onEvent' | 'peers' | 'all' | 'preferred' | 'ageOf' | 'isIdentified' | 'hangUp'
  >;
  readonly admission: Pick<Admission, 'ban'>;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /** Runs identify on the connection, which makes gossipsub consider the peer again. */
  readonly identify: (connection: Connection) => Promise<unknown>;
  readonly gossip: Pick<Gossip, 'isGossip' | 'isGraylisted'>;
}

/**
 * Restores gossip between connected peers by checking every peer every few seconds. If a gossip stream dies on a live
 * connection, gossipsub never opens it again, and both sides stay silent. One message over the receiver's limit is
 * enough to cause this. Nor does libp2p repeat a failed identify, without which the peer is never admitted.
 */
export class GossipRepair {
  readonly #parts: GossipRepairParts;
  /** When each peer was first seen without both streams, in monotonic milliseconds, and the repairs since then. */
  readonly #broken = new Map<PeerId, { readonly since: number; readonly repairs: number }>();
  #cancel: (() => void) | undefined;
  #running = false;

  constructor(parts: GossipRepairParts) {
    this.#parts = parts;
    parts.connections.onEvent((event) => {
      if (event.kind !== 'opened') this.#broken.delete(event.peer);
      if (event.kind === 'thinned') parts.runtime.after(RECHECK_DELAY_MS, () => this.#check(event.peer));
    });
  }

  start(): void {
    this.#running = true;
    const checkAll = () => {
      for (const peer of this.#parts.connections.peers()) this.#check(peer);
      if (this.#running) this.start();
    };
    this.#cancel = this.#parts.runtime.after(
      this.#broken.size > 0 ? BROKEN_CHECK_INTERVAL_MS : CHECK_INTERVAL_MS,
      checkAll,
      'poll',
    );
  }

  stop(): void {
    this.#running = false;
    this.#cancel?.();
  }

  #check(peer: PeerId): void {
    const { connections, admission, runtime, meter, gossip } = this.#parts;
    const connection = connections.preferred(peer);
    if (!this.#running || connection === undefined || connections.ageOf(peer) < STREAM_SETUP_MS) return;
    if (gossip.isGraylisted(peer)) {
      runtime.log.warn({ peer, forMs: BAN_MS }, 'peer banned for invalid gossip; it can reconnect when the ban ends');
      meter.count('mindmesh_gossip_repairs_total', { action: 'ban' });
      admission.ban(peer, BAN_MS);
      connections.hangUp(peer, 'banned');
      return;
    }
    if (this.#dropDead(peer) && connections.isIdentified(peer)) this.#broken.delete(peer);
    else this.#restore(peer, connection);
  }

  /** Aborts half-closed gossip streams. Returns whether an intact pair remains. */
  #dropDead(peer: PeerId): boolean {
    const { connections, gossip } = this.#parts;
    const streams = connections
      .all(peer)
      .flatMap((connection) => connection.streams.filter((stream) => gossip.isGossip(stream)));
    const intact = streams.filter(isIntact);
    for (const stream of streams) {
      if (!isIntact(stream)) stream.abort(new Error('the gossip stream is half closed'));
    }
    return ['inbound', 'outbound'].every((direction) => intact.some((stream) => stream.direction === direction));
  }

  #restore(peer: PeerId, connection: Connection): void {
    const { connections, runtime, meter, identify } = this.#parts;
    const now = runtime.monotonic();
    const { since, repairs } = this.#broken.get(peer) ?? { since: now, repairs: 0 };
    this.#broken.set(peer, { since, repairs: repairs + 1 });
    const limitMs = connections.isIdentified(peer) ? RECONNECT_AFTER_MS : IDENTIFY_TIMEOUT_MS;
    const isOverdue = now - since >= limitMs && repairs >= MIN_FAILED_REPAIRS;
    meter.count('mindmesh_gossip_repairs_total', { action: isOverdue ? 'hang-up' : 'identify' });
    if (isOverdue) {
      this.#broken.delete(peer);
      runtime.log.warn({ peer }, 'gossip cannot be restored, disconnecting; will reconnect when needed');
      connections.hangUp(peer, 'gossip cannot be restored');
      return;
    }
    identify(connection).catch((error: unknown) => {
      runtime.log.debug({ peer, problem: errorMessage(error) }, 'identify failed');
    });
  }
}

/** gossipsub never closes only one direction of a stream that is still in use. */
function isIntact(stream: Stream): boolean {
  return stream.status === 'open' && stream.writeStatus === 'writable' && stream.remoteWriteStatus === 'writable';
}
