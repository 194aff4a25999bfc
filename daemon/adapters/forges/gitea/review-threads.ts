import * as z from 'zod';
import type { EffectKey } from '#protocols/effects/effects.ts';
import { parseEffectKey, parseRemarkId } from '#protocols/effects/marker.ts';
import { hasResolvedNote, RESOLVED_LINE, withoutNote } from '#protocols/effects/remark-note.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import type { ReviewThread, ReviewThreads } from '#roles/ports/forge/review-threads.ts';
import { isBareRequest } from '../shared/bare-request.ts';
import { listOwnComments } from '../shared/effects/comment.ts';
import { isSameLogin, type OwnAccount } from '../shared/own-account.ts';
import { ifFound, splitRepository, toIssueParameters } from '../shared/rest.ts';
import { parseField, splitMarker } from './marker-fields.ts';
import { COMMENT_PATH, isBlocking, listOwnReviews, listOwnReviewTexts, listThreads, type Thread } from './reviews.ts';
import { toAuthor, UserSchema } from './shapes.ts';

/** Added to a fixed remark whose thread the mesh has resolved. */
export const RESOLVED_NOTE = `\n\n${RESOLVED_LINE}`;

const ReactionsSchema = z.array(z.object({ user: UserSchema.nullish(), content: z.string() })).nullable();

export class GiteaReviewThreads implements ReviewThreads {
  readonly #account: OwnAccount;

  constructor(account: OwnAccount) {
    this.#account = account;
  }

  ownLogin(): Promise<string | undefined> {
    return this.#account.self();
  }

  async ours(ref: IssueRef, signal: AbortSignal): Promise<readonly ReviewThread[]> {
    const { api, self } = this.#account;
    const login = await self();
    const ours: ReviewThread[] = [];
    for (const thread of (await listThreads(api, ref, signal)).items) {
      const { id, body, user } = thread.root;
      const remark = parseRemarkId(body);
      if (remark === undefined || !isSameLogin(user?.login, login)) continue;
      const comment = { ...splitRepository(ref.repository), id };
      const reactions = await ifFound(api.fetchOne(`GET ${COMMENT_PATH}/reactions`, comment, ReactionsSchema, signal));
      const given = new Set(reactions?.filter((each) => isPerson(each.user, login)).map(({ content }) => content));
      ours.push({
        ...toReviewThread(thread, remark, login),
        ...(given.has('+1') && { hasThumbsUp: true }),
        ...(given.has('-1') && { hasThumbsDown: true }),
      });
    }
    return ours;
  }

  async summary(ref: IssueRef, key: EffectKey, signal: AbortSignal): Promise<string | undefined> {
    const [comment] = await listOwnComments(this.#account, toIssueParameters(ref), key, signal);
    if (comment !== undefined) return comment.body ?? undefined;
    const texts = await listOwnReviewTexts(this.#account, ref, signal);
    return texts.findLast(({ body }) => parseEffectKey(body) && body.startsWith('### '))?.body;
  }

  async requestsForChanges(ref: IssueRef, signal: AbortSignal): Promise<readonly string[]> {
    const reviews = await listOwnReviews(this.#account, ref, signal);
    return reviews.filter((each) => isBlocking(each) && parseEffectKey(each.body)).map(({ id }) => String(id));
  }
}

function toReviewThread({ root, replies, sha }: Thread, remark: string, self: string): ReviewThread {
  const { resolver } = root;
  const isResolvedByUs = parseField(root.body, 'resolved') !== undefined || isSameLogin(resolver?.login, self);
  return {
    id: String(root.id),
    remark,
    isResolved: isResolvedByUs || Boolean(resolver),
    isAnswered: replies.some(({ user, body }) => !isSameLogin(user?.login, self) && !isBareRequest(body)),
    // Collapsing a thread that is already marked as resolved is not feedback on the remark.
    ...(!isResolvedByUs && isPerson(resolver, self) && { resolvedBy: resolver?.login }),
    ...(isResolvedByUs && { isResolvedByUs }),
    ...(hasResolvedNote(root.body) && { hasResolvedNote: true }),
    path: root.path,
    ...(root.position > 0 && { line: root.position }),
    head: sha,
    text: splitMarker(withoutNote(root.body)).text.replace(RESOLVED_NOTE, ''),
  };
}

function isPerson(user: z.infer<typeof UserSchema> | null | undefined, self: string): boolean {
  return Boolean(user) && !toAuthor({ user }).isBot && !isSameLogin(user?.login, self);
}
