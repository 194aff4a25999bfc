import type { MeshEvent } from '#protocols/events/event.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import type { HandlerSelector } from '#roles/general/workflow/runner.ts';
import { type AgentHandler, toAgentHandler } from '#roles/general/workflow/runner.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { areChecksFinished } from '#roles/policy/forges/forges.ts';
import { type DevelopedPull, lookupDevelopedPull, toPullCandidate } from '#roles/replica/tables/developed-pulls.ts';
import { joinBlocks } from '../../context/markdown/result-comment.ts';
import { formatReleaseNotes } from '../../runtime/outputs/release/notes.ts';
import { recordGeneration, withGenerationStatus } from '../tables/generations.ts';
import type { DeploymentParts } from './parts.ts';
import { createPullMonitor } from './pull-monitor.ts';

const NOT_MERGED = 'the pull request was closed without a merge';

/**
 * Selects the tasks of generals whose output is a release note. Pull request events go to the rule-based monitor, and
 * `answer` handles the others.
 */
export function selectDeployment(answer: AgentHandler, parts: DeploymentParts): HandlerSelector {
  const monitor = toAgentHandler(createPullMonitor(parts));
  const answerWithNotes: AgentHandler = async (runner, context, session) => {
    await recordPullOutcome(context, parts);
    if (context.event.kind === 'pr_closed')
      return { ...createNoteAnalysis(`Skipped: ${NOT_MERGED}.`), passed: NOT_MERGED };
    const analysis = await answer(runner, context, session);
    return isWait(analysis) ? analysis : withReleaseNotes(analysis, context, parts);
  };
  return (context) => {
    if (parts.manifests.get(context.general.name)?.output !== 'release-note') return undefined;
    return isMonitorEvent(context, parts) ? monitor : answerWithNotes;
  };
}

/**
 * Adds the release notes of a merge to the answer, for `mindmesh explain`. The pull request itself already shows the
 * changes.
 */
function withReleaseNotes(
  analysis: Analysis,
  { event, assignment }: TaskContext,
  { redact }: DeploymentParts,
): Analysis {
  const { pullRequest } = event.data;
  if (assignment === undefined || event.kind !== 'pr_merged' || pullRequest === undefined) return analysis;
  const notes = formatReleaseNotes({ pulls: [pullRequest], commits: [], cut: false }, redact);
  const { answer } = analysis;
  return { ...analysis, answer: { ...answer, summary: joinBlocks([notes, answer.summary]) } };
}

/** Whether the checks of a pull request have finished, or a developer's pull request was approved. */
function isMonitorEvent({ event, assignment }: TaskContext, parts: DeploymentParts): boolean {
  if (assignment === undefined || event.repository === '') return false;
  // Each finished status triggers the general, but one comment reports them all.
  if (areChecksFinished(event)) return true;
  return (
    event.kind === 'review_submitted' &&
    event.data.review?.state === 'approved' &&
    findDevelopedPull(event, parts) !== undefined
  );
}

function findDevelopedPull(event: MeshEvent, { tables }: DeploymentParts): DevelopedPull | undefined {
  const pull = toPullCandidate(event);
  return pull && lookupDevelopedPull(pull, tables);
}

/** Records whether a developer's pull request was merged or closed. */
async function recordPullOutcome({ event, assignment }: TaskContext, parts: DeploymentParts): Promise<void> {
  if (assignment === undefined || (event.kind !== 'pr_merged' && event.kind !== 'pr_closed')) return;
  const developed = findDevelopedPull(event, parts);
  const updated = developed && withGenerationStatus(developed, event.kind === 'pr_merged' ? 'merged' : 'closed');
  if (updated !== undefined) await recordGeneration(updated, assignment, parts);
}
