import * as z from 'zod';
import { ThreadTargetSchema } from '../../../protocols/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '../../../protocols/effects.ts';
import { keyIn, type Marker, withMarker } from '../../../protocols/marker.ts';
import type { ConvergingAdapter } from '../../../roles/ports/effects.ts';
import type { GitHubParameters } from '../client.ts';
import { cutText } from '../cut-text.ts';
import { isSameLogin, type OwnParts } from '../own-login.ts';
import { allPages } from '../pages.ts';
import { byId, decodeInput, decodeReply, IdSchema, ifFound, issueAt, refOf } from '../reply.ts';

const CommentSchema = z.object({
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
    const { since, ...place } = threadOf(target);
    const parameters = { ...place, ...(since !== undefined && { since }) };
    return (await ownComments(this.#parts, parameters, key, signal)).map(refOf);
  }

  async write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const { since: _since, ...place } = threadOf(target);
    const text = withMarker(cutText(decodeInput('comment', z.string(), body)), marker);
    const made = await this.#parts.github.request(CREATE, { ...place, body: text }, signal);
    return refOf(decodeReply(CommentSchema, made, CREATE));
  }

  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    const { owner, repo } = threadOf(target);
    await ifFound(this.#parts.github.request(DELETE, { owner, repo, comment_id: id }, signal));
  }

  /** Does not edit a comment that already has the text, because GitHub notifies all webhooks of an edit. */
  async rewrite(target: EffectTarget, id: string, marker: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    const { owner, repo } = threadOf(target);
    const { github } = this.#parts;
    const text = withMarker(cutText(decodeInput('comment', z.string(), body)), marker);
    const at = { owner, repo, comment_id: id };
    const now = await ifFound(github.request(GET, at, signal));
    if (now === undefined || decodeReply(CommentSchema, now, GET).body === text) return;
    await github.request(UPDATE, { ...at, body: text }, signal);
  }
}

/** Returns our own comments with a key, lowest id first. */
export async function ownComments(
  { github, self }: OwnParts,
  parameters: GitHubParameters,
  key: EffectKey,
  signal: AbortSignal,
): Promise<readonly z.infer<typeof CommentSchema>[]> {
  const login = await self();
  const { items } = await allPages(github, { route: LIST, parameters, schema: CommentSchema }, signal);
  return items.filter(({ body, user }) => keyIn(body ?? '') === key && isSameLogin(user?.login, login)).sort(byId);
}

function threadOf(target: EffectTarget) {
  const { since, ...thread } = decodeInput('comment', ThreadTargetSchema, target);
  return { ...issueAt(thread), since };
}
