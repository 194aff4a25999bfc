import * as z from 'zod';
import { asMeshError } from '#protocols/errors.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import { isSameLogin } from '../own-account.ts';
import { type RestApi, toPullParameters } from '../rest.ts';

// Steps of opening and merging a pull request that all forges share.

interface MergeState {
  readonly state: string;
  readonly merged: boolean;
  readonly merge_commit_sha?: string | null;
  readonly head: { readonly sha: string };
}

const PULL_PATH = '/repos/{owner}/{repo}/pulls/{pull_number}';
const ReviewSchema = z.object({ user: z.object({ login: z.string() }).nullish() });

export function formatTitle(title: string, maxChars: number): string {
  const line = [...title.replaceAll(/\s+/g, ' ').trim()];
  return line.length <= maxChars
    ? line.join('')
    : `${line
        .slice(0, maxChars - 1)
        .join('')
        .trimEnd()}…`;
}

/**
 * Requests reviews from those who have not reviewed yet. Repeating a pending request has no effect.
 * https://docs.github.com/rest/pulls/review-requests
 */
export async function requestReviews(
  api: RestApi,
  ref: IssueRef,
  logins: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const parameters = toPullParameters(ref);
  const pages = { route: `GET ${PULL_PATH}/reviews`, parameters, schema: ReviewSchema, limit: 1_000 };
  const reviews = await api.fetchAll(pages, signal);
  for (const login of logins) {
    if (reviews.items.some(({ user }) => isSameLogin(user?.login, login))) continue;
    try {
      await api.request(`POST ${PULL_PATH}/requested_reviewers`, { ...parameters, reviewers: [login] }, signal);
    } catch (error) {
      // The forge rejects the author and non-collaborators as reviewers. The pull request stays open regardless.
      if (signal.aborted || asMeshError(error).retryable) throw error;
    }
  }
}

/** Returns the outcome of merging the head `sha` of a pull request that is no longer open. */
export function findClosedOutcome(
  { state, merged, merge_commit_sha, head }: MergeState,
  number: number,
  sha: string,
): CreationOutcome | undefined {
  if (state === 'open') return undefined;
  if (!merged) return { outcome: 'conflict', problem: `#${number} was closed without merging` };
  if (head.sha !== sha) return { outcome: 'conflict', problem: `#${number} was merged at ${head.sha}, not at ${sha}` };
  return { outcome: 'exists', ref: { id: merge_commit_sha ?? sha } };
}
