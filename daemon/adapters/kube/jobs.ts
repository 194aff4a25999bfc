import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { compareText } from '#protocols/ids.ts';
import type { JobName, JobSpec, Jobs, ObservedJob } from '#roles/ports/runs/jobs.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { getClaimNames, isBlockingPod, isInGracePeriod, isPodActive } from './blocking-pod.ts';
import type { KubeClient, Resource } from './client.ts';
import { ignoreKubeStatus } from './cluster-errors.ts';
import { buildEditorManifests } from './editor-manifest.ts';
import { Informer } from './informer.ts';
import { checkJob } from './job-invariants.ts';
import {
  buildClaimManifest,
  buildContentManifests,
  buildJobManifest,
  buildOwnedMetadata,
  type JobSettings,
  parseJobLabels,
  RUN_LABEL,
} from './job-manifest.ts';
import { type JobProblemDetail, observeJob, trackWaitReason } from './job-state.ts';
import {
  type KubeEvent,
  KubeEventSchema,
  type KubeJob,
  KubeJobSchema,
  type KubePod,
  KubePodSchema,
} from './object-schemas.ts';
import { PodLog } from './pod-log.ts';
import { Workspaces } from './workspaces.ts';

export interface KubeJobsParts {
  readonly client: KubeClient;
  readonly runtime: Runtime;
}

const RUN_SELECTOR = { labelSelector: RUN_LABEL };
/** A Job does not report that its Pod was rejected; an event does. */
const FAILED_CREATE_SELECTOR = { fieldSelector: 'involvedObject.kind=Job,reason=FailedCreate' };
/** Poll interval for the start or end of a job. */
const POLL_MS = 500;

/** The password is never typed by hand, so it can be long. */
const PASSWORD_BYTES = 24;

/** Runs coding agents as Jobs of a Kubernetes cluster. */
export class KubeJobs implements Jobs {
  readonly #settings: JobSettings;
  readonly #parts: KubeJobsParts;
  readonly #workspaces: Workspaces;
  readonly #jobs: Informer<KubeJob>;
  readonly #pods: Informer<KubePod>;
  readonly #refusals: Informer<KubeEvent>;
  /** Why each job is waiting, by job name. */
  #waitReasons: ReadonlyMap<string, JobProblemDetail> = new Map();
  readonly #creating = new Set<string>();

