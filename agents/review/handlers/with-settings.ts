import { REPOSITORY_SETTINGS_FILES } from '#protocols/repositories/repository-settings.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import type { AgentHandler } from '#roles/general/workflow/runner.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import { isNewHead } from '#roles/policy/forges/forges.ts';
import { getHeadToReview, parseReviewCommand } from '#roles/policy/review.ts';
import { isOwnWork } from '#roles/replica/tables/developed-pulls.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { isReviewTask } from '../../context/prompts/reply.ts';
import { loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { createStepContext, pinToHead, readSharedPull, type StepContext } from '../../context/task/step-context.ts';
import { toIssueRef } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { fetchChangedFiles } from '../../repository/diff/changed-files.ts';
import { loadPushers } from '../../repository/diff/pushers.ts';
import {
  digestPaths,
  findReviewExclusion,
  type ReviewExclusion,
  type ReviewedPull,
  type ReviewSettings,
} from '../../repository/diff/review-scope.ts';
import { listUnjudgedFiles } from '../../repository/diff/unjudged-files.ts';
import { findOnceExclusion } from '../merge-check/last-read.ts';
import { pullCommitKey } from '../tables/pulls.ts';

/** Applies the repository's settings first, so that an excluded change costs no model call. */
export function withRepositorySettings(next: AgentHandler, parts: AgentParts): AgentHandler {
  return async (runner, context, session) => {
    const step = createStepContext(context, parts);
    if (!isReview(step)) return next(runner, context, session);
    const { reviews, problems } = await loadReviewSettings(step);
    const exclusion = await findExclusion(reviews, step);
    const analysis =
      exclusion === undefined ? await next(runner, context, session) : toSkippedAnalysis(exclusion, reviews);
    return problems.length === 0 || isWait(analysis) ? analysis : { ...analysis, notes: [...problems] };
  };
}

export async function isExcludedBySettings(step: StepContext): Promise<boolean> {
  if (!isReview(step)) return false;
  return (await findExclusion((await loadReviewSettings(step)).reviews, step)) !== undefined;
}

/** The developer repairs its draft by the reviews, so only the repository's own `drafts` skips that. */
async function loadReviewSettings({ task, toolContext, parts }: StepContext) {
  const { settings, layers = [], problems } = await loadSettingsWithProblems(toolContext);
  if (!isOwnWork(task.event, parts.tables)) return { reviews: settings.reviews, problems };
  const { drafts = true } = layers.find(({ source }) => REPOSITORY_SETTINGS_FILES.includes(source))?.values ?? {};
  return { reviews: { ...settings.reviews, drafts, once: false }, problems };
}

/** Whether the task reviews an open pull request for the mesh. The settings do not apply to direct requests. */
function isReview({ task, manifest, parts }: StepContext): boolean {
  return task.assignment !== undefined && isReviewTask(manifest, task.event, parts) && parts.forge !== undefined;
}

async function findExclusion(reviews: ReviewSettings, step: StepContext): Promise<ReviewExclusion | undefined> {
  const exclusion = isExplicitlyRequested(step) ? undefined : await findCurrentExclusion(reviews, step);
  if (exclusion !== undefined || reviews.paths.length === 0 || step.toolContext.forge === undefined) return exclusion;
  const { forge, signal } = step.toolContext;
  const { base, head } = step.task.event.data.pullRequest ?? {};
  // The event's own commits, because the pull request may not show them yet.
  const { toolContext } = pinToHead(step, head && { head: head.sha, base });
  const changed = await unlessRefused(fetchChangedFiles(toolContext, forge), signal);
  if (changed === undefined || changed.items.length > 0 || changed.cut) return undefined;
  // The review names the files of a fork that wait for a maintainer, or that a rule has passed.
  const others = await unlessRefused(listUnjudgedFiles(toolContext, forge), signal);
  if (others === undefined || others.unjudged.length + others.passed.length > 0) return undefined;
  return { setting: 'reviews.paths', because: 'it excludes every changed file' };
}

/** A draft may have been marked as ready, or a label removed, while the task was queued. */
async function findCurrentExclusion(reviews: ReviewSettings, step: StepContext): Promise<ReviewExclusion | undefined> {
  const { forge, signal } = step.toolContext;
  const issueRef = toIssueRef(step.toolContext);
  const described = await loadReviewedPull(reviews, step);
  const source = { forge, signal, event: step.task.event };
  const pull = {
    ...described,
    pushers: issueRef && (await loadPushers(reviews, { ...issueRef, ...described }, source)),
  };
  const exclusion = findReviewExclusion(reviews, pull);
  if (exclusion === undefined && reviews.once) return findOnceExclusion(step);
  const mayHaveEnded = exclusion?.setting === 'reviews.drafts' || exclusion?.setting === 'reviews.labels';
  if (!mayHaveEnded || issueRef === undefined) return exclusion;
  const current = await unlessRefused(forge?.pullRequest(issueRef, signal), signal);
  if (current === undefined) return exclusion;
  return findReviewExclusion(reviews, { ...pull, draft: pull.draft && current.draft, labels: current.labels });
}

/** Whether a person asked for this review: the settings then do not exclude it. */
function isExplicitlyRequested({ task: { event }, parts }: StepContext): boolean {
  if (event.data.asked !== undefined || parseReviewCommand(event)?.name === 'review') return true;
  // A request for a head whose task is still queued gets no task of its own (W10).
  const wanted = getHeadToReview(event);
  const commit = wanted && getRow(parts.tables, 'pull_commits', pullCommitKey(event.subject, wanted));
  return commit?.isRequested === true;
}

/** For a comment event, fetches the pull request from the forge, because the event carries few of its fields. */
async function loadReviewedPull(reviews: ReviewSettings, { task, toolContext }: StepContext): Promise<ReviewedPull> {
  const { data } = task.event;
  const issueRef = toIssueRef(toolContext);
  if (data.pullRequest === undefined && issueRef !== undefined && toolContext.forge !== undefined) {
    const pull = await readSharedPull(issueRef, toolContext.forge, toolContext);
    return { ...pull, base: pull.base.ref };
  }
  const { draft = false, base, author = '', labels = [], commits } = data.pullRequest ?? {};
  const pull = { draft, base: base?.ref ?? '', author, labels };
  if (!isNewHead(task.event) || data.facts?.firstReview === true || reviews.pauseAfterCommits === 0) return pull;
  // Gitea does not report the number of commits.
  const { forge, signal } = toolContext;
  const listed =
    commits === undefined && issueRef ? await unlessRefused(forge?.commits(issueRef, signal), signal) : undefined;
  return { ...pull, commits: commits ?? listed?.items.length };
}

function toSkippedAnalysis({ setting, because }: ReviewExclusion, { paths }: ReviewSettings): Analysis {
  const summary = `Not reviewed: ${setting} excludes this pull request, because ${because}.`;
  return {
    ...createNoteAnalysis(summary),
    leftOut: setting,
    ...(setting === 'reviews.paths' && { leftOutPaths: digestPaths(paths) }),
  };
}
