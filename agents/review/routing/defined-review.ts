import type { DefinedReview } from '#protocols/definitions/defined-review.ts';
import type { RouteTable } from '#roles/orchestrator/routing/definitions/route-table.ts';
import type { Demand } from '#roles/orchestrator/routing/demand.ts';

/**
 * Describes what definitions did to a review, for the check.
 * @param reviewers those that the routes in force choose
 * @param local those that the routes would choose without the applied set
 */
export function describeDefinedReview(
  { generals, routes, reviewDigest }: RouteTable,
  reviewers: readonly Demand[],
  local: readonly Demand[],
): DefinedReview {
  const isRestricted = ({ rule, model, clusters }: Demand) =>
    (model ?? clusters) !== undefined &&
    routes.some(({ name, definitions, isAdditional }) => name === rule && definitions !== undefined && !isAdditional);
  return {
    routes: reviewDigest,
    reviewers: reviewers.flatMap(({ general }) => {
      const { manifest, isApplied } = generals.get(general) ?? {};
      if (manifest === undefined) return [];
      const hasService = manifest.endpoint !== undefined && { hasService: true as const };
      return [
        {
          general,
          ...(isApplied && { isApplied }),
          ...(manifest.appliesTo && { hasPaths: true as const }),
          ...hasService,
        },
      ];
    }),
    omitted: local.map(({ general }) => general).filter((name) => !reviewers.some(({ general }) => general === name)),
    restricted: reviewers.filter(isRestricted).map(({ general }) => general),
  };
}
