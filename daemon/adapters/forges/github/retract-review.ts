import * as z from 'zod';
import { ignoreError } from '#lib/ignore-error.ts';
import { hasCode } from '#protocols/errors.ts';
import { RETRACTION_NOTE } from '../shared/effects/review-text.ts';
import { IdSchema, ifFound, type toPullParameters } from '../shared/rest.ts';
import type { GitHub } from './client.ts';
import { fetchOne } from './fetch-one.ts';
import { mutate } from './graphql.ts';
import { ReviewSchema } from './own-reviews.ts';
import { fetchAllPages } from './pages.ts';

type ReviewParameters = ReturnType<typeof toPullParameters> & { readonly review_id: string };

const REVIEW_PATH = '/repos/{owner}/{repo}/pulls/{pull_number}/reviews/{review_id}';
const DELETE_COMMENT = 'DELETE /repos/{owner}/{repo}/pulls/comments/{comment_id}';
const CommentSchema = z.object({ id: IdSchema });

/**
 * Retracts a duplicate review. A pending one is deleted. A submitted one cannot be deleted, so its line comments are
 * deleted, its verdict is dismissed, it is minimised as a duplicate, and its text is replaced.
 * https://docs.github.com/rest/pulls/reviews · https://docs.github.com/graphql/reference/mutations#minimizecomment
 */
export async function retractReview(github: GitHub, review: ReviewParameters, signal: AbortSignal): Promise<void> {
  await ifFound(retract(github, review, signal));
}

async function retract(github: GitHub, review: ReviewParameters, signal: AbortSignal): Promise<void> {
  const { owner, repo } = review;
  const { node_id, state } = await fetchOne(github, `GET ${REVIEW_PATH}`, review, ReviewSchema, signal);
  if (state === 'PENDING') {
    await github.request(`DELETE ${REVIEW_PATH}`, review, signal);
    return;
  }
  const pages = { route: `GET ${REVIEW_PATH}/comments`, parameters: review, schema: CommentSchema, limit: 1_000 };
  for (const { id } of (await fetchAllPages(github, pages, signal)).items) {
    await ifFound(github.request(DELETE_COMMENT, { owner, repo, comment_id: String(id) }, signal));
  }
  if (state === 'APPROVED' || state === 'CHANGES_REQUESTED') {
    await github.request(
      `PUT ${REVIEW_PATH}/dismissals`,
      { ...review, message: RETRACTION_NOTE, event: 'DISMISS' },
      signal,
    );
  }
  await minimizeReview(github, { owner, repo }, node_id, signal);
  // Must be the last step: without its marker, the review is no longer listed.
  await github.request(`PUT ${REVIEW_PATH}`, { ...review, body: RETRACTION_NOTE }, signal);
}

/** If the server cannot minimise the review, it stays visible with the retraction note. */
async function minimizeReview(
  github: GitHub,
  repoRef: { readonly owner: string; readonly repo: string },
  subjectId: string,
  signal: AbortSignal,
): Promise<void> {
  const request = mutate(github, repoRef, 'minimizeComment', { subjectId, classifier: 'DUPLICATE' }, signal);
  await ignoreError(request, (error) => hasCode(error, 'github-refused'));
}
