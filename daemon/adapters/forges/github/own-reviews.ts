import * as z from 'zod';
import { parseEffectKey } from '#protocols/effects/marker.ts';
import { isSameLogin } from '../shared/own-account.ts';
import { byId, IdSchema } from '../shared/rest.ts';
import type { GitHubParameters } from './client.ts';
import type { OwnParts } from './own-login.ts';
import { fetchAllPages } from './pages.ts';

/** https://docs.github.com/rest/pulls/reviews */
export const ReviewSchema = z.object({
  id: IdSchema,
  node_id: z.string().default(''),
  html_url: z.string().optional(),
  body: z.string().nullish(),
  state: z.string(),
  user: z.object({ login: z.string() }).nullish(),
});
export type GitHubReview = z.infer<typeof ReviewSchema>;

const LIST = 'GET /repos/{owner}/{repo}/pulls/{pull_number}/reviews';

/**
 * Returns our own reviews of a pull request, lowest id first. They include pending ones, which only their own account
 * can see.
 */
export async function listOwnReviews(
  { github, self }: OwnParts,
  pull: GitHubParameters,
  signal: AbortSignal,
): Promise<readonly GitHubReview[]> {
  const login = await self();
  const pages = { route: LIST, parameters: pull, schema: ReviewSchema };
  const { items } = await fetchAllPages(github, pages, signal);
  return items.filter(({ user }) => isSameLogin(user?.login, login)).sort(byId);
}

export function isPending({ state }: GitHubReview): boolean {
  return state === 'PENDING';
}

export function getReviewEffectKey({ body }: GitHubReview) {
  return parseEffectKey(body ?? '');
}
