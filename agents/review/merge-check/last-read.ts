// With `reviews.once`, a push may be skipped only on the evidence of an earlier commit. Tasks decide by it, and the
// check judges it again, so that it names no commit that was not read (W12).
import type { EventId } from '#protocols/ids.ts';
import { isPullRequestResumed } from '#roles/policy/forges/forges.ts';
import { getHeadToReview, type ReviewedHead } from '#roles/policy/review.ts';
import { listNodesWithForge } from '#roles/replica/queries/nodes/capable-nodes.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { loadPullRecords } from '../pull-records.ts';
import { type HeadReview, loadHeadReview, type ReviewStateParts } from '../queries/review-state.ts';
import { listEnds } from '../queries/review-tasks.ts';
import { pullCommitKey } from '../tables/pulls.ts';
import { loadOpenFindings } from './open-findings.ts';
import { judgeReview } from './verdict.ts';

/** Returns the review of the newest head on this base that a reviewer has worked on, or that a person has requested. */
export async function loadLastReview(
  subject: string,
  { base, head: except }: Pick<ReviewedHead, 'base'> & Partial<ReviewedHead>,
  parts: ReviewStateParts,
): Promise<HeadReview | undefined> {
  const { tables, runtime } = parts;
  const requests = Object.entries(getRow(tables, 'reviews', subject) ?? {}).sort(([, a], [, b]) => b.number - a.number);
  const heads = requests.flatMap(([id, request]) => [
    ...listEnds(id as EventId, tables).flatMap(({ head }) => head ?? []),
    ...(getRow(tables, 'pull_commits', pullCommitKey(subject, request))?.isRequested ? [request.head] : []),
  ]);
  const head = heads.find((each) => each !== except);
  return head ? loadHeadReview(subject, { base, head, isDraft: false, at: runtime.wall() }, parts) : undefined;
}

/** Returns why the review of an earlier commit lets a task skip its head; undefined if the head must be read. */
export async function findOnceExclusion({ task: { event }, toolContext, parts }: StepContext) {
  const { forge, signal } = toolContext;
  const wanted = getHeadToReview(event);
  if (wanted === undefined || forge === undefined || isPullRequestResumed(event)) return undefined;
  const review = await loadLastReview(event.subject, { base: wanted.base }, parts);
  // If one reviewer has read this head, the others do too.
  if (review === undefined || review.state.head === wanted.head) return undefined;
  const findings = await loadOpenFindings(review, event, { ...parts, forge }, signal);
  if (judgeReview({ ...review, findings }).because !== 'read') return undefined;
  // Findings are posted only with a review of the newest commit, so a skip would hide those that are not posted yet.
  const { at, written } = await loadPullRecords(event.subject, parts);
  const cards = await listNodesWithForge(event.repository, parts.tables);
  const isPosting = cards.some(({ writes = [] }) => writes.includes('comment') || writes.includes('review'));
  const isUnposted = isPosting && at > 0 && written.every((each) => each.at < review.state.since);
  if (isUnposted && findings.remarks.length > 0) return undefined;
  return { setting: 'reviews.once', because: `its commit ${review.state.head.slice(0, 7)} was reviewed` };
}
