import type { JobProblem, SeenJob } from '../../roles/ports/jobs.ts';
import { type JobSettings, jobOfLabels } from './job-manifest.ts';
import { remedyFor } from './refusals.ts';
import type { SeenCondition, SeenContainer, SeenJobObject, SeenPod } from './seen-objects.ts';

export interface JobObjects {
  readonly job: SeenJobObject;
  /** The newest Pod of the job. */
  readonly pod?: SeenPod | undefined;
  /** The reason why the cluster refuses its Pod, in the words of the cluster. */
  readonly refusal?: string | undefined;
  /** The last known reason why its Pod was waiting. The final state of a Pod that never started does not show it. */
  readonly waited?: Problem | undefined;
}

export interface JobContext {
  /** Wall clock, in milliseconds; used only for comparison with times of the cluster. */
  readonly now: number;
  readonly settings: Pick<JobSettings, 'image' | 'memoryLimit' | 'editor'>;
  /** This process is creating the job now, however long that takes. */
  readonly isCreating?: boolean;
}

export type Problem = NonNullable<SeenJob['problem']>;
type State = Pick<SeenJob, 'state' | 'problem'>;

/**
 * Time that a node needs to create a Job and release it. If another node has not released it by then, that node was
 * killed or is no longer the leader, and the current leader creates the next one. Nodes that do not lead may briefly
 * take a slow creation for a lost job.
 */
const CREATION_DEADLINE_MS = 10_000;
/** Added to the time that a Pod was given to terminate. */
const UNREACHABLE_MS = 30_000;

/**
 * Derives the state of a job from its objects in the cluster. Returns undefined if the Job does not belong to a run.
 */
export function seenJob(objects: JobObjects, context: JobContext): SeenJob | undefined {
  const { job, pod } = objects;
  const which = jobOfLabels(job.metadata.labels);
  if (which?.name !== job.metadata.name) return undefined;
  const ended = terminatedOf(pod);
  return {
    ...which,
    ...jobStateOf(objects, context),
    ...(ended && { exitCode: ended.exitCode }),
    ...(ended?.message && hasBegun(ended) && { left: ended.message }),
  };
}

export function jobStateOf(objects: JobObjects, context: JobContext): State {
  const { job, pod } = objects;
  const { conditions } = job.status;
  if (isTrue(conditions, 'Complete') || isTrue(conditions, 'SuccessCriteriaMet')) return { state: 'succeeded' };
  const failure = isTrue(conditions, 'Failed') ?? isTrue(conditions, 'FailureTarget');
  if (failure) return { state: 'failed', problem: whyFailed(failure, objects, context) };
  const loss = whyLost(objects, context);
  if (loss) return { state: 'failed', problem: { reason: 'lost', message: loss } };
  // The Pod has ended, and its Job will soon report the result.
  if (pod && pod.status.phase !== 'Pending') return { state: 'running' };
  const problem = whyWaiting(objects, context);
  return { state: 'pending', ...(problem && { problem }) };
}

function whyFailed(failure: SeenCondition, objects: JobObjects, context: JobContext): Problem {
  const { pod } = objects;
  const ended = terminatedOf(pod);
  if (failure.reason === 'DeadlineExceeded') {
    const waited = whyWaiting(objects, context) ?? objects.waited;
    if (waited) return { ...waited, message: `it did not begin before its deadline: ${waited.message}` };
    return problem('deadline', 'it was not done before its deadline: give it longer with jobs.deadline, or less to do');
  }
  if (ended?.reason === 'OOMKilled') {
    const { memoryLimit } = context.settings;
    return problem('memory', `it wanted more memory than ${memoryLimit}: raise jobs.memoryLimit (JOB_MEMORY_LIMIT)`);
  }
  const disruption = whyDisrupted(failure, pod);
  if (disruption) return problem('lost', `its machine gave it up: ${disruption}`);
  // The Pod of a job that ended normally remains as long as its Job.
  if (ended === undefined || pod?.metadata.deletionTimestamp !== undefined) {
    return problem('lost', 'somebody removed its Pod while it worked');
  }
  if (!hasBegun(ended)) return whyNotBegun(ended.message ?? ended.reason, context);
  return problem('exit', `its agent ended with exit code ${ended.exitCode}: its output says why`);
}

/** Condition of a Pod that was evicted, or whose machine is being drained or is gone. */
const DISRUPTED = 'DisruptionTarget';

