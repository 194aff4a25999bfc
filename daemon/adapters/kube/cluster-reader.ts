import * as z from 'zod';
import { asList, asObject, type JsonObject } from '#lib/json.ts';
import { SingleFlight } from '#lib/single-flight.ts';
import { abortable } from '#lib/timeout.ts';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import {
  type ClusterKind,
  type ClusterList,
  type ClusterLocation,
  type ClusterReader,
  COMMON_KINDS,
  type Discovery,
  formatKind,
  type ListQuery,
  type ObjectQuery,
  type ValueRule,
} from '#roles/ports/node-tools.ts';
import type { LogReader } from '#roles/ports/pod-logs.ts';
import type { KubeClient, KubeRequest } from './client.ts';
import { discoverKinds, isReadable } from './discovery.ts';
import { streamLog } from './log-stream.ts';
import { searchLines } from './search-lines.ts';

export interface ClusterReaderOptions {
  /** An empty list allows all namespaces. */
  readonly namespaces: readonly string[];
  /** Groups that the role should allow. Only RBAC enforces them. */
  readonly apiGroups?: readonly string[];
  /** The role is a person's, and unknown. */
  readonly readsAllGroups?: boolean;
  readonly showValues?: readonly ValueRule[];
}

export interface ClusterReaderParts {
  /** Called at the first request. */
  readonly connect: () => Promise<Pick<KubeClient, 'read' | 'stream'> & Partial<Pick<KubeClient, 'location'>>>;
}

const ALL_NAMESPACES = '';
/** The only custom group that the role of a node has by default. */
const GATEWAY_GROUP = 'gateway.networking.k8s.io';

const ObjectSchema = z.record(z.string(), z.unknown());
const PageSchema = z.object({
  metadata: z.object({ continue: z.string().optional() }),
  items: z.array(z.looseObject({ metadata: ObjectSchema })),
});

/** Limits of one list request. An object can be a megabyte, and the node may have little memory. */
const PAGE_SIZE = 100;
export const MAX_OBJECTS = 2_000;
const MAX_LIST_CHARS = 16_000_000;
export const TIMEOUT_MS = 20_000;

const NEVER_READ = 'Secrets and subresources are never read';
const RBAC_FIX =
  "Bind the role `mindmesh-cluster-reader` to this node's service account (see deploy/cluster-tools/rbac.yaml).";

/** Reads a cluster for the generals' tools. Sends only GET requests. */
export class KubeClusterReader implements ClusterReader {
  readonly showValues: readonly ValueRule[];
  readonly #namespaces: readonly string[];
  readonly #apiGroups: readonly string[];
  readonly #readsAllGroups: boolean;
  readonly #connect: ClusterReaderParts['connect'];
  readonly #discoveries = new SingleFlight<Discovery>();
  #client: Awaited<ReturnType<ClusterReaderParts['connect']>> | undefined;
  #cached: { readonly discovery: Discovery; readonly time: number } | undefined;

  constructor(options: ClusterReaderOptions, { connect }: ClusterReaderParts) {
    const { namespaces, apiGroups = [], readsAllGroups = false, showValues = [] } = options;
    this.#readsAllGroups = readsAllGroups;
    this.showValues = showValues;
    this.#namespaces = namespaces;
    this.#apiGroups = apiGroups;
    this.#connect = connect;
  }

  get location(): ClusterLocation | undefined {
    return this.#client?.location;
  }

