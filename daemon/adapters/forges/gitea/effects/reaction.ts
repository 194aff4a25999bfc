import { ReactionBodySchema, ReactionTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { decodeInput, type RestApi, splitRepository } from '../../shared/rest.ts';
import { COMMENT_PATH } from '../reviews.ts';

/** Adds a reaction to a comment (E1). Reactions have no id; Gitea returns 200 instead of 201 for an existing one. */
export async function addReaction(api: RestApi, { target, body, signal }: Creation): Promise<CreationOutcome> {
  const { repository, comment } = decodeInput('reaction', ReactionTargetSchema, target);
  const { content } = decodeInput('reaction', ReactionBodySchema, body);
  const reaction = { ...splitRepository(repository), id: comment, content };
  const { status } = await api.request(`POST ${COMMENT_PATH}/reactions`, reaction, signal);
  return { outcome: status === 201 ? 'created' : 'exists', ref: { id: `${comment} ${content}` } };
}
