import * as z from 'zod';
import type { JsonObject } from '#lib/json.ts';
import type { Act, Timeline } from '#roles/ports/forge/feed.ts';
import type { IssueRef, Listing } from '#roles/ports/forge/forge.ts';
import {
  type Account,
  CommentSchema,
  type Push,
  type Thread,
  ThreadActs,
  type ThreadChange,
} from '../../shared/polled-thread.ts';
import type { RestApi } from '../../shared/rest.ts';
import type { GiteaPermissions } from '../permissions.ts';
import { type LineComment, listReviews, listThreads } from '../reviews.ts';
import { listTimelineEntries } from '../timeline-entries.ts';

/** The default of Gitea's WORK_IN_PROGRESS_PREFIXES. */
export const DRAFT_PREFIX = /^(?:WIP:|\[WIP\])\s*/i;

const EntrySchema = CommentSchema.extend({
  id: z.int(),
  type: z.string(),
  /** For a label: `1` if it was added. For a push: JSON with its commits. */
  body: z.string(),
  old_title: z.string(),
  new_title: z.string(),
  review_id: z.int(),
});
type Entry = z.infer<typeof EntrySchema>;
/** A force push lists the old head and the new one. */
const PushSchema = z
  .object({ is_force_push: z.boolean(), commit_ids: z.array(z.string()) })
  .transform(({ is_force_push, commit_ids }) => (is_force_push ? commit_ids.slice(1) : commit_ids));

const CHANGES: Readonly<Record<string, ThreadChange>> = { close: 'closed', reopen: 'reopened', merge_pull: 'merged' };
const VERDICTS: Readonly<Record<string, string>> = {
  APPROVED: 'approved',
  REQUEST_CHANGES: 'changes_requested',
  COMMENT: 'commented',
};

interface TimelineQuery {
  readonly api: RestApi;
  readonly permissions: GiteaPermissions;
  readonly ref: IssueRef;
  readonly since: number;
  readonly signal: AbortSignal;
}

/** Labels, reviews and line comments get the same keys as their webhooks in roles/aggregator/gitea/find-acts.ts. */
export async function readTimeline(thread: Thread, repository: JsonObject, query: TimelineQuery): Promise<Timeline> {
  const { since } = query;
  const entries = await listEntries(thread, query);
  const acts = new ThreadActs(await withAssociation(thread, query), repository);
  const items: Act[] = [];
  for (const entry of entries.filter(({ updated_at }) => Date.parse(updated_at) >= since)) {
    const change = findChange(entry, thread);
    if (change)
      items.push({ ...acts.change(change, entry), ...(entry.type === 'label' && { key: `label ${entry.id}` }) });
    if (entry.type === 'comment') items.push(acts.comment(await withAssociation(entry, query)));
  }
  const reviews = await listReviewActs(entries, acts, query);
  // Title changes are excluded, so that their update is reported as an edit.
  const times = [thread, ...entries.filter(({ type }) => type !== 'change_title')].map((each) =>
    Date.parse(each.created_at),
  );
  const all = { items: [...items, ...reviews.items], cut: reviews.cut, lastEntryAt: Math.max(...times) };
  return acts.toTimeline(all, async () => findPush(entries, thread));
}

/**
 * Anybody can add hidden entries, and enough of them look like the end of the timeline. So if no entry explains the
 * last update, the recent ones are read separately.
 */
async function listEntries(thread: Thread, { api, ref, since, signal }: TimelineQuery): Promise<readonly Entry[]> {
  const entries = await listTimelineEntries(api, { ref, schema: EntrySchema }, signal);
  if (entries.some(({ updated_at }) => Date.parse(updated_at) >= Date.parse(thread.updated_at))) return entries;
  const recent = await listTimelineEntries(api, { ref, schema: EntrySchema, since }, signal);
  return [...new Map([...entries, ...recent].map((entry) => [entry.id, entry])).values()];
}

function findChange({ type, body, label, old_title, new_title }: Entry, { head }: Thread): ThreadChange | undefined {
  if (type === 'label' && label) return body === '1' ? 'labeled' : 'unlabeled';
  if (type !== 'change_title' || head === undefined) return CHANGES[type];
  if (DRAFT_PREFIX.test(old_title) === DRAFT_PREFIX.test(new_title)) return undefined;
  return DRAFT_PREFIX.test(new_title) ? 'converted_to_draft' : 'ready_for_review';
}

/** Gitea shows a new head a moment before it records the push. */
function findPush(entries: readonly Entry[], { head }: Thread): Push {
  const push = entries.findLast(({ type }) => type === 'pull_push');
  if (push === undefined) return { by: undefined, isAfterOpening: false };
  const commits = PushSchema.safeParse(JSON.parse(push.body)).data;
  const by = commits?.includes(head?.sha ?? '') ? push.user : undefined;
  return { by, isAfterOpening: true, at: Date.parse(push.created_at) };
}

async function listReviewActs(
  entries: readonly Entry[],
  acts: ThreadActs,
  query: TimelineQuery,
): Promise<Listing<Act>> {
  const { api, ref, since, signal } = query;
  // `submitted_at` is when the review was started. Its last timeline entry has the actual submission time.
  const submissions = new Map(entries.filter(({ type }) => type === 'review').map((each) => [each.review_id, each]));
  if (submissions.size === 0) return { items: [], cut: false };
  const items: Act[] = [];
  for (const review of await listReviews(api, ref, signal)) {
    const [entry, state] = [submissions.get(review.id), VERDICTS[review.state]];
    if (entry === undefined || state === undefined || Date.parse(entry.created_at) < since) continue;
    const submitted = { ...review, state, submitted_at: entry.created_at, html_url: entry.html_url };
    items.push({ ...acts.review(await withAssociation(submitted, query)), key: `review ${review.id}` });
  }
  const threads = await listThreads(api, ref, signal);
  const comments = threads.items.flatMap(({ root, replies }) => [
    root,
    ...replies.map((reply) => ({ ...reply, in_reply_to_id: root.id })),
  ]);
  for (const comment of comments) {
    const submission = submissions.get(comment.pull_request_review_id);
    if (submission !== undefined) items.push(...(await toLineActs(comment, submission, acts, query)));
  }
  return { items, cut: threads.cut };
}

async function toLineActs(
  found: LineComment,
  submission: Entry,
  acts: ThreadActs,
  query: TimelineQuery,
): Promise<Act[]> {
  const { id, user, position, created_at, updated_at, html_url } = found;
  const publishedAt = Date.parse(submission.created_at);
  if (Math.max(publishedAt, Date.parse(created_at)) < query.since) return [];
  const comment = await withAssociation({ ...found, line: position || undefined }, query);
  const written = { ...acts.reviewComment(comment, publishedAt), key: `comment ${id}` };
  if (id < submission.id || updated_at !== created_at) return [written];
  // A reply from the web UI joins an older review. As on GitHub, it is wrapped in a review without text.
  const wrapper = acts.review({ id: 0, user, state: 'commented', submitted_at: created_at, html_url }, { comment });
  return [written, { ...wrapper, id: `reply ${id}`, key: `reply ${id}` }];
}

/** Migrated content is listed under the account that migrated it, and must not inherit that account's association. */
async function withAssociation<T extends { readonly user?: Account; readonly original_author?: unknown }>(
  part: T,
  { permissions, ref: { repository }, signal }: TimelineQuery,
): Promise<T> {
  if (!part.user || part.original_author) return part;
  return { ...part, author_association: await permissions.association({ repository, login: part.user.login }, signal) };
}
