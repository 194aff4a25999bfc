import { setTimeout as wait } from 'node:timers/promises';
import type * as z from 'zod';
import { ReviewBodySchema, ThreadTargetSchema } from '../../../protocols/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '../../../protocols/effects.ts';
import { hasCode, MeshError } from '../../../protocols/errors.ts';
import { type Marker, withMarker, withRemark } from '../../../protocols/marker.ts';
import type { ConvergingAdapter } from '../../../roles/ports/effects.ts';
import { cutText } from '../cut-text.ts';
import type { OwnParts } from '../own-login.ts';
import { isPending, keyOf, ownReviews, type Review, ReviewSchema } from '../own-reviews.ts';
import { decodeInput, decodeReply, ifFound, pullAt, refOf } from '../reply.ts';
import { retractReview } from '../retract-review.ts';

export interface ReviewEffectOptions {
  /** Whether reviews may approve and request changes. If false, they only comment, whatever the verdict. */
  readonly verdicts: boolean;
  /**
   * How long another pending review of our account may exist before it counts as abandoned. Milliseconds, default 20
   * 000.
   */
  readonly patienceMs?: number;
  /** Interval at which a pending review is checked. Milliseconds, default 1 000. */
  readonly lookMs?: number;
}

type Body = z.infer<typeof ReviewBodySchema>;
type Place = ReturnType<typeof pullAt>;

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
  /**
   * Pull request → the last write of this process. Generals of one node take turns here, so that only different nodes
   * have to wait for each other at GitHub.
   */
  readonly #turns = new Map<string, Promise<unknown>>();

  constructor(options: ReviewEffectOptions, parts: OwnParts) {
    this.#options = options;
    this.#parts = parts;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    const all = await ownReviews(this.#parts, pullOf(target), signal);
    return all.filter((review) => keyOf(review) === key && !isPending(review)).map(refOf);
  }

  async write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const place = pullOf(target);
    const review = decodeInput('review', ReviewBodySchema, body);
    const name = `${place.owner}/${place.repo}#${place.pull_number}`;
    const before = this.#turns.get(name) ?? Promise.resolve();
    const writing = before.then(() => this.#write(place, marker, review, signal));
    const turn = writing.catch(() => {});
    this.#turns.set(name, turn);
    try {
      return refOf(await writing);
    } finally {
      if (this.#turns.get(name) === turn) this.#turns.delete(name);
    }
  }

  /** Changes only the text; line comments stay as people have read them. */
  async rewrite(target: EffectTarget, id: string, marker: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    const place = { ...pullOf(target), review_id: id };
    const text = withMarker(cutText(decodeInput('review', ReviewBodySchema, body).text), marker);
    const now = await ifFound(this.#parts.github.request(GET, place, signal));
    if (now === undefined || decodeReply(ReviewSchema, now, GET).body === text) return;
    await this.#parts.github.request(UPDATE, { ...place, body: text }, signal);
  }

  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    await retractReview(this.#parts.github, { ...pullOf(target), review_id: id }, signal);
  }

  async #write(place: Place, marker: Marker, body: Body, signal: AbortSignal): Promise<Review> {
    let waited = { id: '', ms: 0 };
    for (let attempts = 0; attempts < MAX_ATTEMPTS; ) {
      const own = await ownReviews(this.#parts, place, signal);
      const ours = own.filter((review) => keyOf(review) === marker.key);
      const submitted = ours.find((review) => !isPending(review));
      const pending = own.find(isPending);
      if (submitted !== undefined) {
        if (pending !== undefined && ours.includes(pending)) await this.#delete(place, pending, signal);
        return submitted;
      }
      if (pending !== undefined && !ours.includes(pending)) {
        const id = String(pending.id);
        // It is not the one from before, so the other side is making progress.
        if (waited.id !== id) waited = { id, ms: 0 };
        waited.ms += await this.#waitFor(place, pending, waited.ms, signal);
        continue;
      }
      attempts++;
      const ended =
        pending === undefined
          ? await this.#createPending(place, marker, body, signal)
          : await this.#submit(place, pending, body, signal);
      if (ended !== undefined) return ended;
    }
    throw conflict(marker, 'reviews of the same account stand in one another’s way');
  }

  /** Does nothing if GitHub reports that a pending review exists; the next iteration finds it. */
  async #createPending(place: Place, marker: Marker, body: Body, signal: AbortSignal): Promise<undefined> {
    const comments = body.comments.map(({ text, remark, ...at }) => ({
      ...at,
      body: remark === undefined ? cutText(text) : withRemark(cutText(text), marker, remark),
    }));
    try {
      await this.#create(place, { text: body.text, sha: body.sha, comments }, marker, signal);
    } catch (error) {
      if (comments.length === 0 || !isInvalid(error)) throw error;
      // A single line outside the diff fails the whole review, and GitHub does not say which, so all line comments move
      // into the text. GitHub may have kept a review without them, which is deleted first.
      const own = await ownReviews(this.#parts, place, signal);
      const orphan = own.find((review) => isPending(review) && keyOf(review) === marker.key);
      if (orphan !== undefined) await this.#delete(place, orphan, signal);
      await this.#create(place, { text: withLines(body), sha: body.sha, comments: [] }, marker, signal);
    }
  }

  async #create(
    place: Place,
    { text, sha, comments }: { text: string; sha: string; comments: readonly unknown[] },
    marker: Marker,
    signal: AbortSignal,
  ): Promise<void> {
    const review = { commit_id: sha, body: withMarker(cutText(text), marker), comments };
    try {
      await this.#parts.github.request(CREATE, { ...place, ...review }, signal);
    } catch (error) {
      if (isInvalid(error) && /commit ?oid is not part/i.test(error.message)) {
        const { owner, repo, pull_number: number } = place;
        throw new MeshError('github-head-gone', { repository: `${owner}/${repo}`, number, sha }, { cause: error });
      }
      if (!isInvalid(error) || !/one pending review/i.test(error.message)) throw error;
    }
  }

  /** Returns undefined if the review was submitted or deleted by another node meanwhile. */
  async #submit(place: Place, pending: Review, body: Body, signal: AbortSignal): Promise<Review | undefined> {
    const { verdict } = body;
    const event = EVENTS[this.#options.verdicts ? verdict : 'comment'];
    const parameters = { ...place, review_id: String(pending.id), event };
    try {
      return decodeReply(ReviewSchema, await this.#parts.github.request(SUBMIT, parameters, signal), SUBMIT);
    } catch (error) {
      if (hasCode(error, 'github-not-found')) return undefined;
      if (!isInvalid(error)) throw error;
      const now = (await ownReviews(this.#parts, place, signal)).find(({ id }) => id === pending.id);
      if (now === undefined || !isPending(now)) return undefined;
      // An account cannot approve its own pull request or request changes on it, so the findings are posted as a
      // comment.
      if (event !== 'COMMENT') return this.#submit(place, now, { ...body, verdict: 'comment' }, signal);
      // The content was refused. The pending review must not block others.
      await this.#delete(place, pending, signal);
      throw error;
    }
  }

  /**
   * Waits for the other review, or deletes it once it counts as abandoned. @returns the time waited, in milliseconds
   */
  async #waitFor(place: Place, pending: Review, waited: number, signal: AbortSignal): Promise<number> {
    if (keyOf(pending) === undefined) {
      throw new MeshError('effect-conflict', {
        kind: 'review',
        key: String(pending.id),
        problem: 'the account has a review of its own there that it has not submitted',
      });
    }
    const ms = this.#options.lookMs ?? 1_000;
    if (waited < (this.#options.patienceMs ?? 20_000)) await wait(ms, undefined, { signal });
    else await this.#delete(place, pending, signal);
    return ms;
  }

  async #delete(place: Place, { id }: Review, signal: AbortSignal): Promise<void> {
    try {
      await ifFound(this.#parts.github.request(DELETE, { ...place, review_id: String(id) }, signal));
    } catch (error) {
      // The review was submitted meanwhile; the next iteration finds it.
      if (!isInvalid(error)) throw error;
    }
  }
}

function pullOf(target: EffectTarget): Place {
  return pullAt(decodeInput('review', ThreadTargetSchema, target));
}

function withLines({ text, comments }: Body): string {
  const lines = comments.map(({ path, line, text: said }) => `- \`${path}:${line}\` ${said.replaceAll('\n', '\n  ')}`);
  return `${text.trimEnd()}\n\n${lines.join('\n')}`;
}

function isInvalid(error: unknown): error is MeshError {
  return hasCode(error, 'github-refused') && error.facts.status === 422;
}

function conflict({ key }: Marker, problem: string): MeshError {
  return new MeshError('effect-conflict', { kind: 'review', key, problem });
}
