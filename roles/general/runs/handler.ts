import type { AgentOptions, AgentParts } from '../context/agent-parts.ts';
import { type AgentHandler, handlerOf } from '../workflow/runner.ts';
import { codingRun } from './coding-run.ts';
import { codingTaskOf } from './coding-task.ts';

/** Delegates events that are configured for coding agents. The general processes all others itself. */
export function withCodingRun(options: AgentOptions, parts: AgentParts, next: AgentHandler): AgentHandler {
  return (runner, context, session) => {
    const findTask = codingTaskOf(context, options, parts);
    const run = findTask === undefined ? next : handlerOf(codingRun(findTask, options, parts));
    return run(runner, context, session);
  };
}
