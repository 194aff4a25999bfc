import * as z from 'zod';
import { parseRepositoryName } from '#protocols/repositories/repository-name.ts';
import type { ForgeCheck, ForgeComment, ForgeIssue, ForgePullRequest, ForgeReview } from '#roles/ports/forge/forge.ts';

// Schemas for the fields that are read from Gitea's responses, and their conversion to the port's types.

/** Gitea's responses have no author association. */
type Unassociated<T> = Omit<T, 'association'>;

/** Gitea's name for a deleted account, which nobody can register. */
const GHOST = 'Ghost';
const ACTIONS_USER_ID = -2;

export const UserSchema = z.object({ id: z.int(), login: z.string() });
const AuthoredSchema = z.object({
  user: UserSchema.nullish(),
  original_author: z.string().optional(),
  body: z.string(),
});

/** Migrated content is listed under the account that migrated it, not under its real author. */
export function toAuthor({ user, original_author: original }: Omit<z.infer<typeof AuthoredSchema>, 'body'>) {
  return { author: original ? GHOST : (user?.login ?? GHOST), isBot: user?.id === ACTIONS_USER_ID };
}

export const RepositorySchema = z.object({
  private: z.boolean(),
  owner: UserSchema.extend({ visibility: z.string().default('public') }),
  /** The permissions of our own account. */
  permissions: z.object({ admin: z.boolean() }).optional(),
});

const ThreadSchema = AuthoredSchema.extend({
  number: z.int().positive(),
  title: z.string(),
  state: z.enum(['open', 'closed']),
  labels: z.array(z.object({ name: z.string() })).nullable(),
  html_url: z.string(),
  is_locked: z.boolean(),
});

function toThreadFields(repository: string, thread: z.infer<typeof ThreadSchema>) {
  const { number, title, body, state, html_url: url, is_locked: locked } = thread;
  const labels = thread.labels?.map(({ name }) => name) ?? [];
  return { repository, number, title, body, state, author: toAuthor(thread).author, labels, url, locked };
}

const AssetsSchema = z.array(z.object({ name: z.string(), uuid: z.string() })).nullish();
const IMAGE_NAME = /\.(?:png|jpe?g|gif|webp|avif|svg)$/i;

/** Gitea also lists an image that was pasted into the body. */
function countAttachments({ body, assets }: { body: string; assets?: z.infer<typeof AssetsSchema> }): number {
  return assets?.filter(({ name, uuid }) => !(IMAGE_NAME.test(name) && body.includes(uuid))).length ?? 0;
}

export const IssueSchema = ThreadSchema.extend({ pull_request: z.object({}).nullish(), assets: AssetsSchema });

export function toIssue(repository: string, issue: z.infer<typeof IssueSchema>): Unassociated<ForgeIssue> {
  const attachments = countAttachments(issue);
  return {
    ...toThreadFields(repository, issue),
    isPullRequest: Boolean(issue.pull_request),
    ...(attachments > 0 && { attachments }),
  };
}

const BranchSchema = z.object({
  /** Keeps the name of a deleted branch, whose `ref` becomes `refs/pull/N/head`. */
  label: z.string(),
  ref: z.string(),
  sha: z.string(),
  repo: z.object({ full_name: z.string(), archived: z.boolean() }).nullish(),
});
export const PullSchema = ThreadSchema.extend({
  draft: z.boolean().default(false),
  /** Also false for a draft, and while Gitea checks for conflicts. */
  mergeable: z.boolean(),
  merged: z.boolean(),
  merge_commit_sha: z.string().nullish(),
  merge_base: z.string(),
  base: BranchSchema,
  head: BranchSchema,
});
export type GiteaPull = z.infer<typeof PullSchema>;

export function toPullRequest(repository: string, pull: GiteaPull): Unassociated<ForgePullRequest> {
  const { base, head, draft, merged, merge_commit_sha: mergeSha } = pull;
  const source = isFromFork(pull) ? `${parseRepositoryName(repository).host}/${head.repo?.full_name}` : repository;
  return {
    ...toThreadFields(repository, pull),
    ...(base.repo?.archived === true && { locked: true }),
    draft,
    merged,
    // `base.sha` follows the base branch, which contains the whole change after the merge.
    base: { ref: base.ref, sha: merged || base.sha === '' ? pull.merge_base : base.sha },
    head: { ref: head.label || head.ref, sha: head.sha, ...(head.repo && !isAgit(pull) && { repository: source }) },
    ...(merged && mergeSha && { mergeSha }),
  };
}

export function isFromFork({ base, head }: GiteaPull): boolean {
  return head.repo?.full_name !== base.repo?.full_name;
}

/** Any reader can open a pull request by pushing to `refs/for/…`. Its head is in the repository, but is no branch. */
function isAgit({ head }: GiteaPull): boolean {
  return head.label === '';
}

export const CommentSchema = AuthoredSchema.extend({
  id: z.int(),
  html_url: z.string(),
  created_at: z.iso.datetime({ offset: true }),
  updated_at: z.iso.datetime({ offset: true }),
  assets: AssetsSchema,
});

export function toComment(comment: z.infer<typeof CommentSchema>): Unassociated<ForgeComment> {
  const [createdAt, editedAt] = [toUtc(comment.created_at), toUtc(comment.updated_at)];
  const { id, body } = comment;
  const attachments = countAttachments(comment);
  return {
    id: String(id),
    ...toAuthor(comment),
    body,
    createdAt,
    ...(editedAt !== createdAt && { editedAt }),
    ...(attachments > 0 && { attachments }),
  };
}

/** Gitea uses the server's time zone, and roles compare times as strings. */
function toUtc(time: string): string {
  return new Date(time).toISOString().replace('.000Z', 'Z');
}

export const ReviewSchema = AuthoredSchema.extend({
  id: z.int(),
  state: z.string(),
  commit_id: z.string(),
  dismissed: z.boolean(),
  comments_count: z.int(),
  html_url: z.string(),
});
export type GiteaReview = z.infer<typeof ReviewSchema>;

const REVIEW_STATES: Readonly<Record<string, ForgeReview['state']>> = {
  APPROVED: 'approved',
  REQUEST_CHANGES: 'changes-requested',
  COMMENT: 'commented',
};

/** Returns undefined for a pending review or a review request. */
export function toReview(review: GiteaReview): Unassociated<ForgeReview> | undefined {
  const { id, body, dismissed, commit_id: sha } = review;
  const state = REVIEW_STATES[review.state];
  return state && { id: String(id), ...toAuthor(review), state: dismissed ? 'dismissed' : state, body, sha };
}

export const StatusSchema = z.object({
  context: z.string(),
  status: z.string(),
  description: z.string(),
  target_url: z.string(),
});
const CONCLUSIONS: Readonly<Record<string, string>> = { error: 'failure', warning: 'neutral' };

export function toCheck(siteUrl: string, check: z.infer<typeof StatusSchema>): ForgeCheck {
  const { context: name, status, description: summary, target_url: target } = check;
  // Links to Actions are relative.
  const url = target && URL.parse(target, siteUrl)?.href;
  const details = { ...(summary && { summary }), ...(url && { url }) };
  if (status === 'pending') return { name, status: 'in_progress', ...details };
  return { name, status: 'completed', conclusion: CONCLUSIONS[status] ?? status, ...details };
}
