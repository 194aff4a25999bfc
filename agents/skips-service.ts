import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import type { AppliedSet } from '#roles/ports/applied-definitions.ts';
import { withDefinitions } from './context/prompts/definitions.ts';
import type { AgentParts } from './context/task/agent-parts.ts';
import { createStepContext } from './context/task/step-context.ts';
import { endsBeforeService } from './review/default-workflow/workflow.ts';
import { isExcludedBySettings } from './review/handlers/with-settings.ts';
import { isReview } from './review/reviewing.ts';

/** Returns a check of whether a task is a review that its handler would skip. It writes nothing and calls no service. */
export function createServiceSkipCheck(parts: AgentParts) {
  return async (context: TaskContext, set?: AppliedSet): Promise<boolean> => {
    const step = createStepContext(context, set ? withDefinitions(parts, set.definitions) : parts);
    return isReview(step) && ((await isExcludedBySettings(step)) || (await endsBeforeService(step)));
  };
}
