import { REPOSITORY_SETTINGS_FILE } from '../../../../protocols/repositories/repository-settings.ts';
import { isNewHead } from '../../../policy/forges/forges.ts';
import { parseReviewCommand } from '../../../policy/review.ts';
import type { AgentParts } from '../../context/agent-parts.ts';
import { createStepContext, pinToHead, readSharedPull, type StepContext } from '../../context/step-context.ts';
import { toIssueRef } from '../../context/tool-context.ts';
import { unlessRefused } from '../../context/unless-refused.ts';
import { fetchChangedFiles } from '../../diff/changed-files.ts';
import { loadSettingsWithProblems } from '../../settings/repository-settings.ts';
import { findReviewExclusion, type ReviewExclusion, type ReviewedPull } from '../../settings/review-scope.ts';
import { type Analysis, createNoteAnalysis } from '../../workflow/analysis.ts';
import type { AgentHandler } from '../../workflow/runner.ts';
import { isWait } from '../../workflow/waits.ts';
import type { TaskContext } from '../../workflow/workflow.ts';

/** Applies the repository's settings first, so that an excluded change costs no model call. */
export function withRepositorySettings(next: AgentHandler, parts: AgentParts): AgentHandler {
  return async (runner, context, session) => {
    const step = createStepContext(context, parts);
    if (!isReview(step)) return next(runner, context, session);
    const { settings, problems } = await loadSettingsWithProblems(step.toolContext);
    const exclusion = await findExclusion(settings.reviews, step);
    const analysis = exclusion === undefined ? await next(runner, context, session) : toSkippedAnalysis(exclusion);
    return problems.length === 0 || isWait(analysis) ? analysis : { ...analysis, notes: [...problems] };
  };
}

/** Whether the task reviews an open pull request for the mesh. The settings do not apply to direct requests. */
function isReview({ task, toolContext, parts }: StepContext): boolean {
  const { pullRequest, issue } = task.event.data;
  const isOpen = (pullRequest ?? issue)?.state !== 'closed';
  return task.assignment !== undefined && toolContext.isPullRequest && isOpen && parts.forge !== undefined;
}

async function findExclusion(
  reviews: Parameters<typeof findReviewExclusion>[0],
  step: StepContext,
): Promise<ReviewExclusion | undefined> {
  const exclusion = isExplicitlyRequested(step.task) ? undefined : await findCurrentExclusion(reviews, step);
  if (exclusion !== undefined || reviews.paths.length === 0 || step.toolContext.forge === undefined) return exclusion;
  const { forge, signal } = step.toolContext;
  const { base, head } = step.task.event.data.pullRequest ?? {};
  // The event's own commits, because the pull request may not show them yet.
  const { toolContext } = pinToHead(step, head && { head: head.sha, base });
  const changed = await unlessRefused(fetchChangedFiles(toolContext, forge), signal);
  if (changed === undefined || changed.items.length > 0 || changed.cut) return undefined;
  return { setting: 'reviews.paths', because: 'it excludes every changed file' };
}

/** A draft may have been marked as ready while its task was queued. That event then relies on this task. */
async function findCurrentExclusion(
  reviews: Parameters<typeof findReviewExclusion>[0],
  step: StepContext,
): Promise<ReviewExclusion | undefined> {
  const pull = await loadReviewedPull(step);
  const exclusion = findReviewExclusion(reviews, pull);
  const { forge, signal } = step.toolContext;
  const issueRef = toIssueRef(step.toolContext);
  if (exclusion?.setting !== 'reviews.drafts' || issueRef === undefined) return exclusion;
  const current = await unlessRefused(forge?.pullRequest(issueRef, signal), signal);
  return current?.draft === false ? findReviewExclusion(reviews, { ...pull, draft: false }) : exclusion;
}

/** Whether a person asked for this review: the settings then do not exclude it. */
function isExplicitlyRequested({ event }: TaskContext): boolean {
  return event.data.asked !== undefined || parseReviewCommand(event)?.name === 'review';
}

/** For a comment event, fetches the pull request from the forge, because the event carries few of its fields. */
async function loadReviewedPull({ task, toolContext }: StepContext): Promise<ReviewedPull> {
  const { data } = task.event;
  const issueRef = toIssueRef(toolContext);
  if (data.pullRequest === undefined && issueRef !== undefined && toolContext.forge !== undefined) {
    const pull = await readSharedPull(issueRef, toolContext.forge, toolContext);
    return { ...pull, base: pull.base.ref };
  }
  const { draft = false, base, author = '', labels = [], commits } = data.pullRequest ?? {};
  return { draft, base: base?.ref ?? '', author, labels, ...(isNewHead(task.event) && { commits }) };
}

function toSkippedAnalysis({ setting, because }: ReviewExclusion): Analysis {
  const summary = `Not reviewed: ${setting} in ${REPOSITORY_SETTINGS_FILE} excludes this pull request, because ${because}.`;
  return { ...createNoteAnalysis(summary), leftOut: setting };
}
