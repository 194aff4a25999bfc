import { randomBytes } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import { KeyedMutex } from '#lib/keyed-mutex.ts';
import type { EffectKey, EffectRef } from '#protocols/effects/effects.ts';
import { parseEffectKey } from '#protocols/effects/marker.ts';
import { MeshError } from '#protocols/errors.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import { RETRACTION_NOTE } from '../../shared/effects/review-text.ts';
import { isSameLogin, type OwnAccount } from '../../shared/own-account.ts';
import { ifFound, splitRepository, toEffectRef, toPullParameters } from '../../shared/rest.ts';
import { ifSupported } from '../gitea-error.ts';
import { parseField, splitMarker, withField } from '../marker-fields.ts';
import { PULL_PATH } from '../pulls.ts';
import {
  COMMENT_PATH,
  isPending,
  type LineComment,
  listLineComments,
  listOwnReviews,
  listOwnReviewTexts,
  REVIEW_PATH,
} from '../reviews.ts';
import { ReviewSchema } from '../shapes.ts';

export interface ReviewWriterOptions {
  /** How long a pending review may stay unchanged before it counts as abandoned. Milliseconds, default 20 000. */
  readonly abandonAfterMs?: number;
}

/** A review in Gitea's request format. Every body ends with a marker. */
export interface NewReview {
  readonly event: 'COMMENT' | 'APPROVED' | 'REQUEST_CHANGES';
  /** Default: the head. */
  readonly commit_id?: string;
  readonly body: string;
  readonly comments: readonly {
    readonly path: string;
    readonly body: string;
    readonly new_position?: number;
    readonly old_position?: number;
  }[];
}

const POLL_MS = 500;

/**
 * Writes reviews (E2). Gitea adds the comments of a request one by one to the account's pending review, and then
 * submits it. So an interrupted request leaves a pending review, which the next one would publish, and the comments of
 * concurrent requests end up in each other's reviews. A write therefore waits until nothing is pending, and tags every
 * marker with its attempt, so that the comments of a duplicate can be found in any review.
 */
export class ReviewWriter {
  readonly #abandonAfterMs: number;
  readonly #account: OwnAccount;
  readonly #mutex = new KeyedMutex();

  constructor({ abandonAfterMs = 20_000 }: ReviewWriterOptions, account: OwnAccount) {
    this.#abandonAfterMs = abandonAfterMs;
    this.#account = account;
  }

  async list(pull: IssueRef, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    const texts = (await listOwnReviewTexts(this.#account, pull, signal)).filter(
      ({ body }) => parseEffectKey(body) === key,
    );
    // A review that two requests submitted concurrently has two texts, but counts once.
    const distinct = texts.filter((text, i) => text.review_id !== texts[i - 1]?.review_id);
    return distinct.map(({ review_id: id, html_url }) => toEffectRef({ id, html_url }));
  }

  /** Returns the existing review if another node has written it meanwhile, because every review notifies people. */
  write(pull: IssueRef, key: EffectKey, review: NewReview, signal: AbortSignal): Promise<EffectRef> {
    return this.#mutex.run(`${pull.repository}#${pull.number}`, async () => {
      await this.#clearPending(pull, key, signal);
      const [existing] = await this.list(pull, key, signal);
      if (existing !== undefined) return existing;
      const attempt = randomBytes(6).toString('hex');
      const stamp = (text: { readonly body: string }) => ({ ...text, body: withField(text.body, 'attempt', attempt) });
      const parameters = { ...toPullParameters(pull), ...stamp(review), comments: review.comments.map(stamp) };
      return toEffectRef(
        await this.#account.api.fetchOne(`POST ${PULL_PATH}/reviews`, parameters, ReviewSchema, signal),
      );
    });
  }

  async rewrite(pull: IssueRef, id: string, body: string, signal: AbortSignal): Promise<void> {
    const text = (await listOwnReviewTexts(this.#account, pull, signal)).findLast(
      (each) => String(each.review_id) === id,
    );
    if (text === undefined || splitMarker(text.body).text === splitMarker(body).text) return;
    const change = { ...splitRepository(pull.repository), id: text.id, body };
    await ifFound(this.#account.api.request(`PATCH ${COMMENT_PATH}`, change, signal));
  }

  async remove(pull: IssueRef, id: string, signal: AbortSignal): Promise<void> {
    const { api, self } = this.#account;
    const reviews = await listOwnReviews(this.#account, pull, signal);
    const duplicate = reviews.find((review) => String(review.id) === id);
    const attempt = duplicate && parseField(duplicate.body, 'attempt');
    if (duplicate === undefined || attempt === undefined) return;
    // Only an account's latest verdict counts, and deleting it does not restore the previous one.
    let isNeeded = duplicate.state !== 'COMMENT';
    for (const review of reviews) {
      for (const comment of await listLineComments(api, pull, review, signal)) {
        const isSurplus =
          parseField(comment.body, 'attempt') === attempt && isSameLogin(comment.user?.login, await self());
        if (isSurplus) await this.#deleteLineComment(pull, comment, signal);
        else isNeeded ||= review === duplicate;
      }
    }
    // Must be the last step: afterwards the duplicate is no longer listed.
    if (isNeeded) await this.rewrite(pull, id, RETRACTION_NOTE, signal);
    else await this.#delete(REVIEW_PATH, pull, duplicate.id, signal);
  }

  /** Waits while another writer makes progress, and deletes the pending review of an interrupted request. */
  async #clearPending(pull: IssueRef, key: EffectKey, signal: AbortSignal): Promise<void> {
    let seen = { progress: '', at: 0 };
    for (;;) {
      const pending = (await listOwnReviews(this.#account, pull, signal)).find(isPending);
      if (pending === undefined) return;
      const progress = `${pending.id} ${pending.comments_count}`;
      if (progress !== seen.progress) seen = { progress, at: performance.now() };
      const comments = await listLineComments(this.#account.api, pull, pending, signal);
      // A person who shares the account is writing this review.
      if (comments.some(({ body }) => parseEffectKey(body) === undefined)) {
        const problem = 'the account has an unsubmitted review on this pull request';
        throw new MeshError(
          'effect-conflict',
          { kind: 'review', key, problem },
          { fix: 'Sign in to Gitea with the account of gitea.token, submit or delete its pending review, then retry.' },
        );
      }
      const isAbandoned = performance.now() - seen.at >= this.#abandonAfterMs;
      if (isAbandoned) await this.#delete(REVIEW_PATH, pull, pending.id, signal);
      await wait(POLL_MS, undefined, { signal });
    }
  }

  /** Forgejo returns 204 for Gitea's route but keeps the comment. */
  async #deleteLineComment(pull: IssueRef, comment: LineComment, signal: AbortSignal): Promise<void> {
    const forgejoPath = `${PULL_PATH}/reviews/${comment.pull_request_review_id}/comments/{id}`;
    await ifSupported(this.#delete(forgejoPath, pull, comment.id, signal));
    await this.#delete(COMMENT_PATH, pull, comment.id, signal);
  }

  async #delete(path: string, pull: IssueRef, id: number, signal: AbortSignal): Promise<void> {
    await ifFound(this.#account.api.request(`DELETE ${path}`, { ...toPullParameters(pull), id }, signal));
  }
}
