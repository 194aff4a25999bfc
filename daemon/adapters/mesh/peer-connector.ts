import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { Meter, Runtime } from '#roles/ports/runtime.ts';
import type { Admission } from './admission.ts';
import { computeDialBackoffMs, LEARNT_MAX_BACKOFF_MS, LISTED_MAX_BACKOFF_MS } from './backoff.ts';
import type { ConnectionEvent, Connections } from './connections.ts';
import { ADDRESS_DEADLINE_MS, NOT_ADMITTED } from './dial.ts';
import type { DialQueue } from './dial-queue.ts';
import type { Contact, Contacts } from './discovery/contacts.ts';

/** A connection that lasted this long counts as stable: after its loss the peer is redialled without backoff. */
const STABLE_MS = 3_000;
/** Added to the time for the addresses, for the overhead of a dial. */
const DIAL_MARGIN_MS = 500;
/** The node with the larger id waits this long before it dials, so that usually only one side dials. */
const YIELD_MS = 250;
/**
 * How long `reach()` waits for a connection. Work that cannot be sent by then is better sent to another node; the dial
 * continues in the background.
 */
const REACH_DEADLINE_MS = 4_000;
/** How long a peer is still dialled after the last request to reach it. */
const WANTED_TTL_MS = 10 * 60_000;

export interface PeerConnectorParts {
  readonly contacts: Pick<Contacts, 'persistentPeers' | 'find' | 'isListed'>;
  readonly connections: Connections;
  readonly admission: Pick<Admission, 'mayBelong' | 'dialBlockRemainingMs'>;
  readonly runtime: Runtime;
  readonly meter: Meter;
  readonly queue: DialQueue;
  /** Resolves once connected; the signal aborts the dial. */
  readonly dial: (contact: Contact, signal: AbortSignal, onConnect?: () => void) => Promise<unknown>;
}

/** An unreachable peer for which this node has work. */
export interface UnreachablePeer {
  readonly peer: PeerId;
  /** Monotonic milliseconds. */
  readonly since: number;
  readonly problem: string;
}

interface DialTarget {
  failures: number;
  /** Aborts the current dial. */
  dialling: AbortController | undefined;
  problem: string | undefined;
  /** Cancels the next dial, during its backoff or in the queue. */
  cancel: (() => void) | undefined;
  /** When the peer was last needed, and since when it could not be reached. */
  wantedAt: number;
  unreachedSince: number | undefined;
  /** Called once the peer is admitted or a dial has failed. */
  waiting: (() => void)[];
}

/**
 * Keeps this node connected to its contacts, and connects to peers for which it has work. libp2p's own reconnection
 * stops after five failures.
 */
export class PeerConnector {
  readonly #self: PeerId;
  readonly #parts: PeerConnectorParts;
  readonly #failureListeners: ((peer: PeerId, problem: string) => void)[] = [];
  readonly #targets = new Map<PeerId, DialTarget>();
  #running = false;

  constructor(options: { readonly self: PeerId }, parts: PeerConnectorParts) {
    this.#self = options.self;
    this.#parts = parts;
    parts.connections.onEvent((event) => this.#onConnectionEvent(event));
  }

  start(): void {
    this.#running = true;
    this.reconcile();
  }

  stop(): void {
    this.#running = false;
    for (const target of this.#targets.values()) {
      target.cancel?.();
      wakeWaiters(target);
    }
    this.#targets.clear();
  }

  /** Must be called after the contacts have changed. */
  reconcile(): void {
    if (!this.#running) return;
    const { contacts, connections, admission } = this.#parts;
    for (const peer of contacts.persistentPeers()) this.#scheduleDial(peer);
    for (const peer of connections.peers()) {
      if (!admission.mayBelong(peer)) connections.hangUp(peer, 'the peer is no longer a member');
    }
  }

  /**
   * Connects with a peer that there is work for.
   * @throws MeshError `peer-unreachable`; at once if earlier dials failed, while dialling continues in the background.
   */
  async reach(peer: PeerId): Promise<void> {
    const { contacts, connections, runtime } = this.#parts;
    if (connections.isConnected(peer)) return;
    const target = this.#getOrCreateTarget(peer);
    target.wantedAt = runtime.monotonic();
    if (contacts.find(peer) === undefined)
      target.problem ??= 'the peer has announced no address that this node can reach';
    else if (target.failures === 0) await this.#connectNow(peer, target);
    else this.#scheduleDial(peer);
    if (connections.isConnected(peer)) return;
    target.unreachedSince ??= runtime.monotonic();
    throw new MeshError('peer-unreachable', { peer, problem: target.problem ?? 'no response yet' });
  }

  /** Dials a member that has work for this node, cannot reach it and asked to be dialled. */
  dialBack(peer: PeerId): void {
    if (this.#parts.connections.isConnected(peer)) return;
    this.#getOrCreateTarget(peer).wantedAt = this.#parts.runtime.monotonic();
    this.#scheduleDial(peer);
  }

  onFailure(listener: (peer: PeerId, problem: string) => void): void {
    this.#failureListeners.push(listener);
  }

  /** Peers that were needed recently and cannot be reached. */
  unreached(): readonly UnreachablePeer[] {
    return [...this.#targets].flatMap(([peer, target]) => {
      const { unreachedSince: since, problem = 'no response yet' } = target;
      return since === undefined || !this.#isWanted(target) ? [] : [{ peer, since, problem }];
    });
  }

  /** Returns why the last dial of this peer failed, or undefined while it is connected. */
  lastDialProblem(peer: PeerId): string | undefined {
    return this.#targets.get(peer)?.problem;
  }

  /** Bypasses the queue, because work is waiting. */
  async #connectNow(peer: PeerId, target: DialTarget): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    target.waiting.push(resolve);
    if (target.dialling === undefined) {
      target.cancel?.();
      target.cancel = undefined;
      void this.#dial(peer, target);
    }
    const cancelDeadline = this.#parts.runtime.after(REACH_DEADLINE_MS, resolve);
    await promise;
    cancelDeadline();
  }

  #onConnectionEvent(event: ConnectionEvent): void {
    const target = this.#targets.get(event.peer);
    if (event.kind === 'admitted' && target !== undefined) {
      target.problem = undefined;
      target.unreachedSince = undefined;
      // If the connection is lost while there is no work for the peer, it need not be dialled again.
      target.wantedAt = Number.NEGATIVE_INFINITY;
      wakeWaiters(target);
    }
    // The peer has connected to this node meanwhile; finishing the dial would only open a second connection.
    if (event.kind === 'opened' && event.direction === 'inbound') target?.dialling?.abort();
    if (event.kind !== 'lost') return;
    if (target !== undefined && event.livedMs >= STABLE_MS) target.failures = 0;
    else if (target !== undefined) target.failures++;
    if (target !== undefined && !event.admitted) {
      target.problem = NOT_ADMITTED;
      wakeWaiters(target);
    }
    this.#scheduleDial(event.peer);
  }

