import { ThreadBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { decodeInput, ifFound, splitRepository } from '../../shared/rest.ts';
import type { GitHub } from '../client.ts';
import { mutate } from '../graphql.ts';

/**
 * Resolves a review thread. Resolving it again has no effect, and a deleted thread is ignored.
 * https://docs.github.com/graphql/reference/mutations#resolvereviewthread
 */
export async function resolveThread(github: GitHub, { target, body, signal }: Creation): Promise<CreationOutcome> {
  const { repository } = decodeInput('resolved-thread', ThreadTargetSchema, target);
  const { thread } = decodeInput('resolved-thread', ThreadBodySchema, body);
  const repoRef = splitRepository(repository);
  await ifFound(mutate(github, repoRef, 'resolveReviewThread', { threadId: thread }, signal));
  return { outcome: 'created', ref: { id: thread } };
}
