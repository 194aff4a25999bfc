import type { HandlerSelector } from '#roles/general/workflow/runner.ts';
import { toAgentHandler } from '#roles/general/workflow/runner.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { createCodingRun } from './coding-run.ts';
import { selectTaskFinder } from './coding-task.ts';

/** Selects the events that are configured for coding agents. */
export function selectCodingRun(parts: DevelopmentParts): HandlerSelector {
  return async (context) => {
    const findTask = await selectTaskFinder(context, parts);
    return findTask && toAgentHandler(createCodingRun(findTask, parts));
  };
}
