import * as z from 'zod';
import { ReplyTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import { type Marker, parseEffectKey, withMarker } from '#protocols/effects/marker.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import { CommentSchema } from '../../shared/effects/comment.ts';
import { isSameLogin } from '../../shared/own-account.ts';
import { byId, decodeInput, ifFound, splitRepository, toEffectRef, toPullParameters } from '../../shared/rest.ts';
import { truncateBody } from '../../shared/truncate.ts';
import { fetchOne } from '../fetch-one.ts';
import type { OwnParts } from '../own-login.ts';
import { fetchAllPages } from '../pages.ts';

const LIST = 'GET /repos/{owner}/{repo}/pulls/{pull_number}/comments';
const CREATE = 'POST /repos/{owner}/{repo}/pulls/{pull_number}/comments/{comment_id}/replies';
const DELETE = 'DELETE /repos/{owner}/{repo}/pulls/comments/{comment_id}';

/**
 * Writes replies in review threads (E2), which are recognised like comments: by marker and account.
 * https://docs.github.com/rest/pulls/comments#create-a-reply-for-a-review-comment
 */
export class ThreadReplyEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #parts: OwnParts;

  constructor(parts: OwnParts) {
    this.#parts = parts;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    const { github, self } = this.#parts;
    const parameters = toPullParameters(decodeTarget(target));
    const login = await self();
    const { items } = await fetchAllPages(github, { route: LIST, parameters, schema: CommentSchema }, signal);
    return items
      .filter(({ body, user }) => parseEffectKey(body ?? '') === key && isSameLogin(user?.login, login))
      .sort(byId)
      .map(toEffectRef);
  }

  async write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const { comment, ...pull } = decodeTarget(target);
    const text = withMarker(truncateBody(decodeInput('reply', z.string(), body)), marker);
    const parameters = { ...toPullParameters(pull), comment_id: comment, body: text };
    return toEffectRef(await fetchOne(this.#parts.github, CREATE, parameters, CommentSchema, signal));
  }

  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    const parameters = { ...splitRepository(decodeTarget(target).repository), comment_id: id };
    await ifFound(this.#parts.github.request(DELETE, parameters, signal));
  }
}

function decodeTarget(target: EffectTarget) {
  return decodeInput('reply', ReplyTargetSchema, target);
}
