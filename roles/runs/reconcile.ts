import { MeshError } from '../../protocols/errors.ts';
import type { RunId, RunOutcome } from '../../protocols/run.ts';
import type { JobName, SeenJob } from '../ports/jobs.ts';
import { type RunStages, type RunStatus, statusOf } from './status.ts';

/**
 * begin: create the job · suspend: end the job for now · repeat: the job is gone, request the next attempt · end: save
 * what is worth keeping and end the run.
 */
export type RunAction =
  | { readonly do: 'begin' }
  | { readonly do: 'suspend' }
  | { readonly do: 'repeat'; readonly lost: number }
  | { readonly do: 'end'; readonly outcome: RunOutcome; readonly message?: string };

export interface RunCircumstances {
  /** Runs before this one on any of its branches. */
  readonly behind?: readonly RunId[];
  /** How long the job has had its current problem, milliseconds. */
  readonly troubledMs?: number;
  /** A person suspended the run. */
  readonly isSuspended?: boolean;
  /** A person resumed the run after its job was created. */
  readonly isResumed?: boolean;
  /** The person who cancelled the run. */
  readonly cancelledBy?: string | undefined;
}

export interface Reconciled {
  /** Next step; absent while the run waits. */
  readonly action?: RunAction;
  readonly status: RunStatus;
}

/** Lost jobs before the run fails. A job that is lost each time takes its machine down, or is evicted there. */
const MOST_LOST = 8;
/**
 * Time for an image that is pushed a moment late, or for a registry that restarts. More would block a branch that other
 * runs need.
 */
const IMAGE_PATIENCE_MS = 300_000;

const GONE = `Its job was lost ${MOST_LOST} times: the machine went away, or somebody removed it. Make sure that it can stay where it runs (memory, evictions), then \`mindmesh dlq retry\`.`;

/**
 * Decides the next step of a run from its records and the current state of its job. The result depends on nothing else,
 * so the leader may end between any two steps.
 * @param job that of this attempt
 */
export function reconcile(
  run: RunStages,
  job: SeenJob | undefined,
  { behind = [], troubledMs = 0, isSuspended = false, isResumed = false, cancelledBy }: RunCircumstances = {},
): Reconciled {
  const action = actionFor(run, job, { troubledMs, isSuspended, isResumed, cancelledBy });
  return { ...(action && { action }), status: statusOf(run, job, { behind, isSuspended }) };
}

function actionFor(
  run: RunStages,
  job: SeenJob | undefined,
  { troubledMs, isSuspended, isResumed, cancelledBy }: Required<Omit<RunCircumstances, 'behind'>>,
): RunAction | undefined {
  const { requested, admitted, begun, ended } = run;
  if (requested?.hasTask !== true || ended !== undefined) return undefined;
  // Its general records the same end, but may be away.
  if (cancelledBy !== undefined) {
    const { message } = new MeshError('session-cancelled', { by: cancelledBy });
    return { do: 'end', outcome: 'cancelled', message };
  }
  if (admitted === undefined) return undefined;
  // A job that ended on its own counts as ended. The next attempt begins once the run is resumed.
  if (isSuspended && (job === undefined || !isOver(job))) return job && { do: 'suspend' };
  if (job === undefined) return begun === undefined ? { do: 'begin' } : afterLoss(requested, isResumed);
  // The record that began this job is still on its way, or lost with the disk of the former leader: then no model
  // answers the agent.
  if (begun === undefined) return isOver(job) ? afterLoss(requested, isResumed) : undefined;
  switch (job.state) {
    case 'running':
      return undefined;
    case 'pending':
      return job.problem?.reason === 'image' && troubledMs >= IMAGE_PATIENCE_MS ? failed(job) : undefined;
    case 'succeeded':
      return { do: 'end', outcome: 'done', ...(job.warning !== undefined && { message: job.warning }) };
    case 'failed':
      return job.problem?.reason === 'lost' ? afterLoss(requested, isResumed) : failed(job);
  }
}

function isOver({ state }: Pick<SeenJob, 'state'>): boolean {
  return state === 'succeeded' || state === 'failed';
}

function afterLoss({ lost: before = 0 }: NonNullable<RunStages['requested']>, isResumed: boolean): RunAction {
  const lost = isResumed ? 0 : before + 1;
  return lost < MOST_LOST ? { do: 'repeat', lost } : { do: 'end', outcome: 'failed', message: GONE };
}

function failed({ problem, exitCode }: SeenJob): RunAction {
  const otherwise = `Its agent ended with exit code ${exitCode ?? 'unknown'}: the end of its output says why.`;
  return { do: 'end', outcome: 'failed', message: problem?.message ?? otherwise };
}

/**
 * Whether a job can be removed. One that still works for an ended run or a replaced attempt goes at once; an ended one
 * is kept for people to look at.
 * @param wanted jobs of the newest attempts of open runs
 * @param endedMs how long this node has known that the job ended
 */
export function isSurplus(
  job: Pick<SeenJob, 'name' | 'state'>,
  wanted: ReadonlySet<JobName>,
  { endedMs, keepMs }: { readonly endedMs: number; readonly keepMs: number },
): boolean {
  return !wanted.has(job.name) && (!isOver(job) || endedMs >= keepMs);
}
