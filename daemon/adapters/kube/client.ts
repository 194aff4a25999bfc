import { setTimeout } from 'node:timers/promises';
import * as z from 'zod';
import { readBounded } from '#lib/read-bounded.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { ClusterKind, ClusterLocation } from '#roles/ports/node-tools.ts';
import { deadlineSignal } from '../network/timers.ts';
import type { PodProcess } from '../sandbox/shared/pods.ts';
import { formatApiPath } from './api-path.ts';
import { clusterUnavailableError, findThrottle, toClusterError } from './cluster-errors.ts';
import type { ClusterAccess } from './connection/access.ts';
import { Connection, type HttpResponse } from './connection/connection.ts';
import { RUN_GROUP, RUN_VERSION } from './run-resource.ts';

/** API path of each resource: https://kubernetes.io/docs/reference/using-api/api-concepts/#resource-uris */
const PATHS = {
  configmaps: '/api/v1',
  events: '/api/v1',
  persistentvolumeclaims: '/api/v1',
  pods: '/api/v1',
  secrets: '/api/v1',
  services: '/api/v1',
  jobs: '/apis/batch/v1',
  leases: '/apis/coordination.k8s.io/v1',
  tokenreviews: '/apis/authentication.k8s.io/v1',
  storageclasses: '/apis/storage.k8s.io/v1',
  horizontalpodautoscalers: '/apis/autoscaling/v2',
  // The discovery document of this API, which every account may read.
  'metrics.k8s.io/v1beta1': '/apis',
  docsruns: `/apis/${RUN_GROUP}/${RUN_VERSION}`,
  coderuns: `/apis/${RUN_GROUP}/${RUN_VERSION}`,
} as const;
export type Resource = keyof typeof PATHS;

/** Resources that belong to no namespace. */
const CLUSTER_WIDE: ReadonlySet<Resource> = new Set(['tokenreviews', 'storageclasses', 'metrics.k8s.io/v1beta1']);

export interface KubeRequest {
  /** A path names a document of the discovery API. */
  readonly resource: Resource | ClusterKind | `/api${string}`;
  /** An empty string selects all namespaces. Defaults to the client's namespace. */
  readonly namespace?: string;
  readonly name?: string;
  /** A subresource. */
  readonly part?: 'status' | 'log' | 'exec';
  readonly query?: Readonly<Record<string, string>>;
  /** The Accept header, which can ask for a table or for metadata alone. */
  readonly accept?: string;
  /** Past this size of the response, `read` stops and throws MeshError `cluster-response-too-large`. */
  readonly maxBytes?: number;
  /** False leaves the retry after a 429 to the caller, who recognises it with `findThrottle`. */
  readonly isRetried?: boolean;
  readonly signal?: AbortSignal;
}

interface ExecRequest {
  readonly name: string;
  readonly container: string;
  readonly argv: readonly string[];
  /** Closes the connection. */
  readonly signal: AbortSignal;
}

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

interface RequestBody {
  readonly type: string;
  readonly object: unknown;
}

export interface KubeClientOptions {
  /** Default namespace of requests. */
  readonly namespace: string;
}

/** Deadline for a complete response. A busy API server takes seconds. */
export const TIMEOUT_MS = 30_000;
/** A read that gets 429 with Retry-After is repeated. Writes are not delayed: their callers retry, and hold leases. */
export const MAX_THROTTLED_RETRIES = 3;
const MAX_RETRY_AFTER_MS = 5_000;
/** A Status object is small, but a proxy may send a whole page. */
const MAX_ERROR_BYTES = 2 ** 16;

interface KubeClientParts {
  readonly config: ClusterAccess;
  /** Cancels every request, and with them a credential plugin that is still running. */
  readonly signal?: AbortSignal;
}

/**
 * Client for the API server of one cluster. Objects are plain JSON as Kubernetes documents it. Every method throws
 * MeshError `cluster-unavailable` or `cluster-refused`, and `cluster-unknown` for credentials that cannot be used.
 */
export class KubeClient {
  readonly namespace: string;
  readonly location: ClusterLocation;
  readonly #connection: Connection;
  readonly #isCompressed: boolean;
  readonly #signal: AbortSignal | undefined;

  constructor({ namespace }: KubeClientOptions, { config, signal }: KubeClientParts) {
    this.namespace = namespace;
    this.location = config.isPod ? 'pod' : { context: config.context, host: config.server.host };
    this.#connection = new Connection(config);
    this.#isCompressed = config.isCompressed;
    this.#signal = signal;
  }

  read(request: KubeRequest): Promise<unknown> {
    return this.#request('GET', request);
  }

  async list<Item>(request: KubeRequest, schema: z.ZodType<Item>): Promise<Item[]> {
    return z.object({ items: z.array(schema) }).parse(await this.read(request)).items;
  }

  create(request: KubeRequest, object: unknown): Promise<unknown> {
    return this.#request('POST', request, { type: 'application/json', object });
  }

  /** Replaces an object. Fails with 409 if the object has changed since the given version. */
  replace(request: KubeRequest, object: unknown): Promise<unknown> {
    return this.#request('PUT', request, { type: 'application/json', object });
  }

  /** Changes the given fields and keeps the rest; lists are replaced as a whole. */
  merge(request: KubeRequest, object: unknown): Promise<unknown> {
    return this.#request('PATCH', request, { type: 'application/merge-patch+json', object });
  }

  /** Deletes an object. Kubernetes deletes the objects that it owns in the background. */
  remove(request: KubeRequest): Promise<unknown> {
    return this.#request('DELETE', { ...request, query: { propagationPolicy: 'Background', ...request.query } });
  }

