import { ReviewBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import { type Marker, withMarker, withRemarkMarker } from '#protocols/effects/marker.ts';
import { MeshError } from '#protocols/errors.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import type { Forge, ForgePullRequest, IssueRef } from '#roles/ports/forge/forge.ts';
import { inlineLineComments, type ReviewBody } from '../../shared/effects/review-text.ts';
import { isSameLogin, type OwnAccount } from '../../shared/own-account.ts';
import { decodeInput, splitRepository } from '../../shared/rest.ts';
import { truncateBody } from '../../shared/truncate.ts';
import { REPOSITORY_PATH } from '../pulls.ts';
import { RepositorySchema } from '../shapes.ts';
import { findShownLine } from '../shown-line.ts';
import type { NewReview, ReviewWriter } from './review-writer.ts';

interface ReviewParts extends OwnAccount {
  readonly forge: Pick<Forge, 'pullRequest' | 'commits' | 'changedFiles'>;
  readonly writer: ReviewWriter;
}

type LineComment = ReviewBody['comments'][number];

const NO_VERDICT_NOTE =
  'This review does not block the merge, because only a repository administrator could dismiss a blocking review.';

/** Writes reviews of pull requests (E2). Gitea accepts any commit and any line, so both are checked here. */
export class ReviewEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #hasVerdicts: boolean;
  readonly #parts: ReviewParts;

  /** @param options `verdicts`: whether reviews may approve and request changes */
  constructor(options: { readonly verdicts: boolean }, parts: ReviewParts) {
    this.#hasVerdicts = options.verdicts;
    this.#parts = parts;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    return this.#parts.writer.list(decodeTarget(target), key, signal);
  }

  async write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const ref = decodeTarget(target);
    return this.#parts.writer.write(ref, marker.key, await this.#compose(ref, marker, body, signal), signal);
  }

  /** Updates only the text. Line comments are not changed, because people may have read them. */
  async rewrite(target: EffectTarget, id: string, marker: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    const ref = decodeTarget(target);
    await this.#parts.writer.rewrite(ref, id, (await this.#compose(ref, marker, body, signal)).body, signal);
  }

  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    await this.#parts.writer.remove(decodeTarget(target), id, signal);
  }

  async #compose(ref: IssueRef, marker: Marker, body: unknown, signal: AbortSignal): Promise<NewReview> {
    const review = decodeInput('review', ReviewBodySchema, body);
    const pull = await this.#parts.forge.pullRequest(ref, signal);
    if (review.sha !== pull.head.sha) await this.#requireCommit(ref, review.sha, signal);
    const placed = await this.#selectPlaceable(pull, review, signal);
    const { event, note = '' } = await this.#chooseEvent(pull, review, signal);
    const text = inlineLineComments({ ...review, comments: review.comments.filter((each) => !placed.includes(each)) });
    return {
      event,
      commit_id: review.sha,
      body: withMarker(`${truncateBody(text).trimEnd()}\n\n${note}`, marker),
      comments: placed.map((comment) => toGiteaComment(comment, marker)),
    };
  }

  async #requireCommit(ref: IssueRef, sha: string, signal: AbortSignal): Promise<void> {
    const { items } = await this.#parts.forge.commits(ref, signal);
    if (items.some((commit) => commit.sha === sha)) return;
    throw new MeshError('gitea-head-gone', { repository: ref.repository, number: ref.number, sha });
  }

  /**
   * Gitea attaches comments to the latest diff, whichever commit was reviewed, so that diff must show the same line.
   */
  async #selectPlaceable(
    pull: ForgePullRequest,
    { sha, comments }: ReviewBody,
    signal: AbortSignal,
  ): Promise<readonly LineComment[]> {
    if (comments.length === 0) return [];
    const read = (head: string) =>
      this.#parts.forge.changedFiles({ ...pull, commits: { base: pull.base.sha, head } }, signal);
    const [reviewed, newest] = [await read(sha), await read(pull.head.sha)];
    return comments.filter((comment) => {
      const line = findShownLine(reviewed.items, comment);
      return line !== undefined && line === findShownLine(newest.items, comment);
    });
  }

  async #chooseEvent(
    { repository, author, state }: ForgePullRequest,
    { verdict }: ReviewBody,
    signal: AbortSignal,
  ): Promise<Pick<NewReview, 'event'> & { readonly note?: string }> {
    const { api, self } = this.#parts;
    // Gitea rejects a verdict on the account's own pull request, and on a closed one.
    const isAllowed = this.#hasVerdicts && state === 'open' && !isSameLogin(author, await self());
    if (!isAllowed || verdict === 'comment') return { event: 'COMMENT' };
    if (verdict === 'approve') return { event: 'APPROVED' };
    const { permissions } = await api.fetchOne(
      `GET ${REPOSITORY_PATH}`,
      splitRepository(repository),
      RepositorySchema,
      signal,
    );
    return permissions?.admin ? { event: 'REQUEST_CHANGES' } : { event: 'COMMENT', note: NO_VERDICT_NOTE };
  }
}

/** Gitea has no line ranges and shows a suggestion as plain code, so a caption names the lines to replace. */
function toGiteaComment(
  { path, line, startLine, side, text, remark }: LineComment,
  marker: Marker,
): NewReview['comments'][number] {
  const lines = startLine === undefined ? `line ${line}` : `lines ${startLine}–${line}`;
  const shown = truncateBody(text.replace(/^`{3,}suggestion$/m, `Suggested replacement for ${lines}:\n\n$&`));
  const body = remark === undefined ? withMarker(shown, marker) : withRemarkMarker(shown, marker, remark);
  return side === 'LEFT' ? { path, body, old_position: line } : { path, body, new_position: line };
}

function decodeTarget(target: EffectTarget): IssueRef {
  return decodeInput('review', ThreadTargetSchema, target);
}
