import type { LastPr, RunTask } from '../../../protocols/run.ts';
import type { TaskContext } from '../workflow/workflow.ts';

export type Given = TaskContext & { readonly assignment: NonNullable<TaskContext['assignment']> };

/** Result of a run. */
export interface Outcome {
  readonly left: LastPr;
  /** Branch that the run was given to write to. */
  readonly branch: string;
  readonly task: RunTask;
}
