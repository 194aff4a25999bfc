import * as z from 'zod';
import type { MeshEvent } from '#protocols/events/event.ts';
import { type RunTask, RunTaskSchema } from '#protocols/work/run.ts';
import type { Workflow } from '#roles/general/workflow/workflow.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { DeveloperState, ReviewFeedback } from '../state.ts';

/** State of a fix that a coding agent makes. */
export const RunStateSchema = z.object({
  task: RunTaskSchema,
  branch: z.string(),
  /** Where the workflow of the run continues. */
  next: z.object({ step: z.string(), state: z.number() }).optional(),
});
type RunState = z.infer<typeof RunStateSchema>;

/** A fix on a branch whose code may be run, and to which the mesh may push. */
interface PermittedFix {
  readonly pull: ForgePullRequest;
  /** The pull request, presented as an issue. */
  readonly issue: DeveloperState['issue'];
  readonly review: ReviewFeedback;
}

/** Coding agents, for repositories that are configured to use them. */
export interface FixAgents {
  /** Returns undefined if the developer does the work itself. */
  buildTask(fix: PermittedFix, event: MeshEvent): RunTask | undefined;
  createRun(state: RunState): Workflow<number>;
}
