import { CONCERN_IDS, isConcernOf } from '#protocols/api/concern-ids.ts';
import { HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import { awaitsRepair, type GeneralReview, PARTNER_CAUSES } from '#protocols/work/review-state.ts';
import { hasForgeAccess } from '#roles/policy/forge-access.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { isPendingDeadLetter } from '#roles/replica/tables/ends.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { HeadReview } from '../queries/review-state.ts';
import type { Coverage } from './coverage.ts';
import type { Repeat } from './outdated-reviews.ts';

export interface FailedReviewParts {
  readonly roster: Pick<Roster, 'members'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly runtime: Pick<Runtime, 'wall'>;
  readonly coverage: Pick<Coverage, 'startedAt'>;
}

/** Between these bounds, a review waits half as long as it has been failing. */
export const REPAIR_WAIT_MS = { min: 15 * MINUTE_MS, max: 12 * HOUR_MS } as const;
/** While a model fails, one pull request in this time finds out whether it works again. */
const PROBE_INTERVAL_MS = HOUR_MS;
/** An outage of the forge causes these, but so does a huge file or a mistake in the repository. */
const DOUBTFUL_CAUSES: ReadonlySet<string> = new Set(['diff', 'settings']);
/** A review that fails so often on healthy nodes has a cause of its own. */
const MAX_DOUBTFUL_FAILURES = 3;

/** Finds the reviews that an outage has made fail, and that are due again because it may be over (W12). */
export class FailedReviews {
  readonly #parts: FailedReviewParts;
  #probedAt = 0;

  constructor(parts: FailedReviewParts) {
    this.#parts = parts;
  }

  /** What a person has cancelled or dropped stays so, and a partner that has rejected a task is not asked again. */
  isRepairable({ state, reason, cause = '', since, by, eventId, slot }: GeneralReview): boolean {
    const { tables, coverage } = this.#parts;
    if (state !== 'given-up' || since < coverage.startedAt || by !== undefined) return false;
    if (cause === PARTNER_CAUSES.rejected) return false;
    if (reason === 'dead')
      return isPendingDeadLetter(getRow(tables, 'dead', tableKey(eventId ?? '', slot ?? '')) ?? {});
    return awaitsRepair({ reason, cause }) || (reason === 'incomplete' && DOUBTFUL_CAUSES.has(cause));
  }

  /** The request goes to all reviewers, because the node that writes the check may be younger than their results. */
  find(review: HeadReview): Repeat | undefined {
    const now = this.#parts.runtime.wall();
    const { subject, state, generals } = review.state;
    const failed = generals.filter((each) => this.isRepairable(each) && hasWaited(each, review, now));
    if (state !== 'given-up' || failed.length === 0 || generals.some(({ by }) => by !== undefined)) return undefined;
    const states = new Set(failed.map(({ general }) => this.#assess(general, subject)));
    if (states.has('model-fails')) {
      if (Math.abs(now - this.#probedAt) < PROBE_INTERVAL_MS) return undefined;
      this.#probedAt = now;
    } else if (!states.has('ready')) return undefined;
    return { tasks: [], cause: `failed ${Math.max(...generals.map(({ since }) => since))}`, isResumed: true };
  }

  /** A node probes a rejected forge key by itself. Whether a model works shows only in a call. */
  #assess(general: string, subject: string): 'ready' | 'model-fails' | 'blocked' {
    const { roster, tables } = this.#parts;
    const nodes = roster.members().flatMap(({ live, presence: { card, draining, load, health } }) => {
      const isActive = getRow(tables, 'generals', tableKey(card.cluster, general))?.status !== 'inactive';
      const isOffered = live && !draining && isActive && card.generals.some(({ name }) => name === general);
      if (!isOffered || !hasForgeAccess(card, subject)) return [];
      const causes = (health?.concerns ?? []).filter(({ id }) =>
        [CONCERN_IDS.refusedKey, CONCERN_IDS.failedModelCall].some((start) => isConcernOf(start, id)),
      );
      const isResting = load.some(({ name, rest }) => name === general && rest !== undefined);
      return causes.some(({ about }) => about !== 'model') ? [] : [{ isReady: causes.length === 0 && !isResting }];
    });
    if (nodes.length === 0) return 'blocked';
    return nodes.some(({ isReady }) => isReady) ? 'ready' : 'model-fails';
  }
}

function hasWaited({ general, since }: GeneralReview, { events, commit }: HeadReview, now: number): boolean {
  const ends = events.flatMap((event) => event.ends).filter((end) => end.general === general);
  const failingMs = since - Math.min(since, ...ends.map(({ at }) => at));
  const waitMs = Math.min(REPAIR_WAIT_MS.max, Math.max(REPAIR_WAIT_MS.min, failingMs / 2));
  const doubtful = ends.filter(({ eventId, outcome, cause = '', at }) => {
    const requestedAt = commit?.requests[eventId];
    // Neither a retry counts, nor a task that waited for a service until its deadline.
    return (
      requestedAt !== undefined &&
      (outcome === 'dead' ? at - requestedAt < REPAIR_WAIT_MS.max : DOUBTFUL_CAUSES.has(cause))
    );
  });
  return now >= since + waitMs && doubtful.length < MAX_DOUBTFUL_FAILURES;
}
