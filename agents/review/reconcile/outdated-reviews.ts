import { computeDigest } from '../../../protocols/ids.ts';
import type { ParsedRepositorySettings } from '../../../protocols/repositories/read-repository-settings.ts';
import { SETTLE_MS } from '../../../roles/aggregator/poll/thread-poll.ts';
import type { ThreadState } from '../../../roles/ports/forge/feed.ts';
import type { Forge } from '../../../roles/ports/forge/forge.ts';
import type { Roster } from '../../../roles/ports/mesh/roster.ts';
import type { ReviewedPull } from '../../repository/diff/review-scope.ts';
import {
  awaitsOutdatedReviewer,
  checkExclusions,
  listRouteDigests,
  reliesOnExclusions,
} from '../queries/exclusions.ts';
import type { GeneralProgress } from '../queries/general-review.ts';
import type { RetriedTask } from '../queries/review-retry.ts';
import type { HeadReview } from '../queries/review-state.ts';

export interface OutdatedReviewParts {
  readonly forge: Pick<Forge, 'pullRequest'>;
  readonly roster: Pick<Roster, 'members'>;
  readonly signal: AbortSignal;
  /** Reads them from the default branch. */
  loadSettings(repository: string, signal: AbortSignal): Promise<ParsedRepositorySettings>;
}

/** What to request again for a head. */
export interface Repeat {
  /** Set if the pull request is no longer skipped, or may have other reviewers. Differs for each request that is worth making. */
  readonly cause?: string;
  /** Tasks that the routes would not repeat, because they count as done. */
  readonly tasks: readonly RetriedTask[];
  /** Set if the review has failed. */
  readonly isResumed?: true;
}

/** Ends the requests for one head if its generals keep skipping it, as when they see other settings than this node. */
const MAX_REQUESTS = 10;

/** Finds the heads of one repository whose tasks have ended, but whose results no longer suffice (W12). */
export class OutdatedReviews {
  readonly #org: string;
  readonly #parts: OutdatedReviewParts;
  /** By number, so that a pull request is read once for each update. */
  readonly #pulls = new Map<number, { readonly updatedAt: number; readonly pull: ReviewedPull }>();
  #round: { readonly repository: string; readonly now: number; settings?: Promise<ParsedRepositorySettings> } = {
    repository: '',
    now: 0,
  };

  constructor(org: string, parts: OutdatedReviewParts) {
    this.#org = org;
    this.#parts = parts;
  }

  /** @param now by the forge's clock */
  beginRound(repository: string, now: number, open: ReadonlySet<number>): void {
    this.#round = { repository, now };
    for (const number of this.#pulls.keys()) if (!open.has(number)) this.#pulls.delete(number);
  }

  /** @param mayRead whether the budget allows reading the pull request */
  async find(thread: ThreadState, review: HeadReview, mayRead: () => boolean): Promise<Repeat | undefined> {
    const { roster, signal, loadSettings } = this.#parts;
    const routes = listRouteDigests(roster, this.#org);
    const { head } = review.state;
    const toTasks = (generals: readonly GeneralProgress[]) =>
      // Without its cluster, which may be the one that has no model.
      generals.flatMap(({ general, end }) => (end ? [{ eventId: end.eventId, slot: end.slot, general, head }] : []));
    const insufficient = toTasks(review.generals.filter(({ reason }) => reason === 'lost'));
    if (awaitsOutdatedReviewer(review, routes)) return { cause: computeDigest(routes, 12), tasks: insufficient };
    if (insufficient.length > 0) return { tasks: insufficient };
    const pull = reliesOnExclusions(review) ? await this.#readPull(thread, mayRead) : undefined;
    if (pull === undefined) return undefined;
    this.#round.settings ??= loadSettings(this.#round.repository, signal);
    const facts = { settings: await this.#round.settings, pull, routes };
    const status = checkExclusions(review, facts);
    if (status.is !== 'ended') return undefined;
    const requests = Math.min(Object.keys(review.commit?.requests ?? {}).length, MAX_REQUESTS);
    const cause = computeDigest([JSON.stringify([facts.settings.settings.reviews, pull, facts.routes, requests])], 12);
    return { tasks: toTasks(status.partial), ...(review.state.state === 'skipped' && { cause }) };
  }

  async #readPull({ number, updatedAt }: ThreadState, mayRead: () => boolean): Promise<ReviewedPull | undefined> {
    const known = this.#pulls.get(number);
    if (known?.updatedAt === updatedAt) return known.pull;
    if (!mayRead()) return undefined;
    const { repository, now } = this.#round;
    const { draft, base, author, labels } = await this.#parts.forge.pullRequest(
      { repository, number },
      this.#parts.signal,
    );
    const pull = { draft, base: base.ref, author, labels };
    // Forges count whole seconds, so a second change may follow under the same time.
    if (updatedAt < now - SETTLE_MS) this.#pulls.set(number, { updatedAt, pull });
    return pull;
  }
}
