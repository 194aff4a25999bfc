import * as z from 'zod';
import { ReactionBodySchema, ReactionTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { decodeInput, IdSchema, splitRepository } from '../../shared/rest.ts';
import type { GitHub } from '../client.ts';
import { decodeResponse } from '../decode-response.ts';

const REACTIONS = {
  thread: 'POST /repos/{owner}/{repo}/issues/comments/{comment_id}/reactions',
  line: 'POST /repos/{owner}/{repo}/pulls/comments/{comment_id}/reactions',
} as const;
const ReactionSchema = z.object({ id: IdSchema });

/**
 * Adds a reaction to a comment (E1). An account has each reaction once; GitHub returns 200 instead of 201 if it exists
 * already.
 * https://docs.github.com/rest/reactions/reactions#create-reaction-for-an-issue-comment
 */
export async function addReaction(github: GitHub, { target, body, signal }: Creation): Promise<CreationOutcome> {
  const { repository, comment, on } = decodeInput('reaction', ReactionTargetSchema, target);
  const { content } = decodeInput('reaction', ReactionBodySchema, body);
  const route = REACTIONS[on];
  const reply = await github.request(route, { ...splitRepository(repository), comment_id: comment, content }, signal);
  const ref = { id: String(decodeResponse(ReactionSchema, reply, route).id) };
  return { outcome: reply.status === 201 ? 'created' : 'exists', ref };
}
