import * as z from 'zod';
import { ThreadTargetSchema } from '../../../protocols/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '../../../protocols/effects.ts';
import { type Marker, parseEffectKey, withMarker } from '../../../protocols/marker.ts';
import type { ConvergingAdapter } from '../../../roles/ports/effects.ts';
import type { GitHubParameters } from '../client.ts';
import { isSameLogin, type OwnParts } from '../own-login.ts';
import { fetchAllPages } from '../pages.ts';
import { byId, decodeInput, decodeReply, IdSchema, ifFound, toEffectRef, toIssueParameters } from '../reply.ts';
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
  readonly #parts: OwnParts;

  constructor(parts: OwnParts) {
    this.#parts = parts;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    const { since, ...issue } = decodeTarget(target);
    const parameters = { ...issue, ...(since !== undefined && { since }) };
    return (await listOwnComments(this.#parts, parameters, key, signal)).map(toEffectRef);
  }

  async write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const { since: _since, ...issue } = decodeTarget(target);
    const text = withMarker(truncateBody(decodeInput('comment', z.string(), body)), marker);
    const reply = await this.#parts.github.request(CREATE, { ...issue, body: text }, signal);
    return toEffectRef(decodeReply(CommentSchema, reply, CREATE));
  }

  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    const { owner, repo } = decodeTarget(target);
    await ifFound(this.#parts.github.request(DELETE, { owner, repo, comment_id: id }, signal));
  }

  /** Does not edit a comment that already has the text, because GitHub notifies all webhooks of an edit. */
  async rewrite(target: EffectTarget, id: string, marker: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    const { owner, repo } = decodeTarget(target);
    const { github } = this.#parts;
    const text = withMarker(truncateBody(decodeInput('comment', z.string(), body)), marker);
    const parameters = { owner, repo, comment_id: id };
    const current = await ifFound(github.request(GET, parameters, signal));
    if (current === undefined || decodeReply(CommentSchema, current, GET).body === text) return;
    await github.request(UPDATE, { ...parameters, body: text }, signal);
  }
}

/** Returns our own comments with a key, lowest id first. */
export async function listOwnComments(
  { github, self }: OwnParts,
  parameters: GitHubParameters,
  key: EffectKey,
  signal: AbortSignal,
): Promise<readonly z.infer<typeof CommentSchema>[]> {
  const login = await self();
  const { items } = await fetchAllPages(github, { route: LIST, parameters, schema: CommentSchema }, signal);
  return items
    .filter(({ body, user }) => parseEffectKey(body ?? '') === key && isSameLogin(user?.login, login))
    .sort(byId);
}

function decodeTarget(target: EffectTarget) {
  const { since, ...thread } = decodeInput('comment', ThreadTargetSchema, target);
  return { ...toIssueParameters(thread), since };
}
