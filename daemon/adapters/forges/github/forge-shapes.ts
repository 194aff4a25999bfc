import * as z from 'zod';
import type { ForgeCheck, ForgeComment, ForgeIssue, ForgePullRequest, ForgeReview } from '#roles/ports/forge/forge.ts';
import { IdSchema } from '../shared/rest.ts';

// Schemas for the fields that are read from GitHub's responses, and their conversion to the port's types.

/** Absent for a deleted account. */
const User = z.object({ login: z.string(), type: z.string().optional() }).nullish();
const Text = z
  .string()
  .nullish()
  .transform((text) => text ?? '');
const Labels = z
  .array(z.union([z.string(), z.object({ name: Text })]))
  .transform((labels) => labels.map((label) => (typeof label === 'string' ? label : label.name)));
const Thread = {
  number: z.int().positive(),
  title: z.string(),
  body: Text,
  state: z.enum(['open', 'closed']),
  user: User,
  author_association: z.string().default('NONE'),
  labels: Labels,
  html_url: z.string(),
  locked: z.boolean().optional(),
};

/** https://docs.github.com/rest/pulls/pulls: only the detailed representation has `merged`. */
export const PullRequestSchema = z.object({
  ...Thread,
  draft: z.boolean().default(false),
  merged_at: z.string().nullish(),
  merge_commit_sha: z.string().nullish(),
  base: z.object({
    ref: z.string(),
    sha: z.string(),
    repo: z.object({ full_name: z.string(), archived: z.boolean().optional() }),
  }),
  head: z.object({ ref: z.string(), sha: z.string(), repo: z.object({ full_name: z.string() }).nullish() }),
});

export function toPullRequest(pull: z.infer<typeof PullRequestSchema>): ForgePullRequest {
  const { base, head, merge_commit_sha } = pull;
  const merged = typeof pull.merged_at === 'string';
  return {
    ...toThreadFields(base.repo.full_name, pull),
    ...(base.repo.archived === true && { locked: true }),
    draft: pull.draft,
    merged,
    base: { ref: base.ref, sha: base.sha },
    head: { ref: head.ref, sha: head.sha, ...(head.repo && { repository: head.repo.full_name }) },
    // Before the merge, the field names GitHub's own test merge.
    ...(merged && typeof merge_commit_sha === 'string' && { mergeSha: merge_commit_sha }),
  };
}

/** https://docs.github.com/rest/issues/issues */
export const IssueSchema = z.object({
  ...Thread,
  pull_request: z.unknown().optional(),
  state_reason: z.string().nullish(),
});

/** GitHub writes an attached file into the body as a link, and a video as a URL on its own line. */
const ATTACHMENT = /\/user-attachments\/files\/|^https:\/\/[^\s/]+\/user-attachments\/assets\//gm;

function readAttachments(body: string): Pick<ForgeIssue, 'attachments'> {
  const links = body.match(ATTACHMENT);
  return links === null ? {} : { attachments: links.length };
}

export function toIssue(repository: string, issue: z.infer<typeof IssueSchema>): ForgeIssue {
  const isDiscarded = issue.state_reason === 'not_planned' || issue.state_reason === 'duplicate';
  return {
    ...toThreadFields(repository, issue),
    isPullRequest: issue.pull_request !== undefined,
    ...(isDiscarded && { isDiscarded }),
    ...readAttachments(issue.body),
  };
}

function toThreadFields(repository: string, thread: z.infer<z.ZodObject<typeof Thread>>) {
  const { number, title, body, state, user, author_association: association, labels, html_url: url, locked } = thread;
  return {
    repository,
    number,
    title,
    body,
    state,
    author: loginOf(user),
    association,
    labels,
    url,
    locked,
  };
}

/** https://docs.github.com/rest/git/trees */
export const TreeSchema = z.object({
  tree: z.array(
    z.object({ path: z.string(), type: z.string(), mode: z.string().optional(), sha: z.string().optional() }),
  ),
  truncated: z.boolean(),
});

/**
 * https://docs.github.com/rest/issues/comments · https://docs.github.com/rest/pulls/comments, which also have a path
 * and a line.
 */
