import { MAX_HOPS } from '#protocols/effects/marker.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import { RunTaskSchema } from '#protocols/work/run.ts';
import type { Wait } from '#roles/general/workflow/waits.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { canAgentWrite } from '#roles/policy/allowed-tools.ts';
import { getTrustLevel } from '#roles/policy/trust.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { isAboutProposal } from '#roles/replica/queries/proposals.ts';
import { type DevelopedPull, hasIssue, lookupEventPull, resolveTrust } from '#roles/replica/tables/developed-pulls.ts';
import { cleanPlain, presentMarkdown } from '#roles/text/markdown/untrusted.ts';
import { isMarkdownGeneral } from '../../context/prompts/definitions.ts';
import type { RunTerms } from '../../context/task/run-terms.ts';
import { isDevelopment } from '../../develop/developer/handler.ts';
import { HOP_LIMIT } from '../../develop/developer/hop-limit.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import type { ReviewParts } from '../../develop/developer/publish.ts';
import { isRunBranchName } from '../run-branch.ts';
import { buildDevelopmentTask } from './development-task.ts';
import type { CodingWork } from './outcome.ts';
import { resolveRequestedTask } from './requested-task.ts';
import { loadRunOrigin } from './run-origin.ts';

const UNTRUSTED =
  'No coding agent was started: the event’s sender is not an owner, member or collaborator. Ask one of them to request the run.';

/** Returns the work of a coding agent for an event, or the reason that there is none. */
export type FindTask = (context: TaskContext) => Promise<CodingWork | string | Wait>;

/** Undefined if the event is not one for coding agents: the general then processes it itself. */
export async function selectTaskFinder(
  { event, general, assignment, signal }: TaskContext,
  parts: DevelopmentParts,
): Promise<FindTask | undefined> {
  // A Markdown file only instructs a model, even if a route sends it the request for a run (T12).
  if (assignment === undefined || isMarkdownGeneral(general.name, parts)) return undefined;
  const requested = resolveRequestedTask(event, parts);
  if (requested !== undefined)
    return async () => (canAgentWrite(getTrustLevel(event)) ? { task: requested } : UNTRUSTED);
  const { repository, data, kind } = event;
  if (hasTrait(general.name, 'develops')) {
    if (!hasReviewParts(parts) || !isDevelopment({ event, assignment }, parts)) return undefined;
    // A coding agent pushes with its own token, so no node could protect the rule files (T13).
    if (isAboutProposal(event, parts.tables)) return undefined;
    const developed = lookupEventPull(event, parts.tables);
    if (developed !== undefined && !hasIssue(developed)) return selectFollowUp(developed, { event, signal }, parts);
    const terms = parts.runTerms(repository, 'issues');
    if (terms === undefined) return undefined;
    const { issue } = data;
    const pull = issue?.isPullRequest
      ? await parts.forge.pullRequest({ repository, number: issue.number }, signal)
      : data.pullRequest;
    // A developer that worked without a run also answers the reviews, because the branch is its own.
    if (pull !== undefined && !isRunBranchName('issue', pull.head.ref)) return undefined;
    return (context) => buildDevelopmentTask({ terms }, context, parts);
  }
  const terms = hasTrait(general.name, 'updates-docs') ? parts.runTerms(repository, 'merges') : undefined;
  if (terms === undefined || kind !== 'pr_merged' || data.pullRequest === undefined) return undefined;
  // A docs run's own pull request needs no documentation.
  if (isRunBranchName('docs', data.pullRequest.head.ref)) return undefined;
  return async (context) => buildDocumentationTask(terms, context.event, parts);
}

/**
 * A run whose pull request has no issue is continued under its own terms, whatever `runs` says about issues. Without
 * any terms, the developer does the work.
 */
async function selectFollowUp(
  { number }: DevelopedPull,
  { event: { repository }, signal }: Pick<TaskContext, 'event' | 'signal'>,
  parts: ReviewParts,
): Promise<FindTask | undefined> {
  const { head } = await parts.forge.pullRequest({ repository, number }, signal);
  const origin = await loadRunOrigin({ repository, head }, parts);
  const source = origin?.spec ?? parts.runTerms(repository);
  if (source === undefined) return undefined;
  const { repositoryUrl, githubUser, model } = source;
  const followUp = { branch: head.ref, text: origin?.kind === 'code' ? origin.spec.issue : undefined };
  return (context) => buildDevelopmentTask({ terms: { repositoryUrl, githubUser, model }, followUp }, context, parts);
}

function hasReviewParts(parts: DevelopmentParts): parts is ReviewParts {
  return parts.forge !== undefined && parts.effects !== undefined;
}

/**
 * Builds the task of a run that documents a merged pull request. A person with write access merged it, whoever wrote
 * the change, but the agent sees its description only if its author is trusted.
 */
function buildDocumentationTask(
  terms: RunTerms,
  event: MeshEvent,
  { tables }: { readonly tables: Pick<Tables, 'get'> },
): CodingWork | string {
  const pull = event.data.pullRequest;
  if (pull === undefined || event.hops + 1 > MAX_HOPS) return `Skipped: ${HOP_LIMIT}.`;
  const isTrusted = canAgentWrite(resolveTrust(event, tables));
  const description = isTrusted
    ? { title: cleanPlain(pull.title).value, body: presentMarkdown(pull.body, event.repository) }
    : { title: 'Title and description are omitted because the author is not trusted.' };
  const { number, base, head } = pull;
  const pullRequest = { number, ...description, base: base.sha, head: head.sha };
  const task = RunTaskSchema.safeParse({ kind: 'docs', spec: { ...terms, sourceBranch: base.ref, pullRequest } });
  return task.success
    ? { task: task.data }
    : `The merge event has a missing or invalid field: ${task.error.issues[0]?.path.join('.')}.`;
}
