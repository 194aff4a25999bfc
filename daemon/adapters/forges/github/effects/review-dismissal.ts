import { DismissalBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { decodeInput, ifFound, toPullParameters } from '../../shared/rest.ts';
import type { GitHub } from '../client.ts';
import { fetchOne } from '../fetch-one.ts';
import { ReviewSchema } from '../own-reviews.ts';

const REVIEW_PATH = '/repos/{owner}/{repo}/pulls/{pull_number}/reviews/{review_id}';

/**
 * Dismisses one of our reviews. A review that requested changes blocks the merge until it is dismissed, whatever later
 * reviews say.
 * https://docs.github.com/rest/pulls/reviews#dismiss-a-review-for-a-pull-request
 */
export async function dismissReview(github: GitHub, { target, body, signal }: Creation): Promise<CreationOutcome> {
  const { review, message } = decodeInput('dismissal', DismissalBodySchema, body);
  const parameters = { ...toPullParameters(decodeInput('dismissal', ThreadTargetSchema, target)), review_id: review };
  const existing = await ifFound(fetchOne(github, `GET ${REVIEW_PATH}`, parameters, ReviewSchema, signal));
  if (existing?.state !== 'CHANGES_REQUESTED') return { outcome: 'exists', ref: { id: review } };
  await github.request(`PUT ${REVIEW_PATH}/dismissals`, { ...parameters, message, event: 'DISMISS' }, signal);
  return { outcome: 'created', ref: { id: review } };
}
