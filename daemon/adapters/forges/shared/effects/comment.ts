import * as z from 'zod';
import { ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import { type Marker, parseEffectKey, withMarker } from '#protocols/effects/marker.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import type { OwnAccount } from '../own-account.ts';
import { isSameLogin } from '../own-account.ts';
import type { RestParameters } from '../rest.ts';
import { byId, decodeInput, IdSchema, ifFound, toEffectRef, toIssueParameters } from '../rest.ts';
import { truncateBody } from '../truncate.ts';

export const CommentSchema = z.object({
  id: IdSchema,
  html_url: z.string().optional(),
  body: z.string().nullish(),
  user: z.object({ login: z.string() }).nullish(),
});

const LIST = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
const CREATE = 'POST /repos/{owner}/{repo}/issues/{issue_number}/comments';
const GET = 'GET /repos/{owner}/{repo}/issues/comments/{comment_id}';
const UPDATE = 'PATCH /repos/{owner}/{repo}/issues/comments/{comment_id}';
const DELETE = 'DELETE /repos/{owner}/{repo}/issues/comments/{comment_id}';

/**
 * Writes comments on issues and pull requests (E2). They are recognised by their marker, and only if our own account
 * wrote them, because anybody can copy a published marker.
 * https://docs.github.com/rest/issues/comments
 */
export class CommentEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #parts: OwnAccount;

  constructor(parts: OwnAccount) {
    this.#parts = parts;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    return (await listOwnComments(this.#parts, decodeTarget(target), key, signal)).map(toEffectRef);
  }

  async write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const { since: _since, ...issue } = decodeTarget(target);
    const text = withMarker(truncateBody(decodeInput('comment', z.string(), body)), marker);
    return toEffectRef(await this.#parts.api.fetchOne(CREATE, { ...issue, body: text }, CommentSchema, signal));
  }

  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    const { owner, repo } = decodeTarget(target);
    await ifFound(this.#parts.api.request(DELETE, { owner, repo, comment_id: id }, signal));
  }

  /** Does not edit a comment that already has the text, because the forge notifies all webhooks of an edit. */
  async rewrite(target: EffectTarget, id: string, marker: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    const { owner, repo } = decodeTarget(target);
    const { api } = this.#parts;
    const text = withMarker(truncateBody(decodeInput('comment', z.string(), body)), marker);
    const parameters = { owner, repo, comment_id: id };
    const current = await ifFound(api.fetchOne(GET, parameters, CommentSchema, signal));
    if (current === undefined || current.body === text) return;
    await api.request(UPDATE, { ...parameters, body: text }, signal);
  }
}

/** Returns our own comments with a key, lowest id first. */
export async function listOwnComments(
  { api, self }: OwnAccount,
  parameters: RestParameters,
  key: EffectKey,
  signal: AbortSignal,
): Promise<readonly z.infer<typeof CommentSchema>[]> {
  const login = await self();
  const { items } = await api.fetchAll({ route: LIST, parameters, schema: CommentSchema }, signal);
  return items
    .filter(({ body, user }) => parseEffectKey(body ?? '') === key && isSameLogin(user?.login, login))
    .sort(byId);
}

function decodeTarget(target: EffectTarget) {
  const { since, ...thread } = decodeInput('comment', ThreadTargetSchema, target);
  return { ...toIssueParameters(thread), since };
}
