import type { PeerId } from '#protocols/ids.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { type HostPort, toMultiaddr } from '../addresses.ts';
import type { Connections } from '../connections.ts';
import { explainDialError } from '../dial.ts';
import type { DialQueue } from '../dial-queue.ts';
import { CONNECTIONS_LOW_WATER } from '../idle.ts';
import type { AddressSource } from './address-source.ts';

/** A source or address at which no peer was found. */
export interface JoinProblem {
  readonly where: string;
  readonly problem: string;
}

/** Interval of source lookups. A new peer connects within this time, because it runs the same lookups. */
const LOOKUP_INTERVAL_MS = 2_000;
const DIAL_DEADLINE_MS = 3_000;

export interface PeerFinderParts {
  readonly connections: Connections;
  readonly queue: DialQueue;
  readonly runtime: Runtime;
  /** Whether this node listens at the address: a name may resolve to its own address too. */
  readonly isOwn: (address: HostPort) => boolean;
  /** Whether the peer must not be dialled now. */
  readonly isRefused: (peer: PeerId) => boolean;
  /** Whether a connected peer announces the multiaddr as its own. */
  readonly isOfConnectedPeer: (multiaddr: string) => boolean;
  /** Connects with the peer at the address and returns its id. */
  readonly call: (multiaddr: string, signal: AbortSignal, onConnect: () => void) => Promise<PeerId>;
}

/**
 * Finds peers whose ids are not configured. Dials the addresses of each source until all their peers are connected, or
 * until there are enough connections.
 */
export class PeerFinder {
  readonly #sources: readonly AddressSource[];
  readonly #parts: PeerFinderParts;
  /** Multiaddr → the peer last reached at it. */
  readonly #peerByAddress = new Map<string, PeerId>();
  /** Queued and running dials. */
  readonly #dials = new Map<string, AbortController>();
  readonly #problems = new Map<string, string>();
  #cancel: (() => void) | undefined;
  #running = false;

  constructor(sources: readonly AddressSource[], parts: PeerFinderParts) {
    this.#sources = sources;
    this.#parts = parts;
  }

  start(): void {
    if (this.#sources.length === 0) return;
    this.#running = true;
    void this.#lookUp();
  }

  stop(): void {
    this.#running = false;
    this.#cancel?.();
    for (const controller of this.#dials.values()) controller.abort();
    for (const source of this.#sources) source.stop?.();
  }

  sources(): readonly string[] {
    return this.#sources.map(({ name }) => name);
  }

  problems(): readonly JoinProblem[] {
    return [...this.#problems].map(([where, problem]) => ({ where, problem }));
  }

  async #lookUp(): Promise<void> {
    const addresses = new Set((await Promise.all(this.#sources.map((source) => this.#resolveSource(source)))).flat());
    if (!this.#running) return;
    for (const address of this.#peerByAddress.keys()) if (!addresses.has(address)) this.#peerByAddress.delete(address);
    for (const where of this.#problems.keys())
      if (where.startsWith('/') && !addresses.has(where)) this.#problems.delete(where);
    for (const address of this.#pickUnconnected(addresses)) this.#enqueue(address);
    this.#cancel = this.#parts.runtime.after(LOOKUP_INTERVAL_MS, () => void this.#lookUp());
  }

  async #resolveSource(source: AddressSource): Promise<readonly string[]> {
    try {
      const addresses = await source.addresses();
      this.#report(source.name, undefined);
      return addresses.filter((address) => !this.#parts.isOwn(address)).map(toMultiaddr);
    } catch (error) {
      this.#report(source.name, explainDialError(error));
      return [];
    }
  }

  /**
   * Picks a limited number of unconnected addresses at random: one name may resolve to a thousand peers, which discover
   * one another anyway.
   */
  #pickUnconnected(addresses: ReadonlySet<string>): readonly string[] {
    const { connections, runtime } = this.#parts;
    const limit = Math.max(0, CONNECTIONS_LOW_WATER - connections.peers().length - this.#dials.size);
    const missing = [...addresses]
      .filter((address) => !this.#dials.has(address) && !this.#isReached(address))
      .map((address) => [runtime.random(), address] as const);
    return missing
      .sort(([a], [b]) => a - b)
      .slice(0, limit)
      .map(([, address]) => address);
  }

  #isReached(address: string): boolean {
    const peer = this.#peerByAddress.get(address);
    const { connections, isRefused, isOfConnectedPeer } = this.#parts;
    // An announcement alone is not enough: behind a load balancer, other peers share the address.
    return peer !== undefined && (connections.isConnected(peer) || isRefused(peer) || isOfConnectedPeer(address));
  }

  #enqueue(address: string): void {
    const controller = new AbortController();
    this.#dials.set(address, controller);
    this.#parts.queue.add(async (onConnect) => {
      // The peer that was last at this address may have dialled this node meanwhile.
      if (this.#running && !this.#isReached(address)) await this.#dial(address, controller, onConnect);
      this.#dials.delete(address);
    }, this.#problems.has(address));
  }

  async #dial(address: string, controller: AbortController, onConnect: () => void): Promise<void> {
    const cancelDeadline = this.#parts.runtime.after(DIAL_DEADLINE_MS, () => controller.abort());
    try {
      this.#peerByAddress.set(address, await this.#parts.call(address, controller.signal, onConnect));
      this.#report(address, undefined);
    } catch (error) {
      if (this.#running) this.#report(address, explainDialError(error));
    } finally {
      cancelDeadline();
    }
  }

  /** Logs only the first problem with a source or an address, not the same one every two seconds. */
  #report(where: string, problem: string | undefined): void {
    if (problem === undefined) this.#problems.delete(where);
    else if (!this.#problems.has(where)) {
      this.#problems.set(where, problem);
      this.#parts.runtime.log.info({ where, problem }, 'no peer found, retrying');
    }
  }
}