  /** Starts a process in a container of the Pod with this name. */
  async exec({ name, container, argv, signal }: ExecRequest): Promise<PodProcess> {
    const request = { resource: 'pods', name, part: 'exec' } as const;
    const streams = ['stdin', 'stdout', 'stderr'].map((stream) => [stream, 'true']);
    const query = new URLSearchParams([['container', container], ...streams, ...argv.map((arg) => ['command', arg])]);
    const description = describeRequest('GET', request);
    const { url, options } = await this.#connection
      .prepareUpgrade(`${this.#buildPath(request)}?${query}`, signal)
      .catch((error: unknown) => Promise.reject(toConnectionError(description, error)));
    return (await import('./exec.ts')).openExec(url, options, description, signal);
  }

  /** Yields the bytes of a response as they arrive, until the server ends it. */
  async *stream(request: KubeRequest): AsyncGenerator<Uint8Array> {
    const { body } = await this.#send('GET', request);
    try {
      yield* body;
    } catch (error) {
      throw clusterUnavailableError(describeRequest('GET', request), error);
    }
  }

  /** Yields the lines of a log or a watch as they arrive. */
  async *lines(request: KubeRequest): AsyncGenerator<string> {
    const decoder = new TextDecoder();
    let remainder = '';
    for await (const chunk of this.stream(request)) {
      const lines = (remainder + decoder.decode(chunk, { stream: true })).split('\n');
      remainder = lines.pop() ?? '';
      yield* lines;
    }
    if (remainder !== '') yield remainder;
  }

  async #request(method: Method, request: KubeRequest, body?: RequestBody): Promise<unknown> {
    const signal = deadlineSignal(TIMEOUT_MS, request.signal);
    const response = await this.#send(method, { ...request, signal }, body);
    const { maxBytes = Number.POSITIVE_INFINITY } = request;
    try {
      const bytes = await readBounded(response.body, maxBytes);
      if (bytes !== undefined) return JSON.parse(bytes.toString());
    } catch (error) {
      throw clusterUnavailableError(describeRequest(method, request), error);
    }
    throw new MeshError('cluster-response-too-large', { request: describeRequest(method, request), maxBytes });
  }

  async #send(method: Method, request: KubeRequest, body?: RequestBody, retries = 0): Promise<HttpResponse> {
    const response = await this.#fetch(method, request, body).catch((error: unknown) => {
      throw toConnectionError(describeRequest(method, request), error);
    });
    const { status, retryAfter } = response;
    if (status < 300) return response;
    const text = await readBounded(response.body, MAX_ERROR_BYTES).catch(() => undefined);
    const error = toClusterError(describeRequest(method, request), status, String(text ?? ''), retryAfter);
    const waitMs = findThrottle(error)?.waitMs;
    const isRetried = method === 'GET' && request.isRetried !== false && retries < MAX_THROTTLED_RETRIES;
    if (!isRetried || waitMs === undefined || waitMs > MAX_RETRY_AFTER_MS) throw error;
    await setTimeout(waitMs, undefined, { signal: request.signal }).catch(() => Promise.reject(error));
    return await this.#send(method, request, body, retries + 1);
  }

  async #fetch(method: Method, { query = {}, accept, signal, ...target }: KubeRequest, body?: RequestBody) {
    const search = String(new URLSearchParams(query));
    // Compression would hold back the lines of a log or a watch.
    const isCompressed = this.#isCompressed && target.part !== 'log' && query.watch === undefined;
    return await this.#connection.send({
      method,
      path: `${this.#buildPath(target)}${search && `?${search}`}`,
      headers: {
        accept: accept ?? 'application/json, */*',
        ...(isCompressed && { 'accept-encoding': 'gzip' }),
        ...(body && { 'content-type': body.type }),
      },
      body: body && Buffer.from(JSON.stringify(body.object)),
      signal: AbortSignal.any([signal, this.#signal].filter((each) => each !== undefined)),
    });
  }

  #buildPath({ resource, namespace = this.namespace, name, part }: KubeRequest): string {
    if (isDiscoveryPath(resource)) return resource;
    const { root, plural, isNamespaced } = locateResource(resource);
    const scope = isNamespaced && namespace !== '' ? ['namespaces', encodeSegment(namespace)] : [];
    return [root, ...scope, plural, name && encodeSegment(name), part].filter(Boolean).join('/');
  }
}

function toConnectionError(request: string, error: unknown): MeshError {
  return hasCode(error, 'cluster-unknown') ? error : clusterUnavailableError(request, error);
}

function isDiscoveryPath(resource: KubeRequest['resource']): resource is `/api${string}` {
  return typeof resource === 'string' && resource.startsWith('/');
}

function locateResource(resource: Resource | ClusterKind) {
  if (typeof resource === 'object') return { ...resource, root: formatApiPath(resource) };
  return { root: PATHS[resource], plural: resource, isNamespaced: !CLUSTER_WIDE.has(resource) };
}

/** URLs resolve `.` and `..` even if they are percent-encoded. */
function encodeSegment(name: string): string {
  if (name === '.' || name === '..') throw new Error(`"${name}" is not a valid name`);
  return encodeURIComponent(name);
}

function describeRequest(method: Method, { resource, name, part }: KubeRequest): string {
  const plural = typeof resource === 'object' ? resource.plural : resource;
  return `${method} ${[plural, name, part].filter(Boolean).join('/')}`;
}
