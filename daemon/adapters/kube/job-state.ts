import type { JobProblem, ObservedJob } from '#roles/ports/runs/jobs.ts';
import { findRemedy } from './cluster-errors.ts';
import { type JobSettings, parseJobLabels } from './job-manifest.ts';
import type { KubeCondition, KubeContainerStatus, KubeJob, KubePod } from './object-schemas.ts';
import { COPY_AGENT } from './repository-image.ts';

export interface JobObjects {
  readonly job: KubeJob;
  /** The newest Pod of the job. */
  readonly pod?: KubePod;
  /** The cluster's message if it rejects the Pod. */
  readonly refusal?: string;
  /** The last known reason why its Pod was waiting. The final state of a Pod that never started does not show it. */
  readonly waited?: JobProblemDetail;
}

export interface JobContext {
  /** Wall clock, in milliseconds; used only for comparison with times of the cluster. */
  readonly now: number;
  readonly settings: Pick<JobSettings, 'image' | 'memoryLimit' | 'editor'>;
  /** This process is creating the job now, however long that takes. */
  readonly isCreating?: boolean;
}

export type JobProblemDetail = NonNullable<ObservedJob['problem']>;
type JobStatus = Pick<ObservedJob, 'state' | 'problem'>;

/**
 * Time that a node needs to create a Job and unsuspend it. If another node has not unsuspended it by then, that node
 * was killed or is no longer the leader, and the current leader creates the next one. Followers may briefly mistake a
 * slow creation for a lost job.
 */
const CREATION_DEADLINE_MS = 10_000;
/** Added to the termination grace period of a Pod. */
const TERMINATION_MARGIN_MS = 30_000;

/**
 * Derives the state of a job from its objects in the cluster. Returns undefined if the Job does not belong to a run.
 */
export function observeJob(objects: JobObjects, context: JobContext): ObservedJob | undefined {
  const { job, pod } = objects;
  const identity = parseJobLabels(job.metadata.labels);
  if (identity?.name !== job.metadata.name) return undefined;
  const terminated = getTerminatedState(pod);
  return {
    ...identity,
    ...deriveJobState(objects, context),
    ...(terminated && { exitCode: terminated.exitCode }),
    ...(terminated?.message && hasStarted(terminated) && { left: terminated.message }),
  };
}

export function deriveJobState(objects: JobObjects, context: JobContext): JobStatus {
  const { job, pod } = objects;
  const { conditions } = job.status;
  if (findTrueCondition(conditions, 'Complete') || findTrueCondition(conditions, 'SuccessCriteriaMet'))
    return { state: 'succeeded' };
  const failure = findTrueCondition(conditions, 'Failed') ?? findTrueCondition(conditions, 'FailureTarget');
  if (failure) return { state: 'failed', problem: explainFailure(failure, objects, context) };
  const loss = explainLoss(objects, context);
  if (loss) return { state: 'failed', problem: { reason: 'lost', message: loss } };
  // The Pod has ended, and its Job will soon report the result.
  if (pod && pod.status.phase !== 'Pending') return { state: 'running' };
  const problem = explainWait(objects, context);
  return { state: 'pending', problem };
}

function explainFailure(failure: KubeCondition, objects: JobObjects, context: JobContext): JobProblemDetail {
  const { pod } = objects;
  const terminated = getTerminatedState(pod);
  if (failure.reason === 'DeadlineExceeded') {
    const waitReason = explainWait(objects, context) ?? objects.waited;
    if (waitReason)
      return { ...waitReason, message: `the Job did not start before its deadline: ${waitReason.message}` };
    return problem('deadline', 'the Job exceeded its deadline: raise jobs.deadline, or split the task');
  }
  if (terminated?.reason === 'OOMKilled') {
    const { memoryLimit } = context.settings;
    return problem(
      'memory',
      `the agent exceeded its memory limit of ${memoryLimit} (OOMKilled): raise jobs.memoryLimit (JOB_MEMORY_LIMIT)`,
    );
  }
  const disruption = findDisruption(failure, pod);
  if (disruption) return problem('lost', `the Pod was evicted: ${disruption}`);
  const copied = pod?.metadata.deletionTimestamp === undefined ? findCopyStatus(pod)?.state.terminated : undefined;
  if (copied !== undefined && copied.exitCode !== 0) {
    const detail = copied.message?.trim() || copied.reason;
    const hint = `${context.settings.image} cannot copy its agent into the repository's image: set jobs.image (JOB_IMAGE) to an agent image, or raise jobs.workspaceSize`;
    return hasStarted(copied) ? problem('image', `the image ${hint} (${detail})`) : explainStartFailure(detail, hint);
  }
  // The Pod of a job that ended normally remains as long as its Job.
  if (terminated === undefined || pod?.metadata.deletionTimestamp !== undefined) {
    return problem('lost', 'the Pod was deleted while it was running');
  }
  if (!hasStarted(terminated)) {
    const image = findRepositoryImage(pod);
    const hint = image
      ? `${image} has no bash: install it there, or set another image in jobs.images`
      : `${context.settings.image} cannot start an agent: set jobs.image (JOB_IMAGE) to an agent image`;
    return explainStartFailure(terminated.message ?? terminated.reason, hint);
  }
  return problem('exit', `the agent exited with code ${terminated.exitCode}: check the run's output`);
}

/** Condition of a Pod that was evicted, or whose machine is being drained or is gone. */
const DISRUPTED = 'DisruptionTarget';

