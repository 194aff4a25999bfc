import { errorMessage } from '#protocols/errors.ts';
import type { EventId } from '#protocols/ids.ts';
import { RUN_KINDS } from '#protocols/work/run.ts';
import type { ObservedRunResource, RunResourceStatus, RunResources } from '#roles/ports/runs/run-resources.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { KubeClient, KubeRequest } from './client.ts';
import { ignoreKubeStatus } from './cluster-errors.ts';
import { Informer } from './informer.ts';
import {
  buildPhaseEvent,
  buildRunManifest,
  buildStatusPatch,
  FINALIZER,
  type RunObject,
  RunObjectSchema,
  toObservedResource,
  toRunKind,
} from './run-object.ts';

export interface KubeRunsOptions {
  /** How long the Job of a run is kept after its end, in milliseconds. */
  readonly keepMs: number;
}

export interface KubeRunsParts {
  readonly client: KubeClient;
  readonly runtime: Runtime;
}

const RESOURCES = { docs: 'docsruns', code: 'coderuns' } as const;

/** Shows runs as DocsRun and CodeRun objects of a Kubernetes cluster. */
export class KubeRuns implements RunResources {
  readonly #options: KubeRunsOptions;
  readonly #parts: KubeRunsParts;
  readonly #informers: readonly Informer<RunObject>[];
  /** Caches the parsed note of each object. */
  readonly #notes = new WeakMap<RunObject, { readonly note: ObservedRunResource | undefined }>();

  constructor(options: KubeRunsOptions, parts: KubeRunsParts) {
    this.#options = options;
    this.#parts = parts;
    this.#informers = RUN_KINDS.map(
      (kind) => new Informer({ resource: RESOURCES[kind], schema: RunObjectSchema }, parts),
    );
  }

  start(): void {
    for (const informer of this.#informers) informer.start();
  }

  stop(): void {
    for (const informer of this.#informers) informer.stop();
  }

  list(): readonly ObservedRunResource[] | undefined {
    return this.#all()?.flatMap((object) => this.#getRunNote(object) ?? []);
  }

  onChange(listener: () => void): void {
    for (const informer of this.#informers) informer.onChange(listener);
  }

  async hold({ eventId }: ObservedRunResource, signal: AbortSignal): Promise<void> {
    const object = this.#find(eventId);
    if (object) await this.#setFinalizers(object, [...new Set([...object.metadata.finalizers, FINALIZER])], signal);
  }

  async show(view: RunResourceStatus, signal: AbortSignal): Promise<void> {
    const object = this.#find(view.eventId) ?? (await this.#create(view, signal));
    if (object === undefined) return;
    const times = { now: this.#parts.runtime.wall(), keepMs: this.#options.keepMs };
    const status = buildStatusPatch(view, object, times);
    if (status) await this.#merge(object, { status }, { part: 'status', signal });
    if (view.phase !== object.status.phase) await this.#createEvent(object, view, signal);
    const { finalizers } = object.metadata;
    if (view.endedAt === undefined || !finalizers.includes(FINALIZER)) return;
    await this.#setFinalizers(
      object,
      finalizers.filter((each) => each !== FINALIZER),
      signal,
    );
  }

  #all(): readonly RunObject[] | undefined {
    const lists = this.#informers.map((informer) => informer.list());
    return lists.every((list) => list !== undefined) ? lists.flat() : undefined;
  }

  #find(eventId: EventId): RunObject | undefined {
    return this.#all()?.find((object) => this.#getRunNote(object)?.eventId === eventId);
  }

  #getRunNote(object: RunObject): ObservedRunResource | undefined {
    const { note } = this.#notes.get(object) ?? { note: toObservedResource(object) };
    this.#notes.set(object, { note });
    return note;
  }

  /**
   * Creates the object under the name of the run. A run that has ended gets no new one: its object was deleted on
   * purpose.
   */
  async #create(view: RunResourceStatus, signal: AbortSignal): Promise<RunObject | undefined> {
    if (view.run === undefined || view.endedAt !== undefined) return undefined;
    const resource = RESOURCES[view.task.kind];
    const write = this.#parts.client.create({ resource, signal }, buildRunManifest(view.run, view));
    // If the object exists already, the watch will report it in a moment.
    return ignoreKubeStatus(409, this.#applyWrite(write));
  }

  /** Failures are only logged, because the status has the same information. */
  async #createEvent(object: RunObject, view: RunResourceStatus, signal: AbortSignal): Promise<void> {
    const { client, runtime } = this.#parts;
    try {
      await client.create({ resource: 'events', signal }, buildPhaseEvent(object, view, runtime.wall()));
    } catch (error) {
      runtime.log.debug({ run: view.run, problem: errorMessage(error) }, 'cannot create Kubernetes event');
    }
  }

  async #setFinalizers(object: RunObject, finalizers: readonly string[], signal: AbortSignal): Promise<void> {
    await this.#merge(object, { metadata: { finalizers } }, { signal });
  }

  /** Ignores objects that have been deleted. */
  async #merge(
    { kind, metadata: { name } }: RunObject,
    patch: object,
    target: Pick<KubeRequest, 'part' | 'signal'>,
  ): Promise<void> {
    const write = this.#parts.client.merge({ resource: RESOURCES[toRunKind(kind)], name, ...target }, patch);
    await ignoreKubeStatus(404, this.#applyWrite(write));
  }

  async #applyWrite(write: Promise<unknown>): Promise<RunObject> {
    const response = await write;
    const object = RunObjectSchema.parse(response);
    this.#informers[RUN_KINDS.indexOf(toRunKind(object.kind))]?.applyWrite(response);
    return object;
  }
}