export const CommentSchema = z
  .object({
    id: IdSchema,
    user: User,
    author_association: z.string().default('NONE'),
    body: Text,
    created_at: z.string(),
    updated_at: z.string().optional(),
    path: z.string().optional(),
    line: z.int().nullish(),
    start_line: z.int().nullish(),
    side: z.string().nullish(),
    start_side: z.string().nullish(),
    pull_request_review_id: IdSchema.nullish(),
    in_reply_to_id: IdSchema.nullish(),
  })
  .transform(
    ({ id, user, author_association: association, body, path, line, ...fields }): ForgeComment => ({
      id: String(id),
      author: loginOf(user),
      association,
      isBot: user?.type === 'Bot',
      body,
      ...readAttachments(body),
      createdAt: fields.created_at,
      ...(fields.updated_at !== undefined &&
        fields.updated_at !== fields.created_at && { editedAt: fields.updated_at }),
      ...(fields.pull_request_review_id && { reviewId: String(fields.pull_request_review_id) }),
      ...(fields.in_reply_to_id && { inReplyTo: String(fields.in_reply_to_id) }),
      path,
      ...(typeof line === 'number' && (fields.side === 'LEFT' ? { oldLine: line } : { line })),
      ...(typeof fields.start_line === 'number' &&
        ![fields.side, fields.start_side].includes('LEFT') && { startLine: fields.start_line }),
    }),
  );

const REVIEW_STATES = {
  APPROVED: 'approved',
  CHANGES_REQUESTED: 'changes-requested',
  COMMENTED: 'commented',
  DISMISSED: 'dismissed',
  PENDING: 'pending',
} as const;

/** https://docs.github.com/rest/pulls/reviews */
export const ReviewSchema = z.object({
  id: IdSchema,
  user: User,
  author_association: z.string().default('NONE'),
  body: Text,
  state: z.enum(['APPROVED', 'CHANGES_REQUESTED', 'COMMENTED', 'DISMISSED', 'PENDING']),
  commit_id: Text,
});

/** Returns undefined for a review that has not been submitted. */
export function toReview(review: z.infer<typeof ReviewSchema>): ForgeReview | undefined {
  const { id, user, author_association: association, body, commit_id: sha } = review;
  const state = REVIEW_STATES[review.state];
  if (state === 'pending') return undefined;
  return { id: String(id), author: loginOf(user), association, isBot: user?.type === 'Bot', state, body, sha };
}

/**
 * https://docs.github.com/rest/checks/runs: `waiting`, `requested` and `pending` also mean that the run has not
 * started.
 */
export const CheckRunSchema = z
  .object({
    name: z.string(),
    status: z.string(),
    conclusion: z.string().nullish(),
    html_url: z.string().nullish(),
    output: z.object({ title: z.string().nullish(), summary: z.string().nullish() }).nullish(),
  })
  .transform(({ name, status, conclusion, html_url: url, output }): ForgeCheck => {
    const summary = output?.summary ?? output?.title;
    const isKnown = status === 'completed' || status === 'in_progress';
    return {
      name,
      status: isKnown ? status : 'queued',
      ...(typeof conclusion === 'string' && { conclusion }),
      ...(typeof summary === 'string' && { summary }),
      ...(typeof url === 'string' && { url }),
    };
  });

/** https://docs.github.com/rest/commits/statuses: `pending` means running; `error` and `failure` both mean failure. */
export const StatusSchema = z
  .object({
    context: z.string(),
    state: z.string(),
    description: z.string().nullish(),
    target_url: z.string().nullish(),
  })
  .transform(({ context: name, state, description, target_url }): ForgeCheck => {
    const isDone = state !== 'pending';
    return {
      name,
      status: isDone ? 'completed' : 'in_progress',
      ...(isDone && { conclusion: state === 'error' ? 'failure' : state }),
      ...(description && { summary: description }),
      ...(target_url && { url: target_url }),
    };
  });

function loginOf(user: z.infer<typeof User>): string {
  return user?.login ?? 'ghost';
}
