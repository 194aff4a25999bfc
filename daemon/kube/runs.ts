import { messageOf } from '../../protocols/errors.ts';
import type { EventId } from '../../protocols/ids.ts';
import { RUN_KINDS } from '../../protocols/run.ts';
import type { RunBoard, RunNote, ShownRun } from '../../roles/ports/run-resources.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import type { KubeClient, KubeRequest } from './client.ts';
import { Informer } from './informer.ts';
import { isRefusal } from './refusals.ts';
import {
  FINALIZER,
  kindOf,
  phaseEvent,
  type RunObject,
  RunObjectSchema,
  runManifest,
  runNoteOf,
  statusChange,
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
export class KubeRuns implements RunBoard {
  readonly #options: KubeRunsOptions;
  readonly #parts: KubeRunsParts;
  readonly #objects: readonly Informer<RunObject>[];
  /** Caches the parsed note of each object. */
  readonly #notes = new WeakMap<RunObject, { readonly note: RunNote | undefined }>();

  constructor(options: KubeRunsOptions, parts: KubeRunsParts) {
    this.#options = options;
    this.#parts = parts;
    this.#objects = RUN_KINDS.map(
      (kind) => new Informer({ resource: RESOURCES[kind], schema: RunObjectSchema }, parts),
    );
  }

  start(): void {
    for (const informer of this.#objects) informer.start();
  }

  stop(): void {
    for (const informer of this.#objects) informer.stop();
  }

  list(): readonly RunNote[] | undefined {
    return this.#all()?.flatMap((object) => this.#runNoteOf(object) ?? []);
  }

  onChange(listener: () => void): void {
    for (const informer of this.#objects) informer.onChange(listener);
  }

  async hold({ eventId }: RunNote, signal: AbortSignal): Promise<void> {
    const object = this.#find(eventId);
    if (object) await this.#setFinalizers(object, [...new Set([...object.metadata.finalizers, FINALIZER])], signal);
  }

  async show(shown: ShownRun, signal: AbortSignal): Promise<void> {
    const object = this.#find(shown.eventId) ?? (await this.#create(shown, signal));
    if (object === undefined) return;
    const times = { now: this.#parts.runtime.wall(), keepMs: this.#options.keepMs };
    const status = statusChange(shown, object, times);
    if (status) await this.#merge(object, { status }, { part: 'status', signal });
    if (shown.phase !== object.status.phase) await this.#createEvent(object, shown, signal);
    const { finalizers } = object.metadata;
    if (shown.endedAt === undefined || !finalizers.includes(FINALIZER)) return;
    await this.#setFinalizers(
      object,
      finalizers.filter((each) => each !== FINALIZER),
      signal,
    );
  }

  #all(): readonly RunObject[] | undefined {
    const lists = this.#objects.map((informer) => informer.list());
    return lists.every((list) => list !== undefined) ? lists.flat() : undefined;
  }

  #find(eventId: EventId): RunObject | undefined {
    return this.#all()?.find((object) => this.#runNoteOf(object)?.eventId === eventId);
  }

  #runNoteOf(object: RunObject): RunNote | undefined {
    const { note } = this.#notes.get(object) ?? { note: runNoteOf(object) };
    this.#notes.set(object, { note });
    return note;
  }

  /**
   * Creates the object under the name of the run. A run that has ended gets no new one: its object was deleted on
   * purpose.
   */
  async #create(shown: ShownRun, signal: AbortSignal): Promise<RunObject | undefined> {
    if (shown.run === undefined || shown.endedAt !== undefined) return undefined;
    const resource = RESOURCES[shown.task.kind];
    try {
      return this.#applyWrite(await this.#parts.client.create({ resource, signal }, runManifest(shown.run, shown)));
    } catch (error) {
      // The object exists already, and the watch will report it in a moment.
      if (isRefusal(error, 409)) return undefined;
      throw error;
    }
  }

  /** Failures are only logged, because the status has the same information. */
  async #createEvent(object: RunObject, shown: ShownRun, signal: AbortSignal): Promise<void> {
    const { client, runtime } = this.#parts;
    try {
      await client.create({ resource: 'events', signal }, phaseEvent(object, shown, runtime.wall()));
    } catch (error) {
      runtime.log.debug({ run: shown.run, problem: messageOf(error) }, 'Kubernetes event could not be created');
    }
  }

  async #setFinalizers(object: RunObject, finalizers: readonly string[], signal: AbortSignal): Promise<void> {
    await this.#merge(object, { metadata: { finalizers } }, { signal });
  }

  /** Ignores objects that have been deleted. */
  async #merge(
    { kind, metadata: { name } }: RunObject,
    change: object,
    target: Pick<KubeRequest, 'part' | 'signal'>,
  ): Promise<void> {
    try {
      this.#applyWrite(await this.#parts.client.merge({ resource: RESOURCES[kindOf(kind)], name, ...target }, change));
    } catch (error) {
      if (!isRefusal(error, 404)) throw error;
    }
  }

  #applyWrite(answer: unknown): RunObject {
    const object = RunObjectSchema.parse(answer);
    this.#objects[RUN_KINDS.indexOf(kindOf(object.kind))]?.applyWrite(answer);
    return object;
  }
}
