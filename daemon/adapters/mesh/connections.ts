import type { Connection, Libp2p } from '@libp2p/interface';
import { errorMessage } from '#protocols/errors.ts';
import { type PeerId, parsePeerId } from '#protocols/ids.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { type PeerOrgs, parseAgentOrg } from './peer-orgs.ts';
import type { PeerVersions } from './peer-versions.ts';
import { type ConnectionCandidate, findSurplusConnections, pickPreferredConnection } from './prefer-connection.ts';

export type ConnectionEvent =
  /** The first connection to this peer is open. */
  | { readonly kind: 'opened'; readonly peer: PeerId; readonly direction: 'inbound' | 'outbound' }
  /** The peer has identified itself as a member of this org. Before that, it may still reject this node. */
  | { readonly kind: 'admitted'; readonly peer: PeerId }
  /** One of several connections to the peer closed, together with its streams. */
  | { readonly kind: 'thinned'; readonly peer: PeerId }
  /** The last connection closed. */
  | { readonly kind: 'lost'; readonly peer: PeerId; readonly admitted: boolean; readonly livedMs: number };

interface TrackedConnection extends ConnectionCandidate {
  readonly connection: Connection;
}

interface PeerState {
  readonly openedAt: number;
  readonly tracked: TrackedConnection[];
  /** The peer has responded to identify. */
  identified: boolean;
  admitted: boolean;
  /** Its credential was rejected. The connection stays open only to send the reason. */
  rejected?: true;
}

export interface ConnectionsParts {
  readonly runtime: Runtime;
  /** Default: every peer belongs to this org. */
  readonly orgs?: PeerOrgs;
  /** Default: every peer is new enough. */
  readonly versions?: PeerVersions;
}

/** How long a stream waits for the peer to name its org. */
const ADMISSION_TIMEOUT_MS = 5_000;

/** Tracks the open connections of this node and keeps one for each peer, even if both sides dial. */
export class Connections {
  readonly #self: PeerId;
  readonly #runtime: Runtime;
  readonly #orgs: PeerOrgs | undefined;
  readonly #versions: PeerVersions | undefined;
  readonly #peers = new Map<PeerId, PeerState>();
  /** Called with `true` once the peer is admitted, or with `false` when its last connection closes. */
  readonly #waiting = new Map<PeerId, Set<(isAdmitted: boolean) => void>>();
  readonly #listeners: ((event: ConnectionEvent) => void)[] = [];

