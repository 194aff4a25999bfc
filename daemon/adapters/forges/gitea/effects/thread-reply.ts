import * as z from 'zod';
import { ReplyTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import { type Marker, withMarker } from '#protocols/effects/marker.ts';
import { MeshError } from '#protocols/errors.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import { decodeInput, type RestApi } from '../../shared/rest.ts';
import { truncateBody } from '../../shared/truncate.ts';
import { withField } from '../marker-fields.ts';
import { listThreads } from '../reviews.ts';
import type { ReviewWriter } from './review-writer.ts';

/** Replies in review threads (E2). The API has no replies, so each is a review with one comment on the same line. */
export class ThreadReplyEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #api: RestApi;
  readonly #writer: ReviewWriter;

  constructor(api: RestApi, writer: ReviewWriter) {
    this.#api = api;
    this.#writer = writer;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    return this.#writer.list(decodeTarget(target), key, signal);
  }

  async write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const { comment: id, ...pull } = decodeTarget(target);
    const text = withMarker(truncateBody(decodeInput('reply', z.string(), body)), marker);
    const { items } = await listThreads(this.#api, pull, signal);
    const root = items.find((thread) => [thread.root, ...thread.replies].some((each) => each.id === id))?.root;
    if (root === undefined)
      throw new MeshError(
        'gitea-not-found',
        {
          request: `a reply to comment ${id}`,
          problem: 'the comment was deleted',
        },
        { fix: 'No action is needed: there is nothing left to reply to.' },
      );
    const place = { path: root.path, new_position: root.position, old_position: root.original_position };
    const comments = [{ ...place, body: withField(text, 'reply', root.id) }];
    const heading = withMarker(`In reply to [this thread](${root.html_url}):`, marker);
    return this.#writer.write(pull, marker.key, { event: 'COMMENT', body: heading, comments }, signal);
  }

  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    await this.#writer.remove(decodeTarget(target), id, signal);
  }
}

function decodeTarget(target: EffectTarget) {
  return decodeInput('reply', ReplyTargetSchema, target);
}
