import * as z from 'zod';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { Act, Timeline } from '#roles/ports/forge/feed.ts';
import type { Listing } from '#roles/ports/forge/forge.ts';
import {
  AccountSchema,
  CommentSchema,
  isThreadChange,
  POLL_LIMITS,
  type Push,
  type Thread,
  ThreadActs,
  TimeSchema,
} from '../../shared/polled-thread.ts';
import { IdSchema, splitRepository } from '../../shared/rest.ts';
import { ActivitySchema } from '../pushers.ts';
import { formatSince, type RepositoryReader } from './reader.ts';

/** https://docs.github.com/rest/using-the-rest-api/issue-event-types */
const EventSchema = z.looseObject({ id: IdSchema, event: z.string(), actor: AccountSchema, created_at: TimeSchema });
type IssueEvent = z.infer<typeof EventSchema>;
const ReviewSchema = z.looseObject({
  id: IdSchema,
  user: AccountSchema,
  state: z.string(),
  submitted_at: TimeSchema.nullish(),
});
const ReviewCommentSchema = CommentSchema.extend({ pull_request_review_id: IdSchema.nullable() });

/** Submitting a review updates its comments, which may fall into the next second. */
const SUBMISSION_MS = 1_000;
const limit = POLL_LIMITS.entries;

export async function readTimeline(reader: RepositoryReader, thread: Thread, since: number): Promise<Timeline> {
  const acts = new ThreadActs(thread, await reader.getRepository());
  const path = `/issues/${thread.number}`;
  const events = await reader.list(`${path}/events`, EventSchema, { limit });
  const comments = await reader.list(`${path}/comments`, CommentSchema, { limit, since: formatSince(since) });
  const reviews = thread.head ? await listReviewActs(reader, acts, thread.number) : { items: [], cut: false };
  const items = [
    ...comments.items.map((each) => acts.comment(each)),
    ...reviews.items,
    ...toChanges(events.items, acts),
  ];
  // Title changes are excluded, so that their update is reported as an edit.
  const others = events.items.filter(({ event }) => event !== 'renamed').map((each) => Date.parse(each.created_at));
  const lastEntryAt = Math.max(Date.parse(thread.created_at), ...others, ...items.map(({ at }) => at));
  const cut = events.cut || comments.cut || reviews.cut;
  return acts.toTimeline({ items, cut, lastEntryAt }, () => findPush(reader, thread));
}

function toChanges(events: readonly IssueEvent[], acts: ThreadActs): Act[] {
  // A merge is listed as `merged` and as `closed`, in either order.
  const isMerged = events.some(({ event }) => event === 'merged');
  const lastReopening = events.findLastIndex(({ event }) => event === 'reopened');
  return events.flatMap((entry, index) => {
    const change = entry.event === 'convert_to_draft' ? 'converted_to_draft' : entry.event;
    const isOfMerge = change === 'closed' && isMerged && index > lastReopening;
    return isThreadChange(change) && !isOfMerge ? acts.change(change, { ...entry, user: entry.actor }) : [];
  });
}

async function listReviewActs(reader: RepositoryReader, acts: ThreadActs, number: number): Promise<Listing<Act>> {
  const comments = await reader.list(`/pulls/${number}/comments`, ReviewCommentSchema, { limit });
  const reviews = await reader.list(`/pulls/${number}/reviews`, ReviewSchema, { limit });
  const byReview = Map.groupBy(comments.items, (comment) => comment.pull_request_review_id);
  const items = reviews.items.flatMap(({ submitted_at, ...review }) => {
    if (!submitted_at) return [];
    const publishedAt = Date.parse(submitted_at) + SUBMISSION_MS;
    return [
      acts.review({ ...review, submitted_at, state: review.state.toLowerCase() }),
      ...(byReview.get(review.id) ?? []).map((comment) => acts.reviewComment(comment, publishedAt)),
    ];
  });
  return { items, cut: reviews.cut || comments.cut };
}

/**
 * A commit can name anybody as its author; only the repository's activity shows who pushed it. An App cannot read the
 * activity of a fork where it is not installed. https://docs.github.com/rest/repos/repos#list-repository-activities
 */
async function findPush(reader: RepositoryReader, { head, created_at }: Thread): Promise<Push> {
  if (!head?.repo) return { by: undefined, isAfterOpening: true };
  const query = { ...splitRepository(head.repo.full_name), ref: `refs/heads/${head.ref}` };
  const activity = await reader.get('/activity', ActivitySchema, query).catch((error: unknown) => {
    if (isUnavailable(error)) throw error;
    return [];
  });
  const push = activity.find(({ after }) => after === head.sha);
  const pushedAt = Date.parse(push?.timestamp ?? String(head.repo.pushed_at));
  const isAfterOpening = Number.isNaN(pushedAt) || pushedAt > Date.parse(created_at);
  return { by: push?.actor, isAfterOpening, ...(push && { at: pushedAt }) };
}