/**
 * Returns the reason of an eviction. The Pod may be gone before its Job is seen to have failed; then only the message
 * of the Job's failure policy names the condition.
 */
function findDisruption({ message }: KubeCondition, pod: KubePod | undefined): string | undefined {
  const disruption = pod && findTrueCondition(pod.status.conditions, DISRUPTED);
  if (disruption) return pod.status.message || disruption.message;
  return message.includes(DISRUPTED) ? message : undefined;
}

/**
 * Reasons of containers that containerd or another runtime could not start. Most start on the next attempt, because
 * their machine was overloaded.
 */
const START_FAILURES = ['StartError', 'ContainerCannotRun'];

/** runc's error when the program is missing from the image or not executable. Retrying elsewhere cannot help. */
const EXEC_FAILED = /container process: exec/;

/** @param imageHint the explanation to use if the image is at fault */
function explainStartFailure(detail: string, imageHint: string): JobProblemDetail {
  if (!EXEC_FAILED.test(detail)) return problem('lost', `the Kubernetes node could not start the container: ${detail}`);
  return problem('image', `the image ${imageHint} (${detail})`);
}

function hasStarted({ reason }: { readonly reason: string }): boolean {
  return !START_FAILURES.includes(reason);
}

function explainLoss({ job, pod }: JobObjects, { now, isCreating = false }: JobContext): string | undefined {
  if (job.spec.suspend && !isCreating && now - Date.parse(job.metadata.creationTimestamp) > CREATION_DEADLINE_MS) {
    return 'the Job never started: the orchestrator that created it has stopped';
  }
  const { deletionTimestamp } = pod?.metadata ?? {};
  if (deletionTimestamp === undefined || now - Date.parse(deletionTimestamp) < TERMINATION_MARGIN_MS) return undefined;
  return `the Kubernetes node ${pod?.spec.nodeName} is unreachable`;
}

const IMAGE_PULL_FAILURES = [
  'ErrImagePull',
  'ImagePullBackOff',
  'InvalidImageName',
  'ErrImageNeverPull',
  'RegistryUnavailable',
];
/** States that every Pod passes through while it starts. */
const STARTUP_REASONS = ['', 'ContainerCreating', 'PodInitializing'];

function explainWait(
  { pod, refusal }: Pick<JobObjects, 'pod' | 'refusal'>,
  { settings }: Pick<JobContext, 'settings'>,
): JobProblemDetail | undefined {
  if (pod === undefined) return refusal === undefined ? undefined : unschedulableProblem(refusal);
  const { containerStatuses, initContainerStatuses } = pod.status;
  const agent = `${settings.image} cannot be pulled: set jobs.image (JOB_IMAGE) to an available image`;
  const editor = `${settings.editor?.image} of the editor cannot be pulled: set jobs.editor.image to an available image, or jobs.editor.enabled to "off"`;
  const image = findRepositoryImage(pod);
  const own = image && `${image} cannot be pulled: correct it in jobs.images, or set jobs.imagePullSecrets`;
  const blocked = [
    ...initContainerStatuses.map((each) => explainContainerWait(each, each.name === COPY_AGENT ? agent : editor)),
    explainContainerWait(containerStatuses[0], own ?? agent),
  ].find((each) => each !== undefined);
  if (blocked) return blocked;
  const scheduled = pod.status.conditions.find(({ type }) => type === 'PodScheduled');
  return scheduled?.status === 'False' ? unschedulableProblem(scheduled.message || scheduled.reason) : undefined;
}

/**
 * Returns why the agent of a Pod is waiting, or was waiting until the Pod was deleted.
 * @param previous the result for the previous change
 */
export function trackWaitReason(
  previous: JobProblemDetail | undefined,
  pod: KubePod,
  context: Pick<JobContext, 'settings'>,
): JobProblemDetail | undefined {
  return explainWait({ pod }, context) ?? (pod.metadata.deletionTimestamp === undefined ? undefined : previous);
}

/** @param imageHint the explanation to use if the image cannot be pulled */
function explainContainerWait(
  container: KubeContainerStatus | undefined,
  imageHint: string,
): JobProblemDetail | undefined {
  const { waiting } = container?.state ?? {};
  if (waiting === undefined || STARTUP_REASONS.includes(waiting.reason)) return undefined;
  const detail = waiting.message || waiting.reason;
  return IMAGE_PULL_FAILURES.includes(waiting.reason)
    ? problem('image', `the image ${imageHint} (${detail})`)
    : unschedulableProblem(detail);
}

function unschedulableProblem(detail: string): JobProblemDetail {
  return problem('unplaceable', `the cluster cannot schedule the Pod: ${detail}. ${findRemedy(detail, '')}`.trimEnd());
}

function problem(reason: JobProblem, message: string): JobProblemDetail {
  return { reason, message };
}

function findTrueCondition(conditions: readonly KubeCondition[], conditionType: string): KubeCondition | undefined {
  return conditions.find(({ type, status }) => type === conditionType && status === 'True');
}

function findCopyStatus(pod: KubePod | undefined): KubeContainerStatus | undefined {
  return pod?.status.initContainerStatuses.find(({ name }) => name === COPY_AGENT);
}

/** Undefined if the agent runs in `jobs.image`. */
function findRepositoryImage(pod: KubePod | undefined): string | undefined {
  return findCopyStatus(pod) && pod?.status.containerStatuses[0]?.image;
}

function getTerminatedState(pod: KubePod | undefined) {
  return pod?.status.containerStatuses[0]?.state.terminated;
}
