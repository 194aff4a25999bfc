import type { ServiceRequest } from '#protocols/api/service.ts';

/** A plain text or JSON that is not validated yet, or the id of a task that the service is still working on. */
export type ServiceReply = { readonly answer: unknown } | { readonly remoteId: string };

/**
 * A service that answers for a general, in place of a model. Its methods throw MeshError `endpoint-unavailable`,
 * `endpoint-failed` or `endpoint-question`.
 */
export interface Endpoint {
  /** Resolves if the service can be reached. Starts no work. */
  probe(signal: AbortSignal): Promise<void>;
  send(request: ServiceRequest, signal: AbortSignal): Promise<ServiceReply>;
  /** Reads the state of a task once. Absent if the protocol has no tasks. */
  poll?(remoteId: string, signal: AbortSignal): Promise<ServiceReply>;
  /** Asks the service to stop a task. Never throws. */
  cancel?(remoteId: string): Promise<void>;
}

/** A general whose tasks wait behind calls to its service. */
export interface ServiceBacklog {
  readonly general: string;
  readonly endpoint: string;
  /** Time since one of the general's calls last began or ended. */
  readonly silentMs: number;
}

/** Returns the endpoint of that name, if the node's configuration lets the general use it (T14). */
export type FindEndpoint = (name: string, general: string) => Endpoint | undefined;