  constructor(options: { readonly self: PeerId }, parts: ConnectionsParts) {
    this.#self = options.self;
    this.#runtime = parts.runtime;
    this.#orgs = parts.orgs;
    this.#versions = parts.versions;
    parts.orgs?.onNamed((peer) => this.#admit(peer));
  }

  /** Must be called before the node starts, or the first connections are missed. */
  watch(libp2p: Libp2p): void {
    libp2p.addEventListener('connection:open', ({ detail }) => this.#opened(detail));
    libp2p.addEventListener('connection:close', ({ detail }) => this.#closed(detail));
    libp2p.addEventListener('peer:identify', ({ detail }) => {
      this.#identified(getRemotePeer(detail.connection), detail.agentVersion);
    });
  }

  onEvent(listener: (event: ConnectionEvent) => void): void {
    this.#listeners.push(listener);
  }

  isConnected(peer: PeerId): boolean {
    return this.#peers.has(peer);
  }

  isIdentified(peer: PeerId): boolean {
    return this.#peers.get(peer)?.identified === true;
  }

  isAdmitted(peer: PeerId): boolean {
    return this.#peers.get(peer)?.admitted === true;
  }

  /**
   * Returns undefined if streams with the peer may carry data, otherwise a promise: `false` if the peer does not prove to
   * belong to this org.
   */
  admission(peer: PeerId): Promise<boolean> | undefined {
    if (this.#peers.get(peer)?.rejected) return Promise.resolve(false);
    if (this.#orgs === undefined || this.isAdmitted(peer)) return undefined;
    const waiting = this.#waiting.getOrInsertComputed(peer, () => new Set());
    return new Promise((resolve) => {
      const cancel = this.#runtime.after(ADMISSION_TIMEOUT_MS, () => done(false));
      const done = (isAdmitted: boolean): void => {
        cancel();
        waiting.delete(done);
        resolve(isAdmitted);
      };
      waiting.add(done);
    });
  }

  /** Refuses new streams with the peer until its last connection has closed. */
  reject(peer: PeerId): void {
    const state = this.#peers.get(peer);
    if (state !== undefined) state.rejected = true;
    this.#settle(peer, false);
  }

  #settle(peer: PeerId, isAdmitted: boolean): void {
    for (const done of [...(this.#waiting.get(peer) ?? [])]) done(isAdmitted);
    this.#waiting.delete(peer);
  }

  /** Connected peers, including those that have not identified themselves yet. */
  peers(): readonly PeerId[] {
    return [...this.#peers.keys()];
  }

  all(peer: PeerId): readonly Connection[] {
    return (this.#peers.get(peer)?.tracked ?? []).map(({ connection }) => connection);
  }

  /** The connection to open streams on: the one that is kept if there are two. */
  preferred(peer: PeerId): Connection | undefined {
    const open = (this.#peers.get(peer)?.tracked ?? []).filter(({ connection }) => connection.status === 'open');
    return pickPreferredConnection(open, this.isSmallerThan(peer))?.connection;
  }

  /** Milliseconds since the oldest open connection to the peer was opened; 0 without one. */
  ageOf(peer: PeerId): number {
    const state = this.#peers.get(peer);
    return state === undefined ? 0 : this.#runtime.monotonic() - state.openedAt;
  }

  /** True if the peer opened none of the connections; then this node may close them when they are no longer needed. */
  isOnlyOutbound(peer: PeerId): boolean {
    return this.all(peer).every(({ direction }) => direction === 'outbound');
  }

  isSmallerThan(peer: PeerId): boolean {
    return this.#self < peer;
  }

  hangUp(peer: PeerId, reason: string): void {
    for (const connection of this.all(peer)) connection.abort(new Error(reason));
  }

  #opened(connection: Connection): void {
    // The connection may have closed while it was being admitted; its `close` event then came before this one.
    if (connection.status !== 'open') return;
    const peer = getRemotePeer(connection);
    const openedAt = this.#runtime.monotonic();
    const tracked = { connection, openedAt, direction: connection.direction };
    const state = this.#peers.get(peer);
    if (state !== undefined) {
      state.tracked.push(tracked);
      this.#closeSurplus(peer, state);
      return;
    }
    this.#peers.set(peer, { openedAt, tracked: [tracked], identified: false, admitted: false });
    this.#emit({ kind: 'opened', peer, direction: connection.direction });
  }

  #closeSurplus(peer: PeerId, state: PeerState): void {
    for (const { connection } of findSurplusConnections(state.tracked, this.isSmallerThan(peer))) {
      this.#runtime.log.debug({ peer, direction: connection.direction }, 'second connection closed');
      connection.close().catch((error: unknown) => connection.abort(new Error(errorMessage(error))));
    }
  }

  #closed(connection: Connection): void {
    const peer = getRemotePeer(connection);
    const state = this.#peers.get(peer);
    const index = state?.tracked.findIndex((entry) => entry.connection === connection) ?? -1;
    if (state === undefined || index < 0) return;
    state.tracked.splice(index, 1);
    if (state.tracked.length > 0) {
      this.#emit({ kind: 'thinned', peer });
      return;
    }
    this.#peers.delete(peer);
    this.#settle(peer, false);
    const livedMs = this.#runtime.monotonic() - state.openedAt;
    this.#emit({ kind: 'lost', peer, admitted: state.admitted, livedMs });
  }

  #identified(peer: PeerId, agent: string | undefined): void {
    const state = this.#peers.get(peer);
    if (state !== undefined) state.identified = true;
    const org = parseAgentOrg(agent);
    if (org !== undefined) this.#orgs?.record(peer, org);
    this.#admit(peer);
  }

  /** Runs after identify, and after each presence of the peer. */
  #admit(peer: PeerId): void {
    const state = this.#peers.get(peer);
    if (this.#versions?.isRefused(peer)) {
      // A peer without a stored card is admitted before its version is known. Its next connection is not.
      if (state?.admitted) this.hangUp(peer, 'the version of the peer is too old');
      return;
    }
    if (state === undefined || state.admitted || !state.identified) return;
    if (this.#orgs !== undefined && this.#orgs.getStatus(peer) !== 'own') return;
    state.admitted = true;
    this.#settle(peer, true);
    this.#emit({ kind: 'admitted', peer });
  }

  #emit(event: ConnectionEvent): void {
    for (const listener of this.#listeners) {
      try {
        listener(event);
      } catch (error) {
        // An exception here would reach libp2p, which ends the process, and the remaining listeners would miss the
        // event.
        this.#runtime.log.error(
          { peer: event.peer, kind: event.kind, error },
          'connection listener failed; please report this bug',
        );
      }
    }
  }
}

function getRemotePeer(connection: Connection): PeerId {
  return parsePeerId(connection.remotePeer.toString());
}
