import { findOwnNotes } from '#protocols/effects/description.ts';
import { sharedKey } from '#protocols/effects/effects.ts';
import { MAX_HOPS } from '#protocols/effects/marker.ts';
import { parseIssueSubject } from '#protocols/repositories/subject-name.ts';
import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { StepResult } from '#roles/general/workflow/workflow.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { getNewCommentOrReview } from '#roles/replica/queries/permissions.ts';
import { getBrief, getVerdict } from '#roles/replica/queries/proposals.ts';
import { type DevelopedPull, hasIssue, lookupDevelopedPull } from '#roles/replica/tables/developed-pulls.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { listChangedPaths } from '../../context/gate/list-paths.ts';
import { isByApprover } from '../../context/task/actor-permission.ts';
import { describeFailedChecks, listFailedChecks } from '../checks/failed-checks.ts';
import { isRepairEvent } from '../routing/repair.ts';
import { recordAction } from '../tables/record-action.ts';
import { postAnswer, postReply, RULES_ATTRIBUTION } from './answer.ts';
import { HOP_LIMIT } from './hop-limit.ts';
import { loadApprovedComments } from './issue-comments.ts';
import type { AssignedTask, ReviewParts } from './publish.ts';
import { findNeededMerge } from './pull/base-lag.ts';
import { loadConversation } from './pull/conversation.ts';
import { toAskedPlaces } from './pull/places.ts';
import { presentPullAsIssue } from './pull/pull-as-issue.ts';
import { planRepair } from './pull/repair.ts';
import { countRounds, MAX_ROUNDS, toRoundAction } from './pull/rounds.ts';
import { createDeveloperState, type DeveloperState, type ReviewFeedback } from './state.ts';
import { STOPS } from './texts.ts';

/**
 * Starts from an approver's review or comment on the developer's pull request, fetched again from the forge. Responds
 * only while the issue text is still the approved one: a review requests changes to the implementation, and does not
 * approve a new text.
 */
export async function beginReview(work: AssignedTask, parts: ReviewParts): Promise<StepResult<DeveloperState | null>> {
  const { event, signal } = work;
  if (isRepairEvent(event)) return beginRepair(work, parts);
  const statement = getNewCommentOrReview(event);
  const number = (event.data.pullRequest ?? event.data.issue)?.number;
  if (statement === undefined || number === undefined || event.hops + 1 > MAX_HOPS)
    return skip(event.hops + 1 > MAX_HOPS ? HOP_LIMIT : 'the event is not a review');
  if (!(await isByApprover(work, parts))) return skip('the reviewer is not an approver');
  const pull = await parts.forge.pullRequest({ repository: event.repository, number }, signal);
  const developed = lookupDevelopedPull(pull, parts.tables);
  if (developed === undefined || pull.state !== 'open')
    return skip(`the pull request ${developed === undefined ? 'was not opened by the developer agent' : 'is closed'}`);
  const conversation = await loadConversation(pull, event, parts, signal);
  if (conversation.remarks.length === 0) return skip('the developer agent was not asked for anything');
  const [by, places] = [RULES_ATTRIBUTION, toAskedPlaces(conversation)];
  if ((await countRounds(event, parts.tables)) >= MAX_ROUNDS) {
    const text = STOPS.rounds;
    const wait = await postReply({ text, number, by, key: sharedKey(event.subject, 'round-limit') }, work, parts);
    return wait ?? skip(`the limit of ${MAX_ROUNDS} comments and reviews is reached`);
  }
  const issue = await loadApprovedIssue(pull, developed, work, parts);
  if (issue === undefined) {
    const lead = STOPS.unapproved(developed.subject);
    const wait = await postAnswer({ lead, number, by }, places, work, parts);
    return wait ?? skip(`${developed.subject} was edited or closed, or is no longer approved`);
  }
  await recordAction(toRoundAction(event, places), work, parts);
  // A request to fix a check or a conflict rarely includes the details.
  const checks = await describeFailedChecks(await listFailedChecks(pull, parts.forge, signal), pull, work, parts);
  const feedback = { issue, ...conversation, checks, merge: await findNeededMerge(pull, parts, signal) };
  const { generationId } = developed;
  return { to: 'write', state: await createStateFromPull({ ...pull, generationId }, feedback, parts.forge, signal) };
}

