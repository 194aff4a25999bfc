import { setTimeout as wait } from 'node:timers/promises';
import { ignoreError } from '#lib/ignore-error.ts';
import { KeyedMutex } from '#lib/keyed-mutex.ts';
import { ReviewBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import { type Marker, withMarker, withRemarkMarker } from '#protocols/effects/marker.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import { inlineLineComments, type ReviewBody } from '../../shared/effects/review-text.ts';
import { decodeInput, ifFound, toEffectRef, toPullParameters } from '../../shared/rest.ts';
import { truncateBody } from '../../shared/truncate.ts';
import { fetchOne } from '../fetch-one.ts';
import type { OwnParts } from '../own-login.ts';
import { type GitHubReview, getReviewEffectKey, isPending, listOwnReviews, ReviewSchema } from '../own-reviews.ts';
import { retractReview } from '../retract-review.ts';

export interface ReviewEffectOptions {
  /** Whether reviews may approve and request changes. If false, they only comment, whatever the verdict. */
  readonly verdicts: boolean;
  /** Age at which another pending review of our account counts as abandoned. Milliseconds, default 20 000. */
  readonly abandonAfterMs?: number;
  /** Poll interval for a pending review. Milliseconds, default 1 000. */
  readonly pollMs?: number;
}

type PullParameters = ReturnType<typeof toPullParameters>;

const CREATE = 'POST /repos/{owner}/{repo}/pulls/{pull_number}/reviews';
const SUBMIT = 'POST /repos/{owner}/{repo}/pulls/{pull_number}/reviews/{review_id}/events';
const DELETE = 'DELETE /repos/{owner}/{repo}/pulls/{pull_number}/reviews/{review_id}';
const GET = 'GET /repos/{owner}/{repo}/pulls/{pull_number}/reviews/{review_id}';
const UPDATE = 'PUT /repos/{owner}/{repo}/pulls/{pull_number}/reviews/{review_id}';
const EVENTS = { comment: 'COMMENT', approve: 'APPROVE', 'request-changes': 'REQUEST_CHANGES' } as const;
/** Allows a few lost races for creating the review and for submitting it. */
const MAX_ATTEMPTS = 12;

/**
 * Writes reviews of pull requests (E2). A submitted review has notified people and can never be deleted. A pending one
 * is visible only to its account and can be deleted, and GitHub allows an account only one per pull request.
 * So the effect creates a pending review with its marker, lists all reviews of our account again, and submits the
 * review only if none with the same key has been submitted. A node that finds a pending review with its key submits it.
 * One with another key belongs to another general or was abandoned: the effect waits for it and then deletes it; if its
 * owner is still working, it finds the review gone and starts again. A pending review without a marker belongs to a
 * person who shares the account and is left alone.
 * https://docs.github.com/rest/pulls/reviews
 */
export class ReviewEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #options: ReviewEffectOptions;
  readonly #parts: OwnParts;
  /** Serialises this node's writes to a pull request, so that only different nodes contend on GitHub. */
  readonly #mutex = new KeyedMutex();

  constructor(options: ReviewEffectOptions, parts: OwnParts) {
    this.#options = options;
    this.#parts = parts;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    const all = await listOwnReviews(this.#parts, decodeTarget(target), signal);
    return all.filter((review) => getReviewEffectKey(review) === key && !isPending(review)).map(toEffectRef);
  }

  async write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const pull = decodeTarget(target);
    const review = decodeInput('review', ReviewBodySchema, body);
    const name = `${pull.owner}/${pull.repo}#${pull.pull_number}`;
    return toEffectRef(await this.#mutex.run(name, () => this.#write(pull, marker, review, signal)));
  }

  /** Updates only the text. Line comments are not changed, because people may have read them. */
  async rewrite(target: EffectTarget, id: string, marker: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    const pull = { ...decodeTarget(target), review_id: id };
    const text = withMarker(truncateBody(decodeInput('review', ReviewBodySchema, body).text), marker);
    const current = await ifFound(fetchOne(this.#parts.github, GET, pull, ReviewSchema, signal));
    if (current === undefined || current.body === text) return;
    await this.#parts.github.request(UPDATE, { ...pull, body: text }, signal);
  }

  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    await retractReview(this.#parts.github, { ...decodeTarget(target), review_id: id }, signal);
  }

  async #write(pull: PullParameters, marker: Marker, body: ReviewBody, signal: AbortSignal): Promise<GitHubReview> {
    let waited = { id: '', ms: 0 };
    for (let attempts = 0; attempts < MAX_ATTEMPTS;) {
      const own = await listOwnReviews(this.#parts, pull, signal);
      const ours = own.filter((review) => getReviewEffectKey(review) === marker.key);
      const submitted = ours.find((review) => !isPending(review));
      const pending = own.find(isPending);
      if (submitted !== undefined) {
        if (pending !== undefined && ours.includes(pending)) await this.#delete(pull, pending, signal);
        return submitted;
      }
      if (pending !== undefined && !ours.includes(pending)) {
        const id = String(pending.id);
        // A different pending review than before, so the other writer is making progress.
        if (waited.id !== id) waited = { id, ms: 0 };
        waited.ms += await this.#waitForPending(pull, pending, waited.ms, signal);
        continue;
      }
      attempts++;
      const result =
        pending === undefined
          ? await this.#createPending(pull, marker, body, signal)
          : await this.#submit(pull, pending, body, signal);
      if (result !== undefined) return result;
    }
    throw conflictError(marker, 'pending reviews of the same account keep blocking each other');
  }

  /** Does nothing if GitHub reports that a pending review exists; the next iteration finds it. */
  async #createPending(
    pull: PullParameters,
    marker: Marker,
    body: ReviewBody,
    signal: AbortSignal,
  ): Promise<undefined> {
    const comments = body.comments.map(({ text, remark, startLine, ...position }) => ({
      ...position,
      ...(startLine !== undefined && { start_line: startLine, start_side: position.side }),
      body: remark === undefined ? truncateBody(text) : withRemarkMarker(truncateBody(text), marker, remark),
    }));
    try {
      await this.#create(pull, { text: body.text, sha: body.sha, comments }, marker, signal);
    } catch (error) {
      if (comments.length === 0 || !isInvalid(error)) throw error;
      // A single line outside the diff fails the whole review, and GitHub does not say which, so all line comments move
      // into the text. GitHub may have kept a review without them, which is deleted first.
      const own = await listOwnReviews(this.#parts, pull, signal);
      const orphan = own.find((review) => isPending(review) && getReviewEffectKey(review) === marker.key);
      if (orphan !== undefined) await this.#delete(pull, orphan, signal);
      await this.#create(pull, { text: inlineLineComments(body), sha: body.sha, comments: [] }, marker, signal);
    }
  }

  async #create(
    pull: PullParameters,
    { text, sha, comments }: { text: string; sha: string; comments: readonly unknown[] },
    marker: Marker,
    signal: AbortSignal,
  ): Promise<void> {
    const review = { commit_id: sha, body: withMarker(truncateBody(text), marker), comments };
    try {
      await this.#parts.github.request(CREATE, { ...pull, ...review }, signal);
    } catch (error) {
      if (isInvalid(error) && /commit ?oid is not part/i.test(error.message)) {
        const { owner, repo, pull_number: number } = pull;
        throw new MeshError('github-head-gone', { repository: `${owner}/${repo}`, number, sha }, { cause: error });
      }
      if (!isInvalid(error) || !/one pending review/i.test(error.message)) throw error;
    }
  }

  /** Returns undefined if the review was submitted or deleted by another node meanwhile. */
  async #submit(
    pull: PullParameters,
    pending: GitHubReview,
    body: ReviewBody,
    signal: AbortSignal,
  ): Promise<GitHubReview | undefined> {
    const { verdict } = body;
    const event = EVENTS[this.#options.verdicts ? verdict : 'comment'];
    const parameters = { ...pull, review_id: String(pending.id), event };
    try {
      return await fetchOne(this.#parts.github, SUBMIT, parameters, ReviewSchema, signal);
    } catch (error) {
      if (hasCode(error, 'github-not-found')) return undefined;
      if (!isInvalid(error)) throw error;
      const current = (await listOwnReviews(this.#parts, pull, signal)).find(({ id }) => id === pending.id);
      if (current === undefined || !isPending(current)) return undefined;
      // An account cannot approve its own pull request or request changes on it, so the findings are posted as a
      // comment.
      if (event !== 'COMMENT') return this.#submit(pull, current, { ...body, verdict: 'comment' }, signal);
      // GitHub rejected the content. Delete the pending review, so that it does not block others.
      await this.#delete(pull, pending, signal);
      throw error;
    }
  }

  /**
   * Waits for the other review, or deletes it if it counts as abandoned.
   * @returns the time waited, in milliseconds
   */
  async #waitForPending(
    pull: PullParameters,
    pending: GitHubReview,
    waitedMs: number,
    signal: AbortSignal,
  ): Promise<number> {
    if (getReviewEffectKey(pending) === undefined) {
      throw new MeshError(
        'effect-conflict',
        {
          kind: 'review',
          key: String(pending.id),
          problem: 'the account has an unsubmitted review on this pull request',
        },
        { fix: 'Sign in to GitHub with the account of github.token, submit or delete its pending review, then retry.' },
      );
    }
    const ms = this.#options.pollMs ?? 1_000;
    if (waitedMs < (this.#options.abandonAfterMs ?? 20_000)) await wait(ms, undefined, { signal });
    else await this.#delete(pull, pending, signal);
    return ms;
  }

  async #delete(pull: PullParameters, { id }: GitHubReview, signal: AbortSignal): Promise<void> {
    const request = this.#parts.github.request(DELETE, { ...pull, review_id: String(id) }, signal);
    // The request is invalid if the review was submitted meanwhile; the next iteration finds it.
    await ignoreError(ifFound(request), isInvalid);
  }
}

function decodeTarget(target: EffectTarget): PullParameters {
  return toPullParameters(decodeInput('review', ThreadTargetSchema, target));
}

function isInvalid(error: unknown): error is MeshError {
  return hasCode(error, 'github-refused') && error.facts.status === 422;
}

function conflictError({ key }: Marker, problem: string): MeshError {
  return new MeshError(
    'effect-conflict',
    { kind: 'review', key, problem },
    { fix: 'Comment `/mindmesh review` on the pull request to try again.' },
  );
}
