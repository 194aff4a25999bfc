import { DismissalBodySchema, ThreadTargetSchema } from '../../../../../protocols/effects/effect-bodies.ts';
import type { EffectTarget } from '../../../../../protocols/effects/effects.ts';
import type { Marker } from '../../../../../protocols/effects/marker.ts';
import type { CreationOutcome, ExactAdapter } from '../../../../../roles/ports/effects.ts';
import { decodeInput, ifFound, toPullParameters } from '../../shared/rest.ts';
import { decodeResponse } from '../decode-response.ts';
import type { OwnParts } from '../own-login.ts';
import { ReviewSchema } from '../own-reviews.ts';

const REVIEW_PATH = '/repos/{owner}/{repo}/pulls/{pull_number}/reviews/{review_id}';

/**
 * Dismisses one of our reviews. A review that requested changes blocks the merge until it is dismissed, whatever later
 * reviews say.
 * https://docs.github.com/rest/pulls/reviews#dismiss-a-review-for-a-pull-request
 */
export class ReviewDismissalEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #parts: Pick<OwnParts, 'github'>;

  constructor(parts: Pick<OwnParts, 'github'>) {
    this.#parts = parts;
  }

  async create(target: EffectTarget, _marker: Marker, spec: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const { github } = this.#parts;
    const { review, message } = decodeInput('dismissal', DismissalBodySchema, spec);
    const parameters = { ...toPullParameters(decodeInput('dismissal', ThreadTargetSchema, target)), review_id: review };
    const existing = await ifFound(github.request(`GET ${REVIEW_PATH}`, parameters, signal));
    const isBlocking =
      existing !== undefined && decodeResponse(ReviewSchema, existing, REVIEW_PATH).state === 'CHANGES_REQUESTED';
    if (!isBlocking) return { outcome: 'exists', ref: { id: review } };
    await github.request(`PUT ${REVIEW_PATH}/dismissals`, { ...parameters, message, event: 'DISMISS' }, signal);
    return { outcome: 'created', ref: { id: review } };
  }
}
