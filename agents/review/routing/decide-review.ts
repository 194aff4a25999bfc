import type { DistributionRecord } from '#protocols/records/record.ts';
import type { Advice, DecisionDraft, Standing } from '#roles/orchestrator/adviser.ts';
import type { Demand } from '#roles/orchestrator/routing/demand.ts';
import type { MeshView } from '#roles/orchestrator/routing/mesh-view.ts';
import type { RoutingResult } from '#roles/orchestrator/routing/routes.ts';
import {
  getHeadToReview,
  hasReviewableChange,
  isResumedReview,
  listNamedSpecialists,
  parseReviewCommand,
  type ReviewedHead,
} from '#roles/policy/review.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { digestLabels } from '../../repository/diff/review-scope.ts';
import { pullCommitKey } from '../tables/pulls.ts';
import { describeDefinedReview } from './defined-review.ts';
import type { ReviewRequest } from './review-once.ts';
import { findCoveringEvent } from './review-once.ts';

/** Skips reviewers that are reviewing the same head for another event, or already have. */
export function decideReview(
  draft: DecisionDraft,
  listRequests: () => readonly ReviewRequest[],
  tables: Tables,
): Advice | undefined {
  const { event, routing, standing, table, isPaused, isReviewer } = draft;
  const wanted = getHeadToReview(event) ?? toReviewedHead(standing.pull);
  if (wanted === undefined) return undefined;
  const asks = listRequests();
  const command = parseReviewCommand(event);
  const isFull = command?.name === 'review' && command.isFull;
  const named = listNamedSpecialists(event);
  const isAgain = (command !== undefined && named.length === 0) || isResumedReview(event);
  const reviewing = routing.demands.filter(
    ({ general, team, besides }) => (team ?? besides) !== undefined || isReviewer(general),
  );
  const covered = reviewing.flatMap(({ general, rule, besides }) => {
    // The other task of a named specialist may skip the change.
    if (isFull || named.includes(besides ?? general)) return [];
    // A partner that was to stand in gets no head that either org has reviewed.
    const eventId =
      findCoveringEvent(general, wanted, asks, { isAgain }) ??
      (besides && findCoveringEvent(besides, wanted, asks, { isAgain }));
    return eventId ? [{ general, rule, eventId }] : [];
  });
  const isCovered = (name: string) => covered.some(({ general }) => general === name);
  const generals = reviewing.map(({ general }) => general).filter((general) => !isCovered(general));
  const isNewChange = event.kind === 'pr_created' || hasReviewableChange(event);
  const isUnrouted = isPaused || (reviewing.length === 0 && isNewChange);
  // A submitted review goes only to some reviewers.
  const choosesReviewers = !isPaused && (isNewChange || command !== undefined);
  const { labels = [] } = event.data.pullRequest ?? {};
  return {
    routing: { ...routing, demands: routing.demands.filter(({ general }) => !isCovered(general)) },
    review: { base: wanted.base, head: wanted.head, generals, ...(isFull && { isFull }) },
    ...(covered.length > 0 && { reviewedFor: covered }),
    ...(isUnrouted && { unrouted: { routes: table.reviewDigest, labels: digestLabels(labels) } }),
    ...(choosesReviewers && describeInfluence(draft, wanted, tables)),
  };
}

/** Routes the event a second time, without the applied set, so that the check can name what the set has changed. */
function describeInfluence(
  { event, routing, table, isReviewer, routeBy }: DecisionDraft,
  head: ReviewedHead,
  tables: Tables,
): Pick<DistributionRecord, 'definedReview'> {
  const { applied } = table;
  const listReviewers = ({ demands }: RoutingResult) => demands.filter(({ general }) => isReviewer(general));
  const local = applied === undefined ? routing : routeBy(applied.localRoutes);
  const definedReview = describeDefinedReview(table, listReviewers(routing), listReviewers(local));
  const isNeeded =
    applied !== undefined ||
    definedReview.reviewers.length > 0 ||
    getRow(tables, 'pull_commits', pullCommitKey(event.subject, head))?.defined !== undefined;
  return isNeeded ? { definedReview } : {};
}

/** A review is retried in its cluster, unless only other clusters can do it (W13). */
export function unpinIfUnfit(demand: Demand, view: MeshView): Demand {
  const fit = view.offerings(demand.general).filter(({ missing }) => missing === undefined);
  const isStuck = fit.length > 0 && !fit.some(({ cluster }) => demand.clusters?.includes(cluster));
  return isStuck ? { ...demand, clusters: undefined } : demand;
}

function toReviewedHead(pull: Standing['pull']): ReviewedHead | undefined {
  return pull && { base: pull.base.ref, head: pull.head.sha };
}
