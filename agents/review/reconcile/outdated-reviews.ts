import { computeDigest } from '#protocols/ids.ts';
import type { ParsedRepositorySettings } from '#protocols/repositories/read-repository-settings.ts';
import { SETTLE_MS } from '#roles/aggregator/poll/thread-poll.ts';
import type { AppliedDefinitions, SetHistory } from '#roles/ports/applied-definitions.ts';
import type { ThreadState } from '#roles/ports/forge/feed.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { loadPushers } from '../../repository/diff/pushers.ts';
import type { ReviewedPull, ReviewSettings } from '../../repository/diff/review-scope.ts';
import { isExcludingSetting } from '../../repository/diff/review-scope.ts';
import {
  awaitsOutdatedReviewer,
  checkExclusions,
  listRouteDigests,
  reliesOnExclusions,
} from '../queries/exclusions.ts';
import type { GeneralProgress } from '../queries/general-review.ts';
import { loadMissedReviewers } from '../queries/missed-reviewers.ts';
import type { RetriedTask } from '../queries/review-retry.ts';
import type { HeadReview } from '../queries/review-state.ts';

export interface OutdatedReviewParts extends EventHistoryParts {
  readonly forge: Pick<SealedForge, 'pullRequest' | 'pushers' | 'commits'>;
  readonly sets?: Pick<AppliedDefinitions, 'current'> & SetHistory;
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

type Update = Pick<ThreadState, 'number' | 'updatedAt'>;

/** Ends the requests for one head if its generals keep skipping it, as when they see other settings than this node. */
const MAX_REQUESTS = 10;

/** Finds the heads of one repository whose tasks have ended, but whose results no longer suffice (W12). */
export class OutdatedReviews {
  readonly #org: string;
  readonly #parts: OutdatedReviewParts;
  /** By number, so that a pull request is read once for each update. */
  readonly #pulls = new Map<number, { readonly version: string; readonly pull: ReviewedPull }>();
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
  async find(thread: Update, review: HeadReview, mayRead: () => boolean): Promise<Repeat | undefined> {
    const { roster, sets, signal, loadSettings } = this.#parts;
    const routes = listRouteDigests(roster, this.#org);
    const { head } = review.state;
    const toTasks = (generals: readonly GeneralProgress[]) =>
      // Without its cluster, which may be the one that has no model.
      generals.flatMap(({ general, end }) =>
        end ? [{ eventId: end.eventId, slot: end.slot, general, head, wasSkipped: end.outcome === 'skipped' }] : [],
      );
    const insufficient = toTasks(review.generals.filter(({ reason }) => reason === 'lost'));
    if (awaitsOutdatedReviewer(review, routes)) return { cause: computeDigest(routes, 12), tasks: insufficient };
    if (insufficient.length > 0) return { tasks: insufficient };
    const isMissed = (await loadMissedReviewers(review, sets, this.#parts)) !== undefined;
    // An orchestrator that starts to follow the set has other routes.
    const rerouting = isMissed ? { cause: computeDigest(routes, 12), tasks: [] } : undefined;
    if (!reliesOnExclusions(review)) return rerouting;
    this.#round.settings ??= loadSettings(this.#round.repository, signal);
    const settings = await this.#round.settings;
    const pull = await this.#readPull(thread, settings.settings.reviews, mayRead);
    if (pull === undefined) return undefined;
    const facts = { settings, pull, routes };
    const status = checkExclusions(review, facts);
    // The check of a head that is now only postponed needs an event too, and the earlier ones may have expired.
    const isPostponed =
      status.is === 'holds' && !isExcludingSetting(status.setting) && isExcludingSetting(review.state.cause);
    if (status.is !== 'ended' && !isPostponed) return rerouting;
    const requests = Math.min(Object.keys(review.commit?.requests ?? {}).length, MAX_REQUESTS);
    const cause = computeDigest([JSON.stringify([facts.settings.settings.reviews, pull, facts.routes, requests])], 12);
    return {
      tasks: status.is === 'ended' ? toTasks(status.partial) : [],
      ...(review.state.state === 'skipped' && { cause }),
    };
  }

  async #readPull(
    { number, updatedAt }: Update,
    reviews: ReviewSettings,
    mayRead: () => boolean,
  ): Promise<ReviewedPull | undefined> {
    const known = this.#pulls.get(number);
    const version = [updatedAt, ...reviews.authors].join();
    if (known?.version === version) return known.pull;
    if (!mayRead()) return undefined;
    const { repository, now } = this.#round;
    const { draft, base, author, labels } = await this.#parts.forge.pullRequest(
      { repository, number },
      this.#parts.signal,
    );
    const pushers = await loadPushers(reviews, { repository, number, author }, this.#parts);
    const pull = { draft, base: base.ref, author, pushers, labels };
    // Forges count whole seconds, so a second change may follow under the same time.
    if (updatedAt < now - SETTLE_MS) this.#pulls.set(number, { version, pull });
    return pull;
  }
}
