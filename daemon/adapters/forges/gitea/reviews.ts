import * as z from 'zod';
import { parseRemarkId } from '#protocols/effects/marker.ts';
import type { IssueRef, Listing } from '#roles/ports/forge/forge.ts';
import { isSameLogin, type OwnAccount } from '../shared/own-account.ts';
import { byId, ifFound, type RestApi, toPullParameters } from '../shared/rest.ts';
import { parseField } from './marker-fields.ts';
import { MAX_ITEMS, PULL_PATH, REPOSITORY_PATH } from './pulls.ts';
import { CommentSchema, type GiteaReview, ReviewSchema, UserSchema } from './shapes.ts';
import { listTimelineEntries } from './timeline-entries.ts';

export const REVIEW_PATH = `${PULL_PATH}/reviews/{id}`;
/** Also addresses line comments and review texts. */
export const COMMENT_PATH = `${REPOSITORY_PATH}/issues/comments/{id}`;

const LineCommentSchema = CommentSchema.extend({
  pull_request_review_id: z.int(),
  path: z.string(),
  /** Line of the new file, or 0. */
  position: z.int(),
  /** Line of the old file, or 0. */
  original_position: z.int(),
  resolver: UserSchema.nullish(),
});
export type LineComment = z.infer<typeof LineCommentSchema>;

export interface Thread {
  readonly root: LineComment;
  readonly replies: LineComment[];
  /** The commit that was reviewed. */
  readonly sha: string;
}

const TimelineEntrySchema = CommentSchema.extend({ type: z.string(), review_id: z.int() });
export type ReviewText = z.infer<typeof TimelineEntrySchema>;

/** Lowest id first. Includes review requests and our own pending review. */
export async function listReviews(api: RestApi, ref: IssueRef, signal: AbortSignal): Promise<readonly GiteaReview[]> {
  const pages = { route: `GET ${PULL_PATH}/reviews`, parameters: toPullParameters(ref), schema: ReviewSchema };
  return (await api.fetchAll(pages, signal)).items.toSorted(byId);
}

export async function listOwnReviews(
  { api, self }: OwnAccount,
  ref: IssueRef,
  signal: AbortSignal,
): Promise<readonly GiteaReview[]> {
  const login = await self();
  return (await listReviews(api, ref, signal)).filter(({ user }) => isSameLogin(user?.login, login));
}

/**
 * Returns the texts of our submitted reviews as people see them, by the id of the review. They are comments in the
 * timeline, which can be edited; the `body` of a review never changes.
 */
export async function listOwnReviewTexts(
  { api, self }: OwnAccount,
  ref: IssueRef,
  signal: AbortSignal,
): Promise<readonly ReviewText[]> {
  const login = await self();
  return (await listTimelineEntries(api, { ref, schema: TimelineEntrySchema }, signal))
    .filter(({ type, user }) => type === 'review' && isSameLogin(user?.login, login))
    .sort((a, b) => a.review_id - b.review_id);
}

export async function listLineComments(
  api: RestApi,
  ref: IssueRef,
  review: GiteaReview,
  signal: AbortSignal,
): Promise<readonly LineComment[]> {
  if (review.comments_count === 0) return [];
  const parameters = { ...toPullParameters(ref), id: review.id };
  return (
    (await ifFound(api.fetchOne(`GET ${REVIEW_PATH}/comments`, parameters, z.array(LineCommentSchema), signal))) ?? []
  );
}

/** Returns the threads of a pull request, oldest first. Gitea has no threads: it groups comments by line. */
export async function listThreads(api: RestApi, ref: IssueRef, signal: AbortSignal): Promise<Listing<Thread>> {
  const reviews = (await listReviews(api, ref, signal)).filter((each) => !isPending(each) && each.comments_count > 0);
  const comments: (LineComment & { readonly sha: string })[] = [];
  for (const review of reviews.slice(0, MAX_ITEMS)) {
    for (const each of await listLineComments(api, ref, review, signal))
      comments.push({ ...each, sha: review.commit_id });
  }
  const threads: Thread[] = [];
  for (const { sha, ...comment } of comments.sort(byId)) {
    const thread = findThread(threads, comment);
    if (thread === undefined) threads.push({ root: comment, replies: [], sha });
    else thread.replies.push(comment);
  }
  return { items: threads, cut: reviews.length > MAX_ITEMS };
}

/** Each of our remarks starts a thread. A reply from the web UI joins the review that it replies to. */
function findThread(threads: readonly Thread[], comment: LineComment): Thread | undefined {
  if (parseRemarkId(comment.body) !== undefined) return undefined;
  const { path, position, original_position: oldLine, pull_request_review_id: review } = comment;
  const onLine = threads.filter(
    ({ root }) => root.path === path && root.position === position && root.original_position === oldLine,
  );
  return (
    onLine.find(({ root }) => String(root.id) === parseField(comment.body, 'reply')) ??
    onLine.findLast(({ root, replies }) => [root, ...replies].some((each) => each.pull_request_review_id === review)) ??
    onLine.at(-1)
  );
}

export function isPending({ state }: GiteaReview): boolean {
  return state === 'PENDING';
}

export function isBlocking({ state, dismissed }: GiteaReview): boolean {
  return state === 'REQUEST_CHANGES' && !dismissed;
}
