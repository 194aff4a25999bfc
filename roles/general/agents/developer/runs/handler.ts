import type { AgentOptions, AgentParts } from '../../../context/agent-parts.ts';
import { type AgentHandler, toAgentHandler } from '../../../workflow/runner.ts';
import { createCodingRun } from './coding-run.ts';
import { selectTaskFinder } from './coding-task.ts';

/** Delegates events that are configured for coding agents. The general processes all others itself. */
export function withCodingRun(options: AgentOptions, parts: AgentParts, next: AgentHandler): AgentHandler {
  return async (runner, context, session) => {
    const findTask = await selectTaskFinder(context, options, parts);
    const run = findTask === undefined ? next : toAgentHandler(createCodingRun(findTask, options, parts));
    return run(runner, context, session);
  };
}
