import { omitUndefined } from '#lib/omit-undefined.ts';
import { RUN_CONDITIONS, type RunCondition, type RunId, type RunOutcome, type RunPhase } from '#protocols/work/run.ts';
import type { ObservedJob } from '#roles/ports/runs/jobs.ts';
import type { RunResourceCondition } from '#roles/ports/runs/run-resources.ts';
import type { Row } from '#roles/replica/tables/rows.ts';

/** Status of a run for people, shown at its object in the cluster. No decision depends on it. */
export interface RunStatus {
  readonly phase: RunPhase;
  readonly message: string;
  /** In the order of RUN_CONDITIONS. */
  readonly conditions: readonly RunResourceCondition[];
}

/** Stages of a run that the log has. */
export type RunStages = Pick<Row<'runs'>, 'attempt' | 'requested' | 'admitted' | 'begun' | 'interrupted' | 'ended'>;

export interface RunStatusContext {
  /** Runs that hold one of its branches or have waited for it longer (`admit`). */
  readonly behind?: readonly RunId[];
  /** A person suspended the run. */
  readonly isSuspended?: boolean;
  /** Message of the record that ended the run. */
  readonly endMessage?: string;
}

export function computeRunStatus(
  run: RunStages,
  job: ObservedJob | undefined,
  context: RunStatusContext = {},
): RunStatus {
  const stage = deriveStage(run, job, context);
  return {
    phase: stage.phase,
    message: stage.message,
    conditions: RUN_CONDITIONS.map((type) => ({ type, ...deriveCondition(type, run, job, stage) })),
  };
}

interface Stage extends Pick<RunStatus, 'phase' | 'message'> {
  readonly reason: string;
}

const FINAL_STAGES: Readonly<Record<RunOutcome, Stage>> = {
  done: { phase: 'Succeeded', reason: 'Done', message: 'The run succeeded.' },
  failed: {
    phase: 'Failed',
    reason: 'Failed',
    message: 'The run failed. Use `mindmesh runs output` to see its output.',
  },
  cancelled: { phase: 'Cancelled', reason: 'Cancelled', message: 'The run was cancelled.' },
};

const SUSPENDED: Stage = {
  phase: 'Suspended',
  reason: 'Suspended',
  message: 'The run is suspended. Use `mindmesh runs resume` to continue it.',
};

const INTERRUPTED: Stage = {
  phase: 'Pending',
  reason: 'Lost',
  message: 'The job is gone. The run waits for its general to request the next one.',
};

function deriveStage(
  { admitted, begun, interrupted, ended }: RunStages,
  job: ObservedJob | undefined,
  { behind = [], isSuspended = false, endMessage }: RunStatusContext,
): Stage {
  if (ended !== undefined) return { ...FINAL_STAGES[ended.outcome], ...omitUndefined({ message: endMessage }) };
  if (isSuspended) return SUSPENDED;
  if (interrupted !== undefined) return INTERRUPTED;
  if (admitted === undefined) {
    if (behind.length === 0)
      return { phase: 'Pending', reason: 'Requested', message: 'The run is about to be admitted.' };
    return {
      phase: 'Locked',
      reason: 'BranchTaken',
      message: `The run is queued for its branch, behind ${behind.join(', ')}.`,
    };
  }
  if (begun === undefined) return { phase: 'Pending', reason: 'Admitted', message: 'The job is being created.' };
  const phase = job === undefined || job.state === 'pending' ? 'Pending' : 'Running';
  if (job?.problem !== undefined) {
    const { reason, message } = job.problem;
    return { phase, reason: `${reason.charAt(0).toUpperCase()}${reason.slice(1)}`, message };
  }
  if (phase === 'Pending') return { phase, reason: 'JobPending', message: 'The job has not started yet.' };
  return { phase, reason: 'AtWork', message: job?.warning ?? 'The agent is running.' };
}

type ConditionFields = Omit<RunResourceCondition, 'type'>;

function deriveCondition(
  type: RunCondition,
  run: RunStages,
  job: ObservedJob | undefined,
  stage: Stage,
): ConditionFields {
  const { reason, message, phase } = stage;
  const fromStage = (isTrue: boolean): ConditionFields => ({ status: isTrue ? 'True' : 'False', reason, message });
  const milestone = (isTrue: boolean, yes: string, no: string): ConditionFields => {
    return isTrue ? { status: 'True', reason: 'Done', message: yes } : { status: 'False', reason, message: no };
  };
  switch (type) {
    case 'Ready':
      return fromStage(phase === 'Succeeded' || (phase === 'Running' && job?.problem === undefined));
    case 'Locked':
      return fromStage(phase === 'Locked');
    case 'Rendered':
      return milestone(
        run.begun !== undefined,
        'The files of the job are rendered.',
        'The files of the job are not rendered yet.',
      );
    case 'JobCreated':
      return milestone(
        run.begun !== undefined && (job !== undefined || run.ended !== undefined),
        'The job was created.',
        message,
      );
    case 'Succeeded':
      return run.ended === undefined ? { status: 'Unknown', reason, message } : fromStage(phase === 'Succeeded');
  }
}
