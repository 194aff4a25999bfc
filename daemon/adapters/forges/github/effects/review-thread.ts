import { ThreadBodySchema, ThreadTargetSchema } from '../../../../../protocols/effects/effect-bodies.ts';
import type { EffectTarget } from '../../../../../protocols/effects/effects.ts';
import type { Marker } from '../../../../../protocols/effects/marker.ts';
import type { CreationOutcome, ExactAdapter } from '../../../../../roles/ports/effects.ts';
import { decodeInput, ifFound, splitRepository } from '../../shared/rest.ts';
import { mutate } from '../graphql.ts';
import type { OwnParts } from '../own-login.ts';

/**
 * Resolves a review thread. Resolving it again has no effect, and a deleted thread is ignored.
 * https://docs.github.com/graphql/reference/mutations#resolvereviewthread
 */
export class ReviewThreadEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #parts: Pick<OwnParts, 'github'>;

  constructor(parts: Pick<OwnParts, 'github'>) {
    this.#parts = parts;
  }

  async create(target: EffectTarget, _marker: Marker, spec: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const { repository } = decodeInput('resolved-thread', ThreadTargetSchema, target);
    const { thread } = decodeInput('resolved-thread', ThreadBodySchema, spec);
    const repoRef = splitRepository(repository);
    await ifFound(mutate(this.#parts.github, repoRef, 'resolveReviewThread', { threadId: thread }, signal));
    return { outcome: 'created', ref: { id: thread } };
  }
}
