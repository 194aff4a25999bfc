import { readObject, readText } from '#lib/fields.ts';
import { ignoreError } from '#lib/ignore-error.ts';
import type { JsonObject } from '#lib/json.ts';
import {
  type ClusterKind,
  type ClusterList,
  type ClusterLocation,
  type ClusterReader,
  type Discovery,
  formatKind,
  type ListQuery,
  type ObjectQuery,
  type ValueRule,
} from '#roles/ports/node-tools.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { ClusterMask } from './cluster-mask.ts';
import { listPodSecrets } from './pod-secrets.ts';
import { omitTerminationMessages } from './termination.ts';

/** The time for reading Pods only to learn their secrets. */
export const LEARN_MS = 5_000;
/** For more namespaces, one list of all Pods is cheaper. */
const MAX_LISTS = 5;

/** Reads a cluster for one call of a tool. Its `redact` also masks the secrets of every Pod and workload that it read. */
export class MaskedReader implements ClusterReader {
  readonly redact: Redact;
  /** Otherwise Pods have no termination messages, which are logs too. */
  readonly readsLogs: boolean;
  readonly showValues: readonly ValueRule[];
  readonly #cluster: ClusterReader;
  readonly #mask: ClusterMask;
  /** Namespaces of the statuses and events that were read. */
  readonly #quoted = new Set<string>();
  /** Namespaces whose Pods were requested. An empty one stands for all. */
  readonly #known = new Set<string>();

  constructor(cluster: ClusterReader, { redact, readsLogs }: { readonly redact: Redact; readonly readsLogs: boolean }) {
    this.#cluster = cluster;
    this.#mask = new ClusterMask(redact);
    this.readsLogs = readsLogs;
    this.redact = this.#mask.redact;
    this.showValues = cluster.showValues;
  }

  get location(): ClusterLocation | undefined {
    return this.#cluster.location;
  }

  async list(query: ListQuery, signal: AbortSignal): Promise<ClusterList> {
    const isPods = this.#notePods(query);
    const list = await this.#cluster.list(query, signal);
    return { ...list, items: list.items.map((item) => this.#admit(item, isPods)) };
  }

  async get(query: ObjectQuery, signal: AbortSignal): Promise<JsonObject> {
    const isPods = this.#notePods(query);
    return this.#admit(await this.#cluster.get(query, signal), isPods);
  }

  /** A status or an event may quote a secret of a Pod, so this reads the Pods beside those that were read without them. */
  async learnSecrets(signal: AbortSignal): Promise<void> {
    const missing = this.#known.has('') ? [] : [...this.#quoted.difference(this.#known)].filter(Boolean);
    await Promise.all(
      (missing.length > MAX_LISTS ? [undefined] : missing).map((namespace) =>
        ignoreError(
          this.list({ resource: 'pods', namespace }, this.withDeadline(signal, LEARN_MS)),
          () => !signal.aborted,
        ),
      ),
    );
  }

  discover(maxAgeMs: number, signal: AbortSignal): Promise<Discovery> {
    return this.#cluster.discover(maxAgeMs, signal);
  }

  isGranted(kind: ClusterKind): boolean {
    return this.#cluster.isGranted(kind);
  }

  withDeadline(signal: AbortSignal, ms: number): AbortSignal {
    return this.#cluster.withDeadline(signal, ms);
  }

  readonly streamLog: ClusterReader['streamLog'] = (...args) => this.#cluster.streamLog(...args);

  readonly searchLines: ClusterReader['searchLines'] = (...args) => this.#cluster.searchLines(...args);

  /** @returns whether the query is for Pods */
  #notePods({ resource, namespace = '' }: ListQuery | ObjectQuery): boolean {
    const isPods = (typeof resource === 'string' ? resource : formatKind(resource)) === 'pods';
    if (isPods) this.#known.add(namespace);
    return isPods;
  }

  #admit(object: JsonObject, isPod: boolean): JsonObject {
    this.#mask.learn(listPodSecrets(object, this.showValues));
    if ('message' in object || Object.keys(readObject(object, 'status')).length > 0)
      this.#quoted.add(readText(object, 'metadata.namespace'));
    return isPod && !this.readsLogs ? omitTerminationMessages(object) : object;
  }
}
