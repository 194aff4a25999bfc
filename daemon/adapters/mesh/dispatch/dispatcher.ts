import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import { OFFER_DEADLINE_MS } from '#protocols/work/dispatch.ts';
import type { Dispatcher, DispatchHandler } from '#roles/ports/mesh/dispatcher.ts';
import type { Mesh } from '#roles/ports/mesh/links.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { DispatchClient } from './client.ts';
import { serveDispatch } from './server.ts';

export interface DispatcherOptions {
  /** This node. Its offers to itself go straight to its own handler, because a node has no connection to itself. */
  readonly self?: PeerId;
  /**
   * Requests in flight to one peer; further ones wait. Default 64. With a larger value, a slow peer holds more memory.
   */
  readonly inFlight?: number;
  /** Timeout of an offer in milliseconds, including time in the queue. Default `OFFER_DEADLINE_MS`. */
  readonly deadlineMs?: number;
}

export interface DispatcherParts {
  readonly mesh: Mesh;
  readonly runtime: Runtime;
  readonly handler: DispatchHandler;
}

/** Must be created before the mesh starts, because it serves `/mindmesh/dispatch/1`. */
export interface MeshDispatcher extends Dispatcher {
  /** Fails requests in flight with `peer-unreachable` and closes the streams. */
  stop(): void;
}

export function createDispatcher(options: DispatcherOptions, parts: DispatcherParts): MeshDispatcher {
  const limits = { inFlight: options.inFlight ?? 64, deadlineMs: options.deadlineMs ?? OFFER_DEADLINE_MS };
  const clients = new Map<PeerId, DispatchClient>();
  const getClient = (peer: PeerId): DispatchClient => {
    return clients.getOrInsertComputed(peer, () => new DispatchClient(peer, limits, parts));
  };
  parts.mesh.serve(PROTOCOLS.dispatch, (link) => serveDispatch(link, parts.handler, parts.runtime.log));
  const { self } = options;
  return {
    offer: async (peer, offer) => (peer === self ? parts.handler.offer(peer, offer) : getClient(peer).offer(offer)),
    note: (peer, note) => (peer === self ? parts.handler.note(peer, note) : getClient(peer).note(note)),
    stop: () => {
      for (const client of clients.values()) client.stop('this node is stopping');
    },
  };
}
