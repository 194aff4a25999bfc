import { REPOSITORY_SETTINGS_FILE } from '../../../../protocols/repository-settings.ts';
import { isNewHead } from '../../../policy/forges/forges.ts';
import { reviewCommandIn } from '../../../policy/review.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { atHead, type StepContext, stepContext } from '../../context/step-context.ts';
import { numberedThing } from '../../context/tool-context.ts';
import { unlessRefused } from '../../context/unless-refused.ts';
import { changedFilesOf } from '../../diff/changed-files.ts';
import { type LeftOut, leftOutBy, type ReviewedPull } from '../../settings/review-scope.ts';
import { type Analysis, noted } from '../../workflow/analysis.ts';
import type { AgentHandler } from '../../workflow/runner.ts';
import { isWait } from '../../workflow/waits.ts';
import type { TaskContext } from '../../workflow/workflow.ts';

/**
 * Looks at what the repository's people want before anything else: a change that they leave out costs no question to a
 * model.
 */
export function withRepositorySettings(next: AgentHandler, options: AgentOptions, parts: AgentParts): AgentHandler {
  return async (runner, context, session) => {
    const step = stepContext(context, options, parts);
    if (parts.settings === undefined || !isReview(step)) return next(runner, context, session);
    const { settings, problems } = await parts.settings(step.site);
    const left = await leftOutOf(settings.reviews, step);
    const analysis = left === undefined ? await next(runner, context, session) : notReviewed(left);
    return problems.length === 0 || isWait(analysis) ? analysis : { ...analysis, notes: [...problems] };
  };
}

/**
 * Whether the task reviews an open pull request for the mesh. A client that waits on a connection gets its answer
 * regardless of the settings.
 */
function isReview({ task, site, parts }: StepContext): boolean {
  const { pullRequest, issue } = task.event.data;
  const isOpen = (pullRequest ?? issue)?.state !== 'closed';
  return task.assignment !== undefined && site.isPullRequest && isOpen && parts.forge !== undefined;
}

async function leftOutOf(reviews: Parameters<typeof leftOutBy>[0], step: StepContext): Promise<LeftOut | undefined> {
  const left = isAskedFor(step.task) ? undefined : leftOutBy(reviews, await pullOf(step));
  if (left !== undefined || reviews.paths.length === 0 || step.site.forge === undefined) return left;
  const { forge, signal } = step.site;
  const { base, head } = step.task.event.data.pullRequest ?? {};
  // The event's own commits, because the pull request may not show them yet.
  const { site } = atHead(step, head && { head: head.sha, base });
  const changed = await unlessRefused(changedFilesOf(site, forge), signal);
  if (changed === undefined || changed.items.length > 0 || changed.cut) return undefined;
  return { setting: 'reviews.paths', because: 'it excludes every changed file' };
}

/** Whether a person asked for this review: the settings then do not exclude it. */
function isAskedFor({ event }: TaskContext): boolean {
  return event.data.asked !== undefined || reviewCommandIn(event)?.name === 'review';
}

/** Reads the pull request of a comment at the forge, because the event says little about it. */
async function pullOf({ task, site }: StepContext): Promise<ReviewedPull> {
  const { data } = task.event;
  const at = numberedThing(site);
  if (data.pullRequest === undefined && at !== undefined && site.forge !== undefined) {
    const pull = await site.forge.pullRequest(at, site.signal);
    return { ...pull, base: pull.base.ref };
  }
  const { draft = false, base, author = '', labels = [], commits } = data.pullRequest ?? {};
  return { draft, base: base?.ref ?? '', author, labels, ...(isNewHead(task.event) && { commits }) };
}

function notReviewed({ setting, because }: LeftOut): Analysis {
  const summary = `Not reviewed: ${setting} in ${REPOSITORY_SETTINGS_FILE} excludes this pull request, because ${because}.`;
  return { ...noted(summary), leftOut: setting };
}
