import { MAX_HOPS } from '#protocols/effects/marker.ts';
import { isWaiverEvent } from '#protocols/work/waiver.ts';
import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import type { StepResult, TaskContext } from '#roles/general/workflow/workflow.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';
import { isProposalIssue } from '#roles/replica/queries/proposals.ts';
import { loadRepositorySettings } from '../../context/settings/repository-settings.ts';
import { isRepairEvent } from '../routing/repair.ts';
import { findGrant } from '../tables/grant.ts';
import { beginReview, createStateFromPull } from './begin-review.ts';
import { HOP_LIMIT } from './hop-limit.ts';
import { loadApprovedComments } from './issue-comments.ts';
import { recoverLostPulls } from './lost-pulls.ts';
import { findPriorWork } from './prior-work.ts';
import { refuseSecondDraft } from './proposals.ts';
import type { ReviewParts } from './publish.ts';
import { loadEarlierRequests } from './pull/requests.ts';
import { createDeveloperState, type DeveloperState } from './state.ts';
import { STOPS } from './texts.ts';

/**
 * Starts from an approved issue, or from a review of its pull request.
 * Waits until the owner's decision and the approval have been replicated to this node.
 */
export async function beginDevelopment(
  context: TaskContext,
  parts: ReviewParts,
): Promise<StepResult<DeveloperState | null>> {
  const { event, signal, assignment } = context;
  const { issue, defaultBranch, review } = event.data;
  if (assignment !== undefined && isRepairEvent(event)) return beginReview({ ...context, assignment }, parts);
  if (assignment === undefined || (review === undefined && issue === undefined) || event.hops + 1 > MAX_HOPS)
    return {
      end: createNoteAnalysis(
        event.hops + 1 > MAX_HOPS ? `Skipped: ${HOP_LIMIT}.` : 'Skipped: the event is not about an issue.',
      ),
    };
  if (issue === undefined || issue.isPullRequest || review !== undefined)
    return beginReview({ ...context, assignment }, parts);
  // Each later step checks the waiver.
  const isApprovalWanted = (repository: string) =>
    !isWaiverEvent(event.id) && (parts.isApprovalWanted(repository) || isProposalIssue(event, parts.tables));
  const grant = await findGrant(event, { ...parts, isApprovalWanted });
  if (grant === undefined) return { wait: 'approval' };
  const {
    number,
    title,
    body,
    state: issueState,
  } = await parts.forge.issue({ repository: event.repository, number: issue.number }, signal);
  if (issueState === 'closed') return { end: createNoteAnalysis('Skipped: the issue is closed.') };
  const textHash = issueTextHash({ title, body });
  if (textHash !== grant.textHash) return { end: createNoteAnalysis(STOPS.edited) };
  const said = await loadApprovedComments({ subject: event.subject, textHash }, context, parts);
  const approved = { number, title, body, textHash, said };
  const { repository } = event;
  const source = { repository, branch: defaultBranch || undefined, forge: parts.forge, signal };
  const { baseBranch, branchPrefix } = await loadRepositorySettings(source);
  const finished = await recoverLostPulls({ issue: approved, branchPrefix }, { ...context, assignment }, parts);
  if (finished !== undefined) return finished;
  const { open: pull, count: earlier } = await findPriorWork({ ...context, assignment }, parts);
  const requests = pull && (await loadEarlierRequests(pull, context, parts)).text;
  if (!pull && baseBranch && (await parts.forge.tip({ repository, branch: baseBranch }, signal)) === undefined)
    return { end: createNoteAnalysis(STOPS.noBranch(baseBranch)) };
  const state =
    pull === undefined
      ? { ...createDeveloperState(approved, baseBranch || defaultBranch || 'main'), earlier, branchPrefix }
      : await createStateFromPull(pull, { issue: approved, remarks: [], requests }, parts.forge, signal);
  const refusal = await refuseSecondDraft(state, { ...context, assignment }, parts);
  return refusal ?? { to: 'plan', state, skipCheckpoint: true };
}
