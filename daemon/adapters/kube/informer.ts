import * as z from 'zod';
import { exponentialBackoff } from '#lib/backoff.ts';
import { sleep } from '#lib/sleep.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { SYSTEM_TIMERS } from '../network/timers.ts';
import type { KubeClient, Resource } from './client.ts';
import { toClusterError } from './cluster-errors.ts';

/** The fields that the informer needs of every object. */
export interface KubeObject {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
}

export interface InformerOptions<T extends KubeObject> {
  readonly resource: Resource;
  /** Selectors: `labelSelector`, `fieldSelector`. */
  readonly query?: Readonly<Record<string, string>>;
  /** Reduces an object to the fields that are needed. Whole objects would take up most of a node's memory. */
  readonly schema: z.ZodType<T>;
}

export interface InformerParts {
  readonly client: KubeClient;
  readonly runtime: Pick<Runtime, 'random' | 'log'>;
}

const ListSchema = z.object({ metadata: z.object({ resourceVersion: z.string() }), items: z.array(z.unknown()) });
const EventSchema = z.object({
  type: z.enum(['ADDED', 'MODIFIED', 'DELETED', 'BOOKMARK', 'ERROR']),
  object: z.looseObject({ code: z.int().optional() }),
});
const VersionSchema = z.object({ metadata: z.object({ resourceVersion: z.string() }) });

/**
 * The server ends a watch after this time, and the objects are listed again. Only a new list reveals that etcd was
 * restored from a backup: the server accepts a watch from a version in the future and stays silent until the cluster
 * reaches it. https://github.com/kubernetes/kubernetes/issues/107457
 */
const WATCH_TIMEOUT_S = 60;
const WATCH_DEADLINE_MS = (WATCH_TIMEOUT_S + 15) * 1_000;
const INITIAL_BACKOFF_MS = 100;
/** A longer backoff would delay noticing that the API server is back. */
const MAX_BACKOFF_MS = 5_000;
/** Consecutive failures for each warning. */
const FAILURES_BEFORE_WARNING = 6;

/**
 * Caches all objects of one kind: lists them, watches for changes, and relists whenever the connection ends. The
 * library's informer stops at the first error other than 410 and cannot be stopped while it lists.
 */
export class Informer<T extends KubeObject> {
  readonly #options: InformerOptions<T>;
  readonly #parts: InformerParts;
  readonly #listeners: (() => void)[] = [];
  readonly #stopped = new AbortController();
  #objects = new Map<string, T>();
  #hasSynced = false;
  /** Version up to which all changes have been received. */
  #version: string | undefined;
  #watchController = new AbortController();

  constructor(options: InformerOptions<T>, parts: InformerParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /** Returns undefined until the first list has arrived. */
  list(): readonly T[] | undefined {
    return this.#hasSynced ? [...this.#objects.values()] : undefined;
  }

  get(name: string): T | undefined {
    return this.#objects.get(name);
  }

  /** Calls the listener after the first list and after each change. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Applies the API server's response to a write of this node, before the watch reports the change. */
  applyWrite(response: unknown): void {
    const object = this.#options.schema.parse(response);
    if (this.#version === undefined || isNewer(object, stubWithVersion(this.#version))) this.#apply(false, object);
    // The watch has already reported this version, and the object may have been deleted since; or the cluster's
    // resource versions were reset. A relist shows which.
    else if (this.get(object.metadata.name) === undefined) this.#watchController.abort();
  }

  start(): void {
    void this.#listAndWatch(this.#stopped.signal);
  }

  stop(): void {
    this.#stopped.abort();
  }

  async #listAndWatch(stopped: AbortSignal): Promise<void> {
    for (let failures = 0; !stopped.aborted;) {
      this.#watchController = new AbortController();
      const { signal: outdated } = this.#watchController;
      try {
        this.#version = await this.#relist(stopped);
        await this.#watch(this.#version, AbortSignal.any([stopped, outdated, AbortSignal.timeout(WATCH_DEADLINE_MS)]));
        failures = 0;
      } catch (error) {
        if (stopped.aborted) return;
        if (outdated.aborted) continue;
        failures += 1;
        this.#log(error, failures);
      }
      const maxDelayMs = exponentialBackoff(failures, INITIAL_BACKOFF_MS, MAX_BACKOFF_MS);
      await sleep(SYSTEM_TIMERS, maxDelayMs * this.#parts.runtime.random(), stopped);
    }
  }

  async #relist(signal: AbortSignal): Promise<string> {
    const { resource, query = {}, schema } = this.#options;
    const before = new Set(this.#objects.values());
    const { metadata, items } = ListSchema.parse(await this.#parts.client.read({ resource, query, signal }));
    const objects = items.map((item) => schema.parse(item));
    const isLater = (cached: T) => !before.has(cached) && isNewer(cached, stubWithVersion(metadata.resourceVersion));
    const writtenMeanwhile = [...this.#objects.values()].filter(isLater);
    this.#objects = new Map([...objects, ...writtenMeanwhile].map((object) => [object.metadata.name, object]));
    this.#hasSynced = true;
    this.#notify();
    return metadata.resourceVersion;
  }

  async #watch(version: string, signal: AbortSignal): Promise<void> {
    const { resource, query } = this.#options;
    const watchQuery = {
      watch: 'true',
      resourceVersion: version,
      allowWatchBookmarks: 'true',
      timeoutSeconds: `${WATCH_TIMEOUT_S}`,
    };
    for await (const line of this.#parts.client.lines({ resource, query: { ...query, ...watchQuery }, signal })) {
      const { type, object } = EventSchema.parse(JSON.parse(line));
      if (type === 'ERROR') throw toClusterError(`watch ${resource}`, object.code ?? 500, JSON.stringify(object));
      this.#version = VersionSchema.parse(object).metadata.resourceVersion;
      if (type !== 'BOOKMARK') this.#apply(type === 'DELETED', this.#options.schema.parse(object));
    }
  }

  #apply(isDeleted: boolean, object: T): void {
    const { name } = object.metadata;
    if (!isNewer(object, this.get(name))) return;
    if (isDeleted) this.#objects.delete(name);
    else this.#objects.set(name, object);
    this.#notify();
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }

  #log(error: unknown, failures: number): void {
    const { log } = this.#parts.runtime;
    const facts = { resource: this.#options.resource, failures, problem: errorMessage(error) };
    const retryMs = FAILURES_BEFORE_WARNING * MAX_BACKOFF_MS;
    if (failures % FAILURES_BEFORE_WARNING === 0)
      log.warn({ ...facts, retryMs }, 'Kubernetes watch keeps failing; will retry');
    else log.debug(facts, 'Kubernetes watch interrupted');
  }
}

/**
 * Resource versions of one kind are increasing integers:
 * https://kubernetes.io/docs/reference/using-api/api-concepts/#resource-versions
 */
function isNewer(object: KubeObject, other: KubeObject | undefined): boolean {
  return other === undefined || BigInt(object.metadata.resourceVersion) > BigInt(other.metadata.resourceVersion);
}

function stubWithVersion(resourceVersion: string): KubeObject {
  return { metadata: { name: '', resourceVersion } };
}
