import { DismissalBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import { parseEffectKey } from '#protocols/effects/marker.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import type { OwnAccount } from '../../shared/own-account.ts';
import { decodeInput, toPullParameters } from '../../shared/rest.ts';
import { isBlocking, listOwnReviews, REVIEW_PATH } from '../reviews.ts';

/** Dismisses one of our reviews (E1), and the retracted copies of it, which keep their verdict. */
export async function dismissReview(account: OwnAccount, { target, body, signal }: Creation): Promise<CreationOutcome> {
  const ref = decodeInput('dismissal', ThreadTargetSchema, target);
  const { review, message } = decodeInput('dismissal', DismissalBodySchema, body);
  const own = await listOwnReviews(account, ref, signal);
  const key = parseEffectKey(own.find(({ id }) => String(id) === review)?.body ?? '');
  const blocking = own.filter((each) => isBlocking(each) && key !== undefined && parseEffectKey(each.body) === key);
  for (const { id } of blocking) {
    await account.api.request(`POST ${REVIEW_PATH}/dismissals`, { ...toPullParameters(ref), id, message }, signal);
  }
  return { outcome: blocking.length > 0 ? 'created' : 'exists', ref: { id: review } };
}
