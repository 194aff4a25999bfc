import { hopsIn, MAX_HOPS } from '../../../../protocols/marker.ts';
import { issueTextHash } from '../../../policy/text-hash.ts';
import type { Forge, ForgeComment, ForgePullRequest } from '../../../ports/forge.ts';
import { tableKey } from '../../../ports/tables.ts';
import { mayApproveIn } from '../../../replica/queries/permissions.ts';
import { type Developed, developedBy } from '../../../replica/tables/developed.ts';
import { getRow } from '../../../replica/tables/rows.ts';
import type { AgentOptions } from '../../context/agent-parts.ts';
import { noted } from '../../workflow/analysis.ts';
import type { Next } from '../../workflow/workflow.ts';
import { answer, RULES } from './answer.ts';
import { saidBelow } from './issue-comments.ts';
import type { PublishParts, Work } from './publish.ts';
import { begun, type DeveloperState, type Review } from './state.ts';

export type ReviewParts = PublishParts & { readonly forge: Forge };

/** More remarks than one answer can cover are dropped. */
const MOST_REMARKS = 50;
const REMARK_CHARS = 4_000;

/**
 * Starts from a review of the developer's pull request by a person who may approve. Reads the review from the forge
 * again. Answers only while the issue text is the approved one: a review asks for changes to what was built for that
 * text, and approves no other text.
 */
export async function beginReview(
  work: Work,
  options: AgentOptions,
  parts: ReviewParts,
): Promise<Next<DeveloperState | null>> {
  const { event, signal } = work;
  const { review, pullRequest } = event.data;
  const nothing = (why: string) => ({ end: noted(`Nothing is changed: ${why}.`) });
  if (review === undefined || pullRequest === undefined || event.hops + 1 > MAX_HOPS) return nothing('it is no review');
  if (!mayApproveIn(event, review, parts.tables, parts.approvers)) return nothing('whoever reviewed it has no say');
  const pull = await parts.forge.pullRequest({ repository: event.repository, number: pullRequest.number }, signal);
  const made = developedBy(pull, parts.tables);
  if (made === undefined || pull.state !== 'open') return nothing('no pull request of a developer is open there');
  const remarks = await remarksOn(pull, String(review.id), parts.forge, signal);
  if (remarks.length === 0) return nothing('the review says nothing');
  const issue = await approvedIssue(made, work, parts);
  if (issue === undefined) {
    const text = `No changes were made: the text that this pull request was built for is no longer approved, or ${made.subject} has changed since.`;
    const wait = await answer({ text, number: pull.number, by: RULES }, work, options, parts);
    return wait ?? nothing(`nobody approves what it was made for any more, or ${made.subject} has another text by now`);
  }
  const { generationId } = made;
  return { to: 'write', state: await begunOn({ ...pull, generationId }, { issue, remarks }, parts.forge, signal) };
}

/** Returns the state for continuing an open pull request from its current head. */
export async function begunOn(
  pull: ForgePullRequest & { readonly generationId: string },
  { issue, remarks }: Pick<DeveloperState, 'issue'> & Pick<Review, 'remarks'>,
  forge: Forge,
  signal: AbortSignal,
): Promise<DeveloperState> {
  const { number, generationId, head } = pull;
  const changed = await forge.changedFiles(pull, signal);
  const paths = changed.items.flatMap(({ path, status }) => (status === 'removed' ? [] : [path]));
  return { ...begun(issue, head.ref), baseSha: head.sha, review: { number, generationId, remarks, paths } };
}

/** Returns the issue if its text is still the one that the pull request was made for, and that text is approved. */
async function approvedIssue(
  { subject, textHash }: Developed,
  work: Work,
  parts: ReviewParts,
): Promise<DeveloperState['issue'] | undefined> {
  const { repository } = work.event;
  const { tables, forge, isApprovalWanted = () => true } = parts;
  const word = getRow(tables, 'approvals', tableKey(subject, textHash))?.verdict;
  if (word === 'denied' || (word === undefined && isApprovalWanted(repository))) return undefined;
  const number = Number(subject.split('#').at(-1));
  const { title, body } = await forge.issue({ repository, number }, work.signal);
  if (issueTextHash({ title, body }) !== textHash) return undefined;
  return { number, title, body, textHash, said: await saidBelow({ subject, textHash }, work, parts) };
}

/**
 * Returns the remarks of the given review, then those of our own generals on the same commit. The latter start no work,
 * but give the model context.
 */
async function remarksOn(
  pull: ForgePullRequest,
  reviewId: string,
  forge: Forge,
  signal: AbortSignal,
): Promise<Review['remarks']> {
  const reviews = (await forge.reviews(pull, signal)).items;
  const comments = (await forge.reviewComments(pull, signal)).items;
  const isOfGeneral = ({ author, body, sha }: (typeof reviews)[number]) =>
    author === pull.author && sha === pull.head.sha && hopsIn(body) > 0;
  const wanted = [...reviews.filter(({ id }) => id === reviewId), ...reviews.filter(isOfGeneral)];
  const remarks = wanted.flatMap(({ id, author: by, body: text }) => [
    { by, text },
    ...comments.filter((comment) => comment.reviewId === id).map(remarkOf),
  ]);
  const said = remarks.filter(({ text }) => text.trim() !== '');
  return said.slice(0, MOST_REMARKS).map((each) => ({ ...each, text: each.text.slice(0, REMARK_CHARS) }));
}

function remarkOf({ author: by, body: text, path, line }: ForgeComment): Review['remarks'][number] {
  if (path === undefined) return { by, text };
  return { by, text, place: line === undefined ? path : `${path}:${line}` };
}