/** Starts from records that indicate a failed check, a blocking finding or a conflict on a pull request. */
async function beginRepair(work: AssignedTask, parts: ReviewParts): Promise<StepResult<DeveloperState | null>> {
  const { event, signal } = work;
  const number = event.data.pullRequest?.number ?? 0;
  const pull = await parts.forge.pullRequest({ repository: event.repository, number }, signal);
  const developed = lookupDevelopedPull(pull, parts.tables);
  if (developed === undefined || pull.state !== 'open')
    return skip(`the pull request ${developed === undefined ? 'was not opened by the developer agent' : 'is closed'}`);
  // The newer commit triggers its own event after it has been reviewed.
  if (pull.head.sha !== event.data.pullRequest?.head.sha) return skip('the pull request has a newer commit');
  const issue = await loadApprovedIssue(pull, developed, work, parts);
  if (issue === undefined) return skip(`${developed.subject} was edited or closed, or is no longer approved`);
  const repair = await planRepair({ pull, developed }, work, parts);
  if (typeof repair === 'string') return skip(repair);
  if (isWait(repair)) return repair;
  const { generationId } = developed;
  const state = await createStateFromPull({ ...pull, generationId }, { issue, ...repair }, parts.forge, signal);
  return { to: 'write', state };
}

function skip(why: string): StepResult<null> {
  return { end: createNoteAnalysis(`No changes were made: ${why}.`) };
}

/** Returns the state for continuing an open pull request from its current head. */
export async function createStateFromPull(
  pull: ForgePullRequest & { readonly generationId: string },
  { issue, ...feedback }: Pick<DeveloperState, 'issue'> & Omit<ReviewFeedback, 'number' | 'generationId' | 'paths'>,
  forge: SealedForge,
  signal: AbortSignal,
): Promise<DeveloperState> {
  const { number, generationId, head } = pull;
  const commits = { base: pull.base.sha, head: head.sha };
  const changed = await listChangedPaths({ ...pull, commits }, forge, signal);
  const paths = changed.items.flatMap(({ path, status }) => (status === 'removed' ? [] : [path]));
  // A person's pull request has no generation.
  const description = generationId === '' ? undefined : findOwnNotes(pull.body);
  return {
    ...createDeveloperState(issue, head.ref),
    baseSha: head.sha,
    review: { ...feedback, number, generationId, commits, paths, description },
  };
}

/** Returns the issue if it is open, approved, and unchanged since the pull request was created for it. */
async function loadApprovedIssue(
  pull: ForgePullRequest,
  { subject, textHash }: DevelopedPull,
  work: AssignedTask,
  parts: ReviewParts,
): Promise<DeveloperState['issue'] | undefined> {
  if (!hasIssue({ subject }))
    return { ...presentPullAsIssue(pull, 'A coding agent wrote this pull request.'), textHash };
  const { repository } = work.event;
  const { tables, forge, isApprovalWanted } = parts;
  const verdict = getVerdict({ subject, textHash }, tables);
  // Each later step checks whether a brief is approved or waived.
  const isWanted = isApprovalWanted(repository) && getBrief(subject, tables) === undefined;
  if (verdict === 'denied' || (verdict === undefined && isWanted)) return undefined;
  const number = parseIssueSubject(subject)?.number ?? 0;
  const { title, body, state } = await forge.issue({ repository, number }, work.signal);
  if (state !== 'open' || issueTextHash({ title, body }) !== textHash) return undefined;
  return { number, title, body, textHash, said: await loadApprovedComments({ subject, textHash }, work, parts) };
}
