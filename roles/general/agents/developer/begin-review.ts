import { MAX_HOPS, parseHops } from '../../../../protocols/marker.ts';
import { issueTextHash } from '../../../policy/text-hash.ts';
import type { Forge, ForgeComment, ForgePullRequest } from '../../../ports/forge.ts';
import { tableKey } from '../../../ports/tables.ts';
import { canActorApprove } from '../../../replica/queries/permissions.ts';
import { type DevelopedPull, lookupDevelopedPull } from '../../../replica/tables/developed-pulls.ts';
import { getRow } from '../../../replica/tables/rows.ts';
import type { AgentOptions } from '../../context/agent-parts.ts';
import { createNoteAnalysis } from '../../workflow/analysis.ts';
import type { StepResult } from '../../workflow/workflow.ts';
import { postReply, RULES_ATTRIBUTION } from './answer.ts';
import { loadApprovedComments } from './issue-comments.ts';
import type { AssignedTask, PublishParts } from './publish.ts';
import { createDeveloperState, type DeveloperState, type ReviewFeedback } from './state.ts';

export type ReviewParts = PublishParts & { readonly forge: Forge };

/** Remarks beyond what one answer can cover are dropped. */
const MAX_REMARKS = 50;
const MAX_REMARK_CHARS = 4_000;

/**
 * Starts from a review of the developer's pull request by a person who may approve. Reads the review from the forge
 * again. Answers only while the issue text is the approved one: a review asks for changes to what was built for that
 * text, and approves no other text.
 */
export async function beginReview(
  work: AssignedTask,
  options: AgentOptions,
  parts: ReviewParts,
): Promise<StepResult<DeveloperState | null>> {
  const { event, signal } = work;
  const { review, pullRequest } = event.data;
  const skip = (why: string) => ({ end: createNoteAnalysis(`Nothing is changed: ${why}.`) });
  if (review === undefined || pullRequest === undefined || event.hops + 1 > MAX_HOPS)
    return skip('the event is not a review');
  if (!canActorApprove(event, review, parts.tables, parts.approvers)) return skip('the reviewer may not approve');
  const pull = await parts.forge.pullRequest({ repository: event.repository, number: pullRequest.number }, signal);
  const developed = lookupDevelopedPull(pull, parts.tables);
  if (developed === undefined || pull.state !== 'open') return skip('this is not an open pull request of a developer');
  const remarks = await loadReviewRemarks(pull, String(review.id), parts.forge, signal);
  if (remarks.length === 0) return skip('the review is empty');
  const issue = await loadApprovedIssue(developed, work, parts);
  if (issue === undefined) {
    const text = `No changes were made: the text that this pull request was built for is no longer approved, or ${developed.subject} has changed since.`;
    const wait = await postReply({ text, number: pull.number, by: RULES_ATTRIBUTION }, work, options, parts);
    return (
      wait ?? skip(`the issue text it was built for is no longer approved, or ${developed.subject} has changed since`)
    );
  }
  const { generationId } = developed;
  return {
    to: 'write',
    state: await createStateFromPull({ ...pull, generationId }, { issue, remarks }, parts.forge, signal),
  };
}

/** Returns the state for continuing an open pull request from its current head. */
export async function createStateFromPull(
  pull: ForgePullRequest & { readonly generationId: string },
  { issue, remarks }: Pick<DeveloperState, 'issue'> & Pick<ReviewFeedback, 'remarks'>,
  forge: Forge,
  signal: AbortSignal,
): Promise<DeveloperState> {
  const { number, generationId, head } = pull;
  const changed = await forge.changedFiles(pull, signal);
  const paths = changed.items.flatMap(({ path, status }) => (status === 'removed' ? [] : [path]));
  return {
    ...createDeveloperState(issue, head.ref),
    baseSha: head.sha,
    review: { number, generationId, remarks, paths },
  };
}

/** Returns the issue if its text is still the one that the pull request was made for, and that text is approved. */
async function loadApprovedIssue(
  { subject, textHash }: DevelopedPull,
  work: AssignedTask,
  parts: ReviewParts,
): Promise<DeveloperState['issue'] | undefined> {
  const { repository } = work.event;
  const { tables, forge, isApprovalWanted = () => true } = parts;
  const verdict = getRow(tables, 'approvals', tableKey(subject, textHash))?.verdict;
  if (verdict === 'denied' || (verdict === undefined && isApprovalWanted(repository))) return undefined;
  const number = Number(subject.split('#').at(-1));
  const { title, body } = await forge.issue({ repository, number }, work.signal);
  if (issueTextHash({ title, body }) !== textHash) return undefined;
  return { number, title, body, textHash, said: await loadApprovedComments({ subject, textHash }, work, parts) };
}

/**
 * Returns the remarks of the given review, then those of our own generals on the same commit. The latter start no work,
 * but give the model context.
 */
async function loadReviewRemarks(
  pull: ForgePullRequest,
  reviewId: string,
  forge: Forge,
  signal: AbortSignal,
): Promise<ReviewFeedback['remarks']> {
  const reviews = (await forge.reviews(pull, signal)).items;
  const comments = (await forge.reviewComments(pull, signal)).items;
  const isByGeneral = ({ author, body, sha }: (typeof reviews)[number]) =>
    author === pull.author && sha === pull.head.sha && parseHops(body) > 0;
  const relevant = [...reviews.filter(({ id }) => id === reviewId), ...reviews.filter(isByGeneral)];
  const remarks = relevant.flatMap(({ id, author: by, body: text }) => [
    { by, text },
    ...comments.filter((comment) => comment.reviewId === id).map(toRemark),
  ]);
  const nonEmpty = remarks.filter(({ text }) => text.trim() !== '');
  return nonEmpty.slice(0, MAX_REMARKS).map((each) => ({ ...each, text: each.text.slice(0, MAX_REMARK_CHARS) }));
}

function toRemark({ author: by, body: text, path, line }: ForgeComment): ReviewFeedback['remarks'][number] {
  if (path === undefined) return { by, text };
  return { by, text, place: line === undefined ? path : `${path}:${line}` };
}