  constructor(settings: JobSettings, parts: KubeJobsParts) {
    this.#settings = settings;
    this.#parts = parts;
    this.#workspaces = new Workspaces(parts);
    this.#jobs = new Informer({ resource: 'jobs', query: RUN_SELECTOR, schema: KubeJobSchema }, parts);
    this.#pods = new Informer({ resource: 'pods', query: RUN_SELECTOR, schema: KubePodSchema }, parts);
    this.#refusals = new Informer(
      { resource: 'events', query: FAILED_CREATE_SELECTOR, schema: KubeEventSchema },
      parts,
    );
    this.#pods.onChange(() => this.#recordWaitReasons());
  }

  start(): void {
    for (const informer of [this.#jobs, this.#pods, this.#refusals]) informer.start();
  }

  stop(): void {
    for (const informer of [this.#jobs, this.#pods, this.#refusals]) informer.stop();
  }

  list(): readonly ObservedJob[] | undefined {
    const jobs = this.#jobs.list();
    if (jobs === undefined || this.#pods.list() === undefined) return undefined;
    const pods = this.#newestPods();
    return jobs.flatMap((job) => this.#observe(job, pods) ?? []);
  }

  onChange(listener: () => void): void {
    for (const informer of [this.#jobs, this.#pods, this.#refusals]) informer.onChange(listener);
  }

  /**
   * Creates the Job before its other objects, so that they belong to it from the start and are deleted with it, even if
   * this node is killed in between.
   */
  async create(jobSpec: JobSpec, signal: AbortSignal): Promise<void> {
    const { claim, job: manifest } = this.manifests(jobSpec);
    // Two agents in one workspace would interfere with each other.
    while (this.#hasBlockingPod(jobSpec)) await delay(POLL_MS, undefined, { signal });
    this.#creating.add(jobSpec.name);
    try {
      const isNew = claim !== undefined && (await this.#workspaces.open(claim, signal));
      const created = await this.#createIfAbsent('jobs', manifest, signal);
      const job = created ?? (await this.#parts.client.read({ resource: 'jobs', name: jobSpec.name, signal }));
      this.#jobs.applyWrite(job);
      const { metadata, spec } = KubeJobSchema.parse(job);
      if (spec.suspend) await this.#unsuspend(jobSpec, metadata.uid, signal);
      if (isNew) await this.#workspaces.prune(this.#claimsInUse().add(claim.metadata.name), signal);
    } catch (error) {
      if (!hasCode(error, 'cluster-refused')) throw error;
      const { problem, fix } = error.facts;
      throw new MeshError('job-refused', { job: jobSpec.name, problem: `${problem} (${fix})` }, { cause: error });
    } finally {
      this.#creating.delete(jobSpec.name);
    }
  }

  /**
   * Returns the objects that `create` would make, except the ConfigMap and Secret with the job's contents.
   * @throws MeshError `job-refused`
   */
  manifests(jobSpec: JobSpec) {
    const job = buildJobManifest(jobSpec, this.#settings);
    checkJob(job, jobSpec, this.#settings);
    return { job, ...(jobSpec.workspace && { claim: buildClaimManifest(jobSpec.workspace, this.#settings) }) };
  }

  async remove(name: JobName, signal: AbortSignal): Promise<void> {
    await ignoreKubeStatus(404, this.#parts.client.remove({ resource: 'jobs', name, signal }));
  }

  async *output(
    name: JobName,
    { follow, signal }: { readonly follow: boolean; readonly signal: AbortSignal },
  ): AsyncGenerator<string> {
    for (let log: PodLog | undefined; ;) {
      const job = this.#jobs.get(name);
      const pods = this.#newestPods();
      const state = job && this.#observe(job, pods)?.state;
      if (state === undefined)
        throw new MeshError(
          'not-found',
          { what: 'job', id: name },
          { fix: 'The Job was deleted. Run `mindmesh runs output RUN` to see the stored output.' },
        );
      const pod = pods.get(name);
      if (pod && pod.status.phase !== 'Pending') log ??= new PodLog(pod.metadata.name, this.#parts);
      // An agent that is being terminated reports in its last lines what it has saved.
      const isTerminating = pod !== undefined && isInGracePeriod(pod, this.#parts.runtime.wall());
      if (log) yield* log.lines({ follow: follow || isTerminating, signal });
      if (!follow || state === 'succeeded' || state === 'failed') return;
      await delay(POLL_MS, undefined, { signal });
    }
  }

  #observe(job: KubeJob, pods: ReadonlyMap<string, KubePod>): ObservedJob | undefined {
    const { name, uid } = job.metadata;
    const isCreating = this.#creating.has(name);
    const refusals = this.#refusals.list()?.filter(({ involvedObject }) => involvedObject.uid === uid);
    const objects = {
      job,
      pod: pods.get(name),
      refusal: refusals?.at(-1)?.message,
      waited: this.#waitReasons.get(name),
    };
    return observeJob(objects, { now: this.#parts.runtime.wall(), settings: this.#settings, isCreating });
  }

  #recordWaitReasons(): void {
    const pods = this.#newestPods();
    const forDeletedPods = [...this.#waitReasons].filter(
      ([name]) => !pods.has(name) && this.#jobs.get(name) !== undefined,
    );
    const forLivePods = [...pods].map(
      ([name, pod]) => [name, trackWaitReason(this.#waitReasons.get(name), pod, { settings: this.#settings })] as const,
    );
    this.#waitReasons = new Map(
      [...forDeletedPods, ...forLivePods].flatMap(([name, wait]) => (wait ? [[name, wait]] : [])),
    );
  }

  /** The newest Pod of each job, by job name. */
  #newestPods(): ReadonlyMap<string, KubePod> {
    const pods = (this.#pods.list() ?? []).toSorted((a, b) =>
      compareText(a.metadata.creationTimestamp, b.metadata.creationTimestamp),
    );
    return new Map(pods.map((pod) => [parseJobLabels(pod.metadata.labels)?.name ?? '', pod]));
  }

  #hasBlockingPod(jobSpec: JobSpec): boolean {
    const now = this.#parts.runtime.wall();
    return (this.#pods.list() ?? []).some((pod) => isBlockingPod(pod, jobSpec, now));
  }

  #claimsInUse(): Set<string> {
    return new Set((this.#pods.list() ?? []).filter(isPodActive).flatMap(getClaimNames));
  }

  async #unsuspend(jobSpec: JobSpec, uid: string, signal: AbortSignal): Promise<void> {
    const { configMap, secret } = buildContentManifests(jobSpec, uid);
    await Promise.all([
      this.#createIfAbsent('configmaps', configMap, signal),
      this.#createIfAbsent('secrets', secret, signal),
      this.#createEditor(jobSpec, uid, signal),
    ]);
    const job = { resource: 'jobs', name: jobSpec.name, signal } as const;
    this.#jobs.applyWrite(await this.#parts.client.merge(job, { spec: { suspend: false } }));
  }

  async #createEditor(jobSpec: JobSpec, uid: string, signal: AbortSignal): Promise<void> {
    if (this.#settings.editor?.enabled !== 'on') return;
    const password = randomBytes(PASSWORD_BYTES).toString('base64url');
    const { secret, service } = buildEditorManifests(buildOwnedMetadata(jobSpec, uid), password);
    await Promise.all([
      this.#createIfAbsent('secrets', secret, signal),
      this.#createIfAbsent('services', service, signal),
    ]);
  }

  /** Returns undefined if an object of that name already exists. */
  async #createIfAbsent(resource: Resource, manifest: object, signal: AbortSignal): Promise<unknown> {
    return ignoreKubeStatus(409, this.#parts.client.create({ resource, signal }, manifest));
  }
}
