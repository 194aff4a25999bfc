import type { LastPr, RunTask } from '#protocols/work/run.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';

export type RunTaskContext = TaskContext & { readonly assignment: NonNullable<TaskContext['assignment']> };

export interface CodingWork {
  readonly task: RunTask;
  /** Default: the branch that is derived from the task. */
  readonly branch?: string;
}

/** Result of a run. */
export interface PushedRun {
  readonly lastPr: LastPr;
  /** Branch that the run was assigned to write to. */
  readonly branch: string;
  readonly task: RunTask;
}

export function getTargetBranch({ lastPr, task }: PushedRun): string {
  return task.kind === 'docs' ? task.spec.sourceBranch : lastPr.base;
}
