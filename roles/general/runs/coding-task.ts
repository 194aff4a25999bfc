import type { RunTask } from '../../../protocols/run.ts';
import { mayWrite } from '../../policy/allowed-tools.ts';
import { isBranchOf } from '../../policy/run-branch.ts';
import { trustOf } from '../../policy/trust.ts';
import type { ReviewParts } from '../agents/developer/begin-review.ts';
import { isDevelopment } from '../agents/developer/handler.ts';
import type { AgentOptions, AgentParts } from '../context/agent-parts.ts';
import type { Wait } from '../workflow/waits.ts';
import type { TaskContext } from '../workflow/workflow.ts';
import { developmentTask } from './development-task.ts';
import { documentationTask } from './documentation-task.ts';

/** Returns the task of a coding agent for an event, or the reason that there is none. */
export type FindTask = (context: TaskContext) => Promise<RunTask | string | Wait>;

/** Undefined if the event is not one for coding agents: the general then processes it itself. */
export function codingTaskOf(
  { event, general, assignment }: TaskContext,
  options: AgentOptions,
  parts: AgentParts,
): FindTask | undefined {
  if (assignment === undefined) return undefined;
  if (event.data.run !== undefined) return applied;
  const { repository, data, kind } = event;
  if (general.name === 'developer-general') {
    const terms = parts.runTerms?.(repository, 'issues');
    // A developer that worked without a run also answers the reviews, because the branch is its own.
    const isOurs = data.review === undefined || isBranchOf('issue', data.pullRequest?.head.ref ?? '');
    if (terms === undefined || !isOurs || !canAsk(parts) || !isDevelopment({ event, assignment }, parts))
      return undefined;
    return (context) => developmentTask(terms, context, options, parts);
  }
  const terms = general.name === 'documentation-general' ? parts.runTerms?.(repository, 'merges') : undefined;
  if (terms === undefined || kind !== 'pr_merged' || data.pullRequest === undefined) return undefined;
  // A docs run's own pull request needs no documentation.
  if (isBranchOf('docs', data.pullRequest.head.ref)) return undefined;
  return async (context) => documentationTask(terms, context.event, parts);
}

async function applied({ event }: TaskContext): Promise<RunTask | string> {
  if (event.data.run === undefined) return 'The event contains no run.';
  return mayWrite(trustOf(event)) ? event.data.run : 'Coding agents work only for owners, members and collaborators.';
}

function canAsk(parts: AgentParts): parts is ReviewParts {
  return parts.forge !== undefined && parts.effects !== undefined;
}
