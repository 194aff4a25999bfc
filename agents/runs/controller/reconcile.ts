import { MeshError } from '#protocols/errors.ts';
import type { RunOutcome } from '#protocols/work/run.ts';
import type { JobName, ObservedJob } from '#roles/ports/runs/jobs.ts';
import type { RunStages } from './status.ts';

/**
 * - begin: create the job
 * - suspend: remove the job for now
 * - repeat: the job was lost, so request the next attempt
 * - end: save the artifacts and end the run
 */
export type RunAction =
  | { readonly do: 'begin' }
  | { readonly do: 'suspend' }
  | { readonly do: 'repeat'; readonly lost: number }
  | { readonly do: 'end'; readonly outcome: RunOutcome; readonly message?: string };

export interface RunCircumstances {
  /** How long the job has had its current problem, milliseconds. */
  readonly problemAgeMs?: number;
  /** A person suspended the run. */
  readonly isSuspended?: boolean;
  /** A person resumed the run after its job was created. */
  readonly isResumed?: boolean;
  /** The person who cancelled the run. */
  readonly cancelledBy?: string;
}

/** Lost jobs before the run fails. A job that is lost each time takes its machine down, or is evicted there. */
export const MAX_LOST_JOBS = 8;
/**
 * Time for an image that is pushed a moment late, or for a registry that restarts. More would block a branch that other
 * runs need.
 */
const IMAGE_PULL_TIMEOUT_MS = 300_000;

const JOB_LOST_MESSAGE = `The job was lost ${MAX_LOST_JOBS} times: its machine became unavailable, or the job was deleted. Check for memory pressure and evictions, then run \`mindmesh dlq retry\`.`;

/**
 * Decides the next step of a run from its records and the current state of its job. Pure, so the leader may die between
 * any two steps.
 * @param job the job of this attempt
 * @returns undefined while the run waits
 */
export function reconcile(
  run: RunStages,
  job: ObservedJob | undefined,
  { problemAgeMs = 0, isSuspended = false, isResumed = false, cancelledBy }: RunCircumstances = {},
): RunAction | undefined {
  const { requested, admitted, begun, interrupted, ended } = run;
  if (requested?.hasTask !== true || ended !== undefined) return undefined;
  // Its general records the same end, but may be unavailable.
  if (cancelledBy !== undefined) {
    const { message } = new MeshError('session-cancelled', { by: cancelledBy });
    return { do: 'end', outcome: 'cancelled', message };
  }
  if (admitted === undefined) return undefined;
  // A job that ended on its own counts as ended. The next attempt begins once the run is resumed.
  if (isSuspended && (job === undefined || !isFinished(job))) return job && { do: 'suspend' };
  if (interrupted !== undefined) return undefined;
  if (job === undefined) return begun === undefined ? { do: 'begin' } : handleLostJob(requested, isResumed);
  // The `run-begun` record has not arrived yet, or was lost with the former leader's disk. Without it, the model
  // gateway rejects the agent's token.
  if (begun === undefined) return isFinished(job) ? handleLostJob(requested, isResumed) : undefined;
  switch (job.state) {
    case 'running':
      return undefined;
    case 'pending':
      return job.problem?.reason === 'image' && problemAgeMs >= IMAGE_PULL_TIMEOUT_MS
        ? toFailureAction(job)
        : undefined;
    case 'succeeded':
      return { do: 'end', outcome: 'done', message: job.warning };
    case 'failed':
      return job.problem?.reason === 'lost' ? handleLostJob(requested, isResumed) : toFailureAction(job);
  }
}

function isFinished({ state }: Pick<ObservedJob, 'state'>): boolean {
  return state === 'succeeded' || state === 'failed';
}

function handleLostJob({ lost: before = 0 }: NonNullable<RunStages['requested']>, isResumed: boolean): RunAction {
  const lost = isResumed ? 0 : before + 1;
  return lost < MAX_LOST_JOBS ? { do: 'repeat', lost } : { do: 'end', outcome: 'failed', message: JOB_LOST_MESSAGE };
}

function toFailureAction({ problem, exitCode }: ObservedJob): RunAction {
  const fallback = `The agent exited with code ${exitCode ?? 'unknown'}. Check the end of the run's output.`;
  return { do: 'end', outcome: 'failed', message: problem?.message ?? fallback };
}

/**
 * Whether a job can be removed. One that still works for an ended run or a replaced attempt goes at once; an ended one
 * is kept for inspection.
 * @param wanted jobs of the newest attempts of open runs
 * @param endedMs how long this node has known that the job ended
 */
export function isSurplus(
  job: Pick<ObservedJob, 'name' | 'state'>,
  wanted: ReadonlySet<JobName>,
  { endedMs, keepMs }: { readonly endedMs: number; readonly keepMs: number },
): boolean {
  return !wanted.has(job.name) && (!isFinished(job) || endedMs >= keepMs);
}
