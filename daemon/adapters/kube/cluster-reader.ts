import * as z from 'zod';
import type { Clock } from '#lib/clock.ts';
import { asList, asObject, type JsonObject } from '#lib/json.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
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
import { deadlineSignal, SYSTEM_TIMERS } from '../network/timers.ts';
import type { KubeClient, KubeRequest } from './client.ts';
import { isReadable, readVersions, toDiscovery } from './discovery.ts';
import type { GroupVersion } from './discovery-documents.ts';
import { LimitedClient } from './limited-client.ts';
import { type PageRequest, readPages } from './list-pages.ts';
import { streamLog } from './log-stream.ts';
import { searchLines } from './search-lines.ts';
import { SharedReads } from './shared-reads.ts';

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
  /** Paces the requests. Default: that of the process. */
  readonly clock?: Clock;
}

const SYSTEM_CLOCK: Clock = { ...SYSTEM_TIMERS, monotonic: () => performance.now() };

const ALL_NAMESPACES = '';
/** The only custom group that the role of a node has by default. */
const GATEWAY_GROUP = 'gateway.networking.k8s.io';

const ObjectSchema = z.record(z.string(), z.unknown());

export const TIMEOUT_MS = 20_000;

const NEVER_READ = 'Secrets and subresources are never read';
const RBAC_FIX =
  "Bind the role `mindmesh-cluster-reader` to this node's service account (see deploy/cluster-tools/rbac.yaml).";

/** Reads a cluster for the generals' tools. Sends only GET requests. A process has one, which keeps the limits. */
export class KubeClusterReader implements ClusterReader {
  readonly showValues: readonly ValueRule[];
  readonly #namespaces: readonly string[];
  readonly #apiGroups: readonly string[];
  readonly #readsAllGroups: boolean;
  readonly #connect: ClusterReaderParts['connect'];
  readonly #clock: Clock;
  readonly #discoveries = new SharedReads<GroupVersion>();
  /** By the function `keep`. */
  readonly #lists = new WeakMap<object, SharedReads<readonly JsonObject[]>>();
  #source: Awaited<ReturnType<ClusterReaderParts['connect']>> | undefined;
  #client: LimitedClient | undefined;
  #cached: { readonly discovery: Discovery; readonly time: number } | undefined;

  constructor(options: ClusterReaderOptions, { connect, clock = SYSTEM_CLOCK }: ClusterReaderParts) {
    const { namespaces, apiGroups = [], readsAllGroups = false, showValues = [] } = options;
    this.#readsAllGroups = readsAllGroups;
    this.showValues = showValues;
    this.#namespaces = namespaces;
    this.#apiGroups = apiGroups;
    this.#connect = connect;
    this.#clock = clock;
  }

  get location(): ClusterLocation | undefined {
    return this.#source?.location;
  }

  discover(maxAgeMs: number, outer: AbortSignal): Promise<Discovery> {
    return this.#use(outer, async (client, signal) => {
      if (this.#cached && this.#clock.monotonic() - this.#cached.time < maxAgeMs) return this.#cached.discovery;
      const { parts, failure } = await this.#discoveries.run(
        '',
        (add, shared) => readVersions(client, add, shared),
        signal,
      );
      const discovery = toDiscovery(parts);
      // The next caller may have the time to read the rest.
      if (failure === undefined) this.#cached = { discovery, time: this.#clock.monotonic() };
      return discovery;
    });
  }

  isGranted({ group }: ClusterKind): boolean {
    return this.#readsAllGroups || group === GATEWAY_GROUP || this.#apiGroups.includes(group);
  }

  list({ resource, namespace, labelSelector, fieldSelector, keep = dropManagers }: ListQuery, outer: AbortSignal) {
    return this.#use(outer, async (client, signal): Promise<ClusterList> => {
      const kind = toKind(resource);
      const namespaces = kind.isNamespaced ? this.#resolveNamespaces(namespace) : [ALL_NAMESPACES];
      const selectors = { ...(labelSelector && { labelSelector }), ...(fieldSelector && { fieldSelector }) };
      const readPage = ({ namespace, limit, isLarge, next }: PageRequest, signal: AbortSignal) => {
        const query = { ...selectors, limit: String(limit), ...omitUndefined({ continue: next }) };
        const request = { resource: kind, namespace, query, isLarge, signal };
        return this.#check(request, client.read(request));
      };
      const { parts, failure } = await this.#lists
        .getOrInsertComputed(keep, () => new SharedReads())
        .run(
          JSON.stringify([formatKind(kind), kind.version, namespaces, selectors]),
          (add, shared) => readPages({ namespaces, keep, read: (page) => readPage(page, shared) }, add),
          signal,
        );
      const items = parts.flat();
      return failure ? { items, cut: true, problem: this.#describeProblem(failure.error) } : { items, cut: false };
    });
  }

  get({ resource, namespace = '', name }: ObjectQuery, outer: AbortSignal): Promise<JsonObject> {
    return this.#use(outer, async (client, signal) => {
      const kind = toKind(resource);
      if (kind.isNamespaced) this.#assertReadable(namespace);
      const request = { resource: kind, namespace, name, signal };
      return await this.#check(request, client.readWhole(request));
    });
  }

  readonly streamLog: LogReader['streamLog'] = (query, consume, outer) =>
    this.#use(outer, (client, signal) => {
      this.#assertReadable(query.namespace);
      return streamLog(client, query, consume, signal);
    });

  readonly searchLines = searchLines;

  withDeadline(signal: AbortSignal, ms: number): AbortSignal {
    return deadlineSignal(ms, signal);
  }

  async #check(request: KubeRequest & { resource: ClusterKind }, pending: Promise<unknown>): Promise<JsonObject> {
    const response = ObjectSchema.parse(
      await pending.catch((error: unknown) => {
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

  async #use<T>(outer: AbortSignal, work: (client: LimitedClient, signal: AbortSignal) => Promise<T>): Promise<T> {
    try {
      const signal = this.withDeadline(outer, TIMEOUT_MS);
      this.#source ??= await abortable(this.#connect(), signal);
      this.#client ??= new LimitedClient(this.#source, this.#clock);
      return await work(this.#client, signal);
    } catch (cause) {
      const isRefused = hasCode(cause, 'cluster-refused');
      const problem = this.#describeProblem(cause);
      const fix = isRefused && cause.facts.status === 403 ? RBAC_FIX : undefined;
      const facts = { service: 'Kubernetes', key: 'tools.kubernetes', problem };
      throw new MeshError('tool-failed', facts, { cause, fix: hasCode(cause, 'cluster-unknown') ? cause.fix : fix });
    }
  }

  #describeProblem(error: unknown): string {
    if (error instanceof DOMException && error.name === 'TimeoutError')
      return `the API server did not respond in time${this.#client?.isThrottled ? ', and throttles requests (429)' : ''}`;
    return hasCode(error, 'cluster-refused') ? String(error.facts.problem) : errorMessage(error);
  }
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
