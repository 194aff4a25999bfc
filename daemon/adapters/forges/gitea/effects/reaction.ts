import { ReactionBodySchema, ReactionTargetSchema } from '../../../../../protocols/effects/effect-bodies.ts';
import type { EffectTarget } from '../../../../../protocols/effects/effects.ts';
import type { Marker } from '../../../../../protocols/effects/marker.ts';
import type { CreationOutcome, ExactAdapter } from '../../../../../roles/ports/effects.ts';
import { decodeInput, type RestApi, splitRepository } from '../../shared/rest.ts';
import { COMMENT_PATH } from '../reviews.ts';

/** Adds a reaction to a comment (E1). Reactions have no id; Gitea returns 200 instead of 201 for an existing one. */
export class ReactionEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #api: RestApi;

  constructor(api: RestApi) {
    this.#api = api;
  }

  async create(target: EffectTarget, _marker: Marker, body: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const { repository, comment } = decodeInput('reaction', ReactionTargetSchema, target);
    const { content } = decodeInput('reaction', ReactionBodySchema, body);
    const reaction = { ...splitRepository(repository), id: comment, content };
    const { status } = await this.#api.request(`POST ${COMMENT_PATH}/reactions`, reaction, signal);
    return { outcome: status === 201 ? 'created' : 'exists', ref: { id: `${comment} ${content}` } };
  }
}