  discover(maxAgeMs: number, outer: AbortSignal): Promise<Discovery> {
    return this.#use(outer, async (client, signal) => {
      if (this.#cached && performance.now() - this.#cached.time < maxAgeMs) return this.#cached.discovery;
      const discovery = await this.#discoveries.run('', (shared) => discoverKinds(client, shared), signal);
      this.#cached = { discovery, time: performance.now() };
      return discovery;
    });
  }

  isGranted({ group }: ClusterKind): boolean {
    return this.#readsAllGroups || group === GATEWAY_GROUP || this.#apiGroups.includes(group);
  }

  list({ resource, namespace, labelSelector, fieldSelector, keep = dropManagers }: ListQuery, outer: AbortSignal) {
    return this.#use(outer, async (client, signal): Promise<ClusterList> => {
      const kind = toKind(resource);
      const selectors = { ...(labelSelector && { labelSelector }), ...(fieldSelector && { fieldSelector }) };
      const items: JsonObject[] = [];
      let chars = 0;
      let hasPage = false;
      try {
        for (const scope of kind.isNamespaced ? this.#resolveNamespaces(namespace) : [ALL_NAMESPACES]) {
          let next: string | undefined;
          do {
            if (items.length >= MAX_OBJECTS) throw new Error('there are too many objects');
            if (chars >= MAX_LIST_CHARS) throw new Error('the objects are too large');
            const query = { ...selectors, limit: String(PAGE_SIZE), ...(next && { continue: next }) };
            const page = PageSchema.parse(
              await this.#read(client, { resource: kind, namespace: scope, query, signal }),
            );
            const pruned = page.items.map((item) => keep(item)).filter((item) => item !== undefined);
            items.push(...pruned);
            chars += JSON.stringify(pruned).length;
            hasPage = true;
            next = page.metadata.continue;
          } while (next);
        }
      } catch (error) {
        if (!hasPage) throw error;
        return { items, cut: true, problem: describeProblem(error) };
      }
      return { items, cut: false };
    });
  }

  get({ resource, namespace = '', name }: ObjectQuery, outer: AbortSignal): Promise<JsonObject> {
    return this.#use(outer, async (client, signal) => {
      const kind = toKind(resource);
      if (kind.isNamespaced) this.#assertReadable(namespace);
      return await this.#read(client, { resource: kind, namespace, name, signal });
    });
  }

  readonly streamLog: LogReader['streamLog'] = (query, consume, outer) =>
    this.#use(outer, (client, signal) => {
      this.#assertReadable(query.namespace);
      return streamLog(client, query, consume, signal);
    });

  readonly searchLines = searchLines;

  withDeadline(signal: AbortSignal, ms: number): AbortSignal {
    return AbortSignal.any([signal, AbortSignal.timeout(ms)]);
  }

  async #read(
    client: Pick<KubeClient, 'read'>,
    request: KubeRequest & { resource: ClusterKind; signal: AbortSignal },
  ): Promise<JsonObject> {
    request.signal.throwIfAborted();
    const response = ObjectSchema.parse(
      await abortable(client.read(request), request.signal).catch((error: unknown) => {
        throw this.#explainRefusal(error, request);
      }),
    );
    // An extension API server can return, or redirect to, something else than its discovery document declares.
    for (const { kind, metadata } of [response, ...asList(response.items).map(asObject)]) {
      if (kind === 'Secret' || kind === 'SecretList') throw new Error(NEVER_READ);
      const { namespace } = asObject(metadata);
      if (typeof namespace === 'string' && namespace !== '') this.#assertReadable(namespace);
    }
    return response;
  }

  /** Names the setting in the message, because the model does not get the fix of an error. */
  #explainRefusal(error: unknown, { resource, namespace }: KubeRequest & { resource: ClusterKind }): unknown {
    const { group, isNamespaced } = resource;
    if (!hasCode(error, 'cluster-refused') || error.facts.status !== 403) return error;
    if (!group.includes('.') || Object.values(COMMON_KINDS).some((kind) => kind.group === group)) return error;
    const scope = namespace ? `in the namespace ${namespace}` : 'across all namespaces';
    const fix = this.#apiGroups.includes(group)
      ? 'Its group is in tools.kubernetes.apiGroups, so an operator must update or bind the role mindmesh-cluster-reader'
      : `An operator can allow it by adding ${group} to tools.kubernetes.apiGroups`;
    return new Error(`reading ${formatKind(resource)} is forbidden${isNamespaced ? ` ${scope}` : ''}. ${fix}`, {
      cause: error,
    });
  }

  #resolveNamespaces(namespace: string | undefined): readonly string[] {
    if (namespace === undefined) return this.#namespaces.length > 0 ? this.#namespaces : [ALL_NAMESPACES];
    this.#assertReadable(namespace);
    return [namespace];
  }

  #assertReadable(namespace: string): void {
    if (this.#namespaces.length === 0 || this.#namespaces.includes(namespace)) return;
    throw new Error(
      `this node may only read the namespaces ${this.#namespaces.join(', ')} (tools.kubernetes.namespaces)`,
    );
  }

  async #use<T>(
    outer: AbortSignal,
    work: (client: Pick<KubeClient, 'read' | 'stream'>, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    try {
      const signal = this.withDeadline(outer, TIMEOUT_MS);
      this.#client ??= await abortable(this.#connect(), signal);
      return await work(this.#client, signal);
    } catch (cause) {
      const isRefused = hasCode(cause, 'cluster-refused');
      const problem = describeProblem(cause);
      const fix = isRefused && cause.facts.status === 403 ? RBAC_FIX : undefined;
      const facts = { service: 'Kubernetes', key: 'tools.kubernetes', problem };
      throw new MeshError('tool-failed', facts, { cause, fix: hasCode(cause, 'cluster-unknown') ? cause.fix : fix });
    }
  }
}

function describeProblem(error: unknown): string {
  if (error instanceof DOMException && error.name === 'TimeoutError') return 'the API server did not respond in time';
  return hasCode(error, 'cluster-refused') ? String(error.facts.problem) : errorMessage(error);
}

function dropManagers(object: JsonObject): JsonObject {
  const { managedFields: _, ...metadata } = asObject(object.metadata);
  return { ...object, metadata };
}

function toKind(resource: ListQuery['resource']): ClusterKind {
  const kind = typeof resource === 'string' ? COMMON_KINDS[resource] : resource;
  if (!isReadable(kind)) throw new Error(NEVER_READ);
  return kind;
}
