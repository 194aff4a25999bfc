import * as z from 'zod';
import type { JsonObject } from '../../lib/json.ts';
import { errorMessage, hasCode, MeshError } from '../../protocols/errors.ts';
import type { Listing } from '../../roles/ports/forge/forge.ts';
import {
  type ClusterReader,
  IS_NAMESPACED,
  type ListQuery,
  type LogQuery,
  type ObjectQuery,
} from '../../roles/ports/node-tools.ts';
import type { KubeClient } from './client.ts';

export interface ClusterReaderOptions {
  /** An empty list allows all namespaces. */
  readonly namespaces: readonly string[];
}

export interface ClusterReaderParts {
  /** Called at the first request. */
  readonly connect: () => Promise<Pick<KubeClient, 'read' | 'lines'>>;
}

const ALL_NAMESPACES = '';

const ObjectSchema = z.record(z.string(), z.unknown());
const PageSchema = z.object({
  metadata: z.object({ continue: z.string().optional() }),
  items: z.array(z.looseObject({ metadata: ObjectSchema })),
});

/** Limits of one list request. An object can be a megabyte, and the node may have little memory. */
const PAGE_SIZE = 100;
const MAX_OBJECTS = 2_000;
const MAX_LIST_CHARS = 16_000_000;
/** Only this much of the end of a log is kept. */
const MAX_LOG_CHARS = 1_000_000;
const TIMEOUT_MS = 20_000;

const RBAC_FIX =
  "Bind the role `mindmesh-cluster-reader` to this node's service account (see deploy/cluster-tools/rbac.yaml).";

/** Reads a cluster for the generals' tools. Sends only GET requests. */
export class KubeClusterReader implements ClusterReader {
  readonly #namespaces: readonly string[];
  readonly #connect: ClusterReaderParts['connect'];
  #client: Awaited<ReturnType<ClusterReaderParts['connect']>> | undefined;

  constructor({ namespaces }: ClusterReaderOptions, { connect }: ClusterReaderParts) {
    this.#namespaces = namespaces;
    this.#connect = connect;
  }

  list({ resource, namespace, labelSelector, fieldSelector }: ListQuery, outer: AbortSignal) {
    return this.#use(outer, async (client, signal): Promise<Listing<JsonObject>> => {
      const selectors = { ...(labelSelector && { labelSelector }), ...(fieldSelector && { fieldSelector }) };
      const items: JsonObject[] = [];
      let chars = 0;
      for (const scope of IS_NAMESPACED[resource] ? this.#resolveNamespaces(namespace) : [ALL_NAMESPACES]) {
        let next: string | undefined;
        do {
          if (items.length >= MAX_OBJECTS || chars >= MAX_LIST_CHARS) return { items, cut: true };
          const query = { ...selectors, limit: String(PAGE_SIZE), ...(next && { continue: next }) };
          const page = PageSchema.parse(await client.read({ resource, namespace: scope, query, signal }));
          const pruned = page.items.map(({ metadata: { managedFields: _, ...metadata }, ...rest }) => ({
            ...rest,
            metadata,
          }));
          items.push(...pruned);
          chars += JSON.stringify(pruned).length;
          next = page.metadata.continue;
        } while (next);
      }
      return { items, cut: false };
    });
  }

  get({ resource, namespace = '', name }: ObjectQuery, outer: AbortSignal): Promise<JsonObject> {
    return this.#use(outer, async (client, signal) => {
      if (IS_NAMESPACED[resource]) this.#assertReadable(namespace);
      return ObjectSchema.parse(await client.read({ resource, namespace, name, signal }));
    });
  }

  readLog({ namespace, pod, container, previous, lines }: LogQuery, outer: AbortSignal): Promise<Listing<string>> {
    return this.#use(outer, async (client, signal) => {
      this.#assertReadable(namespace);
      // `limitBytes` would cut off the newest lines.
      const query = { container, previous: String(previous), tailLines: String(lines), timestamps: 'true' };
      const items: string[] = [];
      let chars = 0;
      let cut = false;
      for await (const line of client.lines({ resource: 'pods', namespace, name: pod, part: 'log', query, signal })) {
        items.push(line.slice(0, MAX_LOG_CHARS));
        chars += items.at(-1)?.length ?? 0;
        for (; chars > MAX_LOG_CHARS; cut = true) chars -= items.shift()?.length ?? 0;
      }
      return { items, cut };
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
    work: (client: Pick<KubeClient, 'read' | 'lines'>, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    try {
      this.#client ??= await this.#connect();
      return await work(this.#client, AbortSignal.any([outer, AbortSignal.timeout(TIMEOUT_MS)]));
    } catch (cause) {
      const isRefused = hasCode(cause, 'cluster-refused');
      const problem = isRefused ? String(cause.facts.problem) : errorMessage(cause);
      const fix = isRefused && cause.facts.status === 403 ? RBAC_FIX : undefined;
      const facts = { service: 'Kubernetes', key: 'tools.kubernetes', problem };
      throw new MeshError('tool-failed', facts, { cause, fix: hasCode(cause, 'cluster-unknown') ? cause.fix : fix });
    }
  }
}