/**
 * Returns the reason of an eviction. The Pod may be gone before its Job is seen to have failed; then only the message
 * of the Job's failure policy names the condition.
 */
function whyDisrupted({ message }: SeenCondition, pod: SeenPod | undefined): string | undefined {
  const disruption = pod && isTrue(pod.status.conditions, DISRUPTED);
  if (disruption) return pod.status.message || disruption.message;
  return message.includes(DISRUPTED) ? message : undefined;
}

/**
 * Reasons of containers that containerd or another runtime could not start. Most start on the next attempt, because
 * their machine was overloaded.
 */
const START_FAILURES = ['StartError', 'ContainerCannotRun'];

/**
 * Error of runc if the image lacks the program or the program is not executable. The job cannot start on any other
 * machine either.
 */
const EXEC_FAILED = /container process: exec/;

function whyNotBegun(said: string, { settings }: JobContext): Problem {
  if (!EXEC_FAILED.test(said)) return problem('lost', `its machine could not begin it: ${said}`);
  return problem(
    'image',
    `${settings.image} cannot begin an agent: set jobs.image (JOB_IMAGE) to one that can (${said})`,
  );
}

function hasBegun({ reason }: { readonly reason: string }): boolean {
  return !START_FAILURES.includes(reason);
}

function whyLost({ job, pod }: JobObjects, { now, isCreating = false }: JobContext): string | undefined {
  if (job.spec.suspend && !isCreating && now - Date.parse(job.metadata.creationTimestamp) > CREATION_DEADLINE_MS) {
    return 'it was never begun: the node that made it ended meanwhile';
  }
  const { deletionTimestamp } = pod?.metadata ?? {};
  if (deletionTimestamp === undefined || now - Date.parse(deletionTimestamp) < UNREACHABLE_MS) return undefined;
  return `the machine ${pod?.spec.nodeName} does not answer any more`;
}

const NO_IMAGE = ['ErrImagePull', 'ImagePullBackOff', 'InvalidImageName', 'ErrImageNeverPull', 'RegistryUnavailable'];
/** States that every Pod passes through while it starts. */
const STARTING = ['', 'ContainerCreating', 'PodInitializing'];

function whyWaiting(
  { pod, refusal }: Pick<JobObjects, 'pod' | 'refusal'>,
  { settings }: Pick<JobContext, 'settings'>,
): Problem | undefined {
  if (pod === undefined) return refusal === undefined ? undefined : unplaceable(refusal);
  const { containerStatuses, initContainerStatuses } = pod.status;
  const agent = `${settings.image} cannot be had: set jobs.image (JOB_IMAGE) to one that can`;
  const editor = `${settings.editor?.image} of its editor cannot be had: set jobs.editor.image to one that can, or jobs.editor.enabled to off`;
  const held = whyHeld(initContainerStatuses[0], editor) ?? whyHeld(containerStatuses[0], agent);
  if (held) return held;
  const placed = pod.status.conditions.find(({ type }) => type === 'PodScheduled');
  return placed?.status === 'False' ? unplaceable(placed.message || placed.reason) : undefined;
}

/**
 * Returns why the agent of a Pod is waiting, or was waiting until the Pod was deleted. @param before the result for the
 * previous change
 */
export function lastWait(
  before: Problem | undefined,
  pod: SeenPod,
  context: Pick<JobContext, 'settings'>,
): Problem | undefined {
  return whyWaiting({ pod }, context) ?? (pod.metadata.deletionTimestamp === undefined ? undefined : before);
}

/** @param noImage the explanation to use if the image is the reason */
function whyHeld(container: SeenContainer | undefined, noImage: string): Problem | undefined {
  const { waiting } = container?.state ?? {};
  if (waiting === undefined || STARTING.includes(waiting.reason)) return undefined;
  const said = waiting.message || waiting.reason;
  return NO_IMAGE.includes(waiting.reason) ? problem('image', `the image ${noImage} (${said})`) : unplaceable(said);
}

function unplaceable(said: string): Problem {
  return problem('unplaceable', `the cluster does not take it: ${said}. ${remedyFor(said, '')}`.trimEnd());
}

function problem(reason: JobProblem, message: string): Problem {
  return { reason, message };
}

function isTrue(conditions: readonly SeenCondition[], wanted: string): SeenCondition | undefined {
  return conditions.find(({ type, status }) => type === wanted && status === 'True');
}

function terminatedOf(pod: SeenPod | undefined) {
  return pod?.status.containerStatuses[0]?.state.terminated;
}