  /** Schedules a dial after the backoff, if this node should be connected with the peer. */
  #scheduleDial(peer: PeerId): void {
    const { contacts, connections, queue, runtime } = this.#parts;
    if (!this.#running || peer === this.#self || connections.isConnected(peer)) return;
    const existing = this.#targets.get(peer);
    if (!(existing !== undefined && this.#isWanted(existing)) && !contacts.persistentPeers().has(peer)) {
      this.#targets.delete(peer);
      return;
    }
    if (contacts.find(peer) === undefined) return;
    const target = this.#getOrCreateTarget(peer);
    if (target.dialling !== undefined || target.cancel !== undefined) return;
    target.cancel = runtime.after(this.#computeDelayMs(peer, target), () => {
      target.cancel = queue.add((onConnect) => {
        target.cancel = undefined;
        return this.#dial(peer, target, onConnect);
      }, target.problem !== undefined);
    });
  }

  #getOrCreateTarget(peer: PeerId): DialTarget {
    return this.#targets.getOrInsertComputed(peer, () => ({
      failures: 0,
      dialling: undefined,
      problem: undefined,
      cancel: undefined,
      wantedAt: Number.NEGATIVE_INFINITY,
      unreachedSince: undefined,
      waiting: [],
    }));
  }

  #isWanted({ wantedAt }: DialTarget): boolean {
    return this.#parts.runtime.monotonic() - wantedAt < WANTED_TTL_MS;
  }

  #computeDelayMs(peer: PeerId, target: DialTarget): number {
    const { connections, admission, contacts, runtime } = this.#parts;
    const yieldMs = connections.isSmallerThan(peer) ? 0 : YIELD_MS;
    const capMs = contacts.isListed(peer) ? LISTED_MAX_BACKOFF_MS : LEARNT_MAX_BACKOFF_MS;
    const delayMs =
      target.failures === 0 ? yieldMs : computeDialBackoffMs(target.failures - 1, runtime.random(), capMs);
    return Math.max(delayMs, admission.dialBlockRemainingMs(peer));
  }

  async #dial(peer: PeerId, target: DialTarget, onConnect?: () => void): Promise<void> {
    const { contacts, connections, runtime, dial } = this.#parts;
    // Looked up for each dial, because the peer may have announced other addresses meanwhile.
    const contact = contacts.find(peer);
    if (!this.#running || contact === undefined || connections.isConnected(peer)) return wakeWaiters(target);
    const controller = new AbortController();
    const addresses = contact.listed.length + contact.learnt.length;
    const deadlineMs = DIAL_MARGIN_MS + ADDRESS_DEADLINE_MS * addresses;
    const cancelDeadline = runtime.after(deadlineMs, () => controller.abort());
    target.dialling = controller;
    try {
      await dial(contact, controller.signal, onConnect);
    } catch (error) {
      if (!connections.isConnected(peer)) this.#recordFailure(peer, target, error);
    } finally {
      cancelDeadline();
      target.dialling = undefined;
    }
    this.#scheduleDial(peer);
  }

  #recordFailure(peer: PeerId, target: DialTarget, error: unknown): void {
    const { runtime, meter } = this.#parts;
    const problem = error instanceof MeshError ? String(error.facts.problem) : errorMessage(error);
    meter.count('mindmesh_mesh_dial_failures_total');
    if (target.failures === 0) runtime.log.info({ peer, problem }, 'peer unreachable, retrying');
    target.problem = problem;
    for (const listener of this.#failureListeners) listener(peer, problem);
    target.failures++;
    wakeWaiters(target);
  }
}

function wakeWaiters({ waiting }: DialTarget): void {
  for (const resolve of waiting.splice(0)) resolve();
}
