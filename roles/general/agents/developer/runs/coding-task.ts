import { hasTrait } from '../../../../../protocols/generals.ts';
import type { RunTask } from '../../../../../protocols/work/run.ts';
import { canAgentWrite } from '../../../../policy/allowed-tools.ts';
import { isRunBranchName } from '../../../../policy/run-branch.ts';
import { getTrustLevel } from '../../../../policy/trust.ts';
import type { Wait } from '../../../workflow/waits.ts';
import type { TaskContext } from '../../../workflow/workflow.ts';
import { isDevelopment } from '../handler.ts';
import type { DevelopmentParts } from '../parts.ts';
import type { ReviewParts } from '../publish.ts';
import { buildDevelopmentTask } from './development-task.ts';
import { buildDocumentationTask } from './documentation-task.ts';

/** Returns the task of a coding agent for an event, or the reason that there is none. */
export type FindTask = (context: TaskContext) => Promise<RunTask | string | Wait>;

/** Undefined if the event is not one for coding agents: the general then processes it itself. */
export async function selectTaskFinder(
  { event, general, assignment, signal }: TaskContext,
  parts: DevelopmentParts,
): Promise<FindTask | undefined> {
  if (assignment === undefined) return undefined;
  if (event.data.run !== undefined) return findAppliedTask;
  const { repository, data, kind } = event;
  if (hasTrait(general.name, 'develops')) {
    const terms = parts.runTerms(repository, 'issues');
    if (terms === undefined || !hasReviewParts(parts) || !isDevelopment({ event, assignment }, parts)) return undefined;
    const { issue } = data;
    const pull = issue?.isPullRequest
      ? await parts.forge.pullRequest({ repository, number: issue.number }, signal)
      : data.pullRequest;
    // A developer that worked without a run also answers the reviews, because the branch is its own.
    if (pull !== undefined && !isRunBranchName('issue', pull.head.ref)) return undefined;
    return (context) => buildDevelopmentTask(terms, context, parts);
  }
  const terms = hasTrait(general.name, 'updates-docs') ? parts.runTerms(repository, 'merges') : undefined;
  if (terms === undefined || kind !== 'pr_merged' || data.pullRequest === undefined) return undefined;
  // A docs run's own pull request needs no documentation.
  if (isRunBranchName('docs', data.pullRequest.head.ref)) return undefined;
  return async (context) => buildDocumentationTask(terms, context.event, parts);
}

async function findAppliedTask({ event }: TaskContext): Promise<RunTask | string> {
  if (event.data.run === undefined) return 'The event contains no run.';
  return canAgentWrite(getTrustLevel(event))
    ? event.data.run
    : 'Coding agents work only for owners, members and collaborators.';
}

function hasReviewParts(parts: DevelopmentParts): parts is ReviewParts {
  return parts.forge !== undefined && parts.effects !== undefined;
}
