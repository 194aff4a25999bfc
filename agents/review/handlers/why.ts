import { listReviewSources } from '#protocols/repositories/review-defaults.ts';
import type { ReviewState } from '#protocols/work/review-state.ts';
import { formatReviewReason } from '#protocols/work/review-state.ts';
import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import type { HandlerSelector } from '#roles/general/workflow/runner.ts';
import { toAgentHandler } from '#roles/general/workflow/runner.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { StepResult, TaskContext, Workflow } from '#roles/general/workflow/workflow.ts';
import { canRequestReview, parseReviewCommand } from '#roles/policy/review.ts';
import { withOfflineNodes } from '#roles/replica/queries/nodes/offline-nodes.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode, renderInline } from '../../context/markdown/outgoing.ts';
import { isAnsweringComment } from '../../context/prompts/reply.ts';
import { loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import { checkActor } from '../../context/task/actor-permission.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { createStepContext, type StepContext } from '../../context/task/step-context.ts';
import { toIssueRef } from '../../context/task/tool-context.ts';
import { filterServedOutputs, performPlan } from '../default-workflow/publish.ts';
import { judgeCommit, loadCommitReviews } from '../merge-check/commit-verdict.ts';
import { toCheckBody } from '../merge-check/verdict.ts';
import { ADVICE, renderTitle } from '../merge-check/verdict-text.ts';
import { listRouteDigests } from '../queries/exclusions.ts';
import { loadReviewState } from '../queries/review-state.ts';

/** Answers `/mindmesh why` with the verdict of the check `mindmesh`. Any general can handle it. */
export function selectWhyCommand(parts: AgentParts): HandlerSelector {
  const explain = toAgentHandler(createWhyWorkflow(parts));
  return async (context) => ((await isWhyCommand(context, parts)) ? explain : undefined);
}

async function isWhyCommand(task: TaskContext, parts: AgentParts): Promise<boolean> {
  const { event, assignment } = task;
  if (assignment === undefined || parseReviewCommand(event)?.name !== 'why') return false;
  const manifest = parts.manifests.get(task.general.name);
  if (manifest !== undefined && isAnsweringComment(manifest, event, parts)) return false;
  return checkActor(task, parts, (permission) => canRequestReview(event, parts.approvers, permission));
}

function createWhyWorkflow(parts: AgentParts): Workflow<null> {
  return {
    begin: () => ({ step: 'tell', state: null }),
    decode: (state) => (state === null ? null : undefined),
    steps: { tell: (_state, context) => postExplanation(createStepContext(context, parts)) },
  };
}

async function postExplanation(step: StepContext): Promise<StepResult<null>> {
  const issueRef = toIssueRef(step.toolContext);
  const text = await explainReview(step);
  if (issueRef === undefined) return { end: createNoteAnalysis(text) };
  const intent = { kind: 'comment', target: { ...issueRef, since: step.toolContext.since }, body: text } as const;
  const actions = await performPlan(filterServedOutputs([{ name: 'why', intent }], step), step);
  return isWait(actions) ? actions : { end: createNoteAnalysis(text), actions };
}

async function explainReview({ task: { event }, toolContext, parts }: StepContext): Promise<string> {
  const { forge, signal, redact } = toolContext;
  const issueRef = toIssueRef(toolContext);
  const { effects: service } = parts;
  if (forge === undefined || service === undefined || issueRef === undefined)
    return 'Cannot explain the review: mindmesh cannot read or write this pull request. Whoever runs mindmesh finds details with `mindmesh explain`.';
  const { base, head, draft: isDraft, state, merged } = await forge.pullRequest(issueRef, signal);
  const commit = renderCode(head.sha.slice(0, 7), redact);
  const afterMerge = merged ? await loadReviewState(event.subject, parts) : undefined;
  if (afterMerge !== undefined) return `${commit} was merged by override. ${describeLateReview(afterMerge)}`;
  if (state === 'closed') return `No review of ${commit} is pending: the pull request is closed.`;
  const at = getRow(parts.tables, 'pulls', event.subject)?.at ?? parts.runtime.wall();
  const pull = { base: base.ref, head: head.sha, isDraft, isOpen: true, at };
  const routes = listRouteDigests(parts.roster, parts.self.org);
  const context = {
    event,
    routes,
    sets: parts.sets,
    signal,
    loadSettings: () => loadSettingsWithProblems(toolContext),
  };
  const reviews = await loadCommitReviews(event.subject, pull, withOfflineNodes(parts));
  const judged = await judgeCommit(reviews, context, { ...parts, forge, service });
  if (judged === undefined) {
    const reason = `No review of ${commit} is on record: mindmesh has received no event that triggers one, or the records have expired. An existing check keeps its result.`;
    return [reason, ADVICE.request, ADVICE.override(head.sha)].join('\n\n');
  }
  const { title, summary } = toCheckBody(judged.verdict);
  const { layers = [], problems } = await context.loadSettings();
  const sources = listReviewSources(layers).map(([key, from]) => `reviews.${key} comes from ${from.join(' and ')}`);
  return [
    `**${commit}: ${renderTitle(title)}**`,
    summary,
    formatList('Where the settings come from:', sources, redact),
    // A mistake in the settings may be why a reviewer was skipped.
    formatList('Mistakes in the settings on the default branch:', problems, redact),
  ]
    .filter(Boolean)
    .join('\n\n');
}

function describeLateReview(review: ReviewState): string {
  return review.state === 'reviewed'
    ? 'Its review is complete. Any open findings on this pull request were merged unfixed.'
    : `It is not reviewed: ${renderTitle(formatReviewReason(review))}.`;
}

function formatList(heading: string, items: readonly string[], redact: Redact): string {
  return items.length === 0 ? '' : [heading, '', ...items.map((item) => `- ${renderInline(item, redact)}`)].join('\n');
}
