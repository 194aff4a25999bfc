import * as z from 'zod';
import type { DatedCommit, Thread } from '#roles/ports/forge/activity.ts';
import { CommitSchema } from './commit-shape.ts';

// The fields that the lists of GitHub and Gitea have in common.

const TimeSchema = z.iso.datetime({ offset: true }).transform(Date.parse);
export const NamedSchema = z.object({ name: z.string() });

export const ThreadSchema = z
  .object({
    number: z.int(),
    title: z.string(),
    body: z.string().nullish(),
    state: z.enum(['open', 'closed']),
    draft: z.boolean().nullish(),
    user: z.object({ login: z.string() }).nullish(),
    original_author: z.string().optional(),
    labels: z.array(NamedSchema).nullable(),
    comments: z.int(),
    created_at: TimeSchema,
    updated_at: TimeSchema,
    closed_at: TimeSchema.nullish(),
    html_url: z.string(),
    pull_request: z.object({ merged_at: TimeSchema.nullish(), draft: z.boolean().optional() }).nullish(),
  })
  .transform(
    ({ number, title, comments, pull_request: pull, ...issue }): Thread => ({
      number,
      isPullRequest: Boolean(pull),
      title,
      body: issue.body ?? '',
      state: pull?.merged_at ? 'merged' : issue.state,
      isDraft: issue.draft ?? pull?.draft ?? false,
      // Gitea lists migrated content under the account that migrated it.
      author: (!issue.original_author && issue.user?.login) || 'ghost',
      labels: issue.labels?.map(({ name }) => name) ?? [],
      comments,
      createdAt: issue.created_at,
      updatedAt: issue.updated_at,
      closedAt: issue.state === 'open' ? undefined : (pull?.merged_at ?? issue.closed_at ?? undefined),
      url: issue.html_url,
    }),
  );

/** The author of a commit chooses its date, so an invalid one must not fail the list. */
export const DatedCommitSchema: z.ZodType<DatedCommit> = CommitSchema.and(
  z
    .object({
      commit: z.object({ committer: z.object({ date: TimeSchema }).catch({ date: 0 }) }),
      parents: z.array(z.object({ sha: z.string() })),
    })
    .transform(({ commit, parents }) => ({
      committedAt: commit.committer.date,
      parents: parents.map(({ sha }) => sha),
    })),
);

/** Without its notes, which often quote titles that external contributors can edit. */
export const ReleaseSchema = z.object({
  tag_name: z.string(),
  draft: z.boolean(),
  prerelease: z.boolean(),
  published_at: TimeSchema.nullish(),
});

export function toTimeParameter(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : `${new Date(ms).toISOString().slice(0, 19)}Z`;
}
