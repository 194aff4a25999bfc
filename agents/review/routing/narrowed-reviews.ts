import type { Definitions } from '#protocols/definitions/definitions.ts';
import { formatPause } from '#protocols/display/pause.ts';
import { findGeneralKind, hasTrait } from '#protocols/generals.ts';
import type { Manifest } from '#protocols/manifest.ts';
import type { Patterns, RouteMatch } from '#protocols/work/route.ts';
import { mayMatchReview } from '#roles/orchestrator/routing/definitions/review-routes.ts';
import { buildRouteTable, isReviewing, type RouteTable } from '#roles/orchestrator/routing/definitions/route-table.ts';
import { listVariants } from '#roles/orchestrator/routing/learning/variants.ts';
import type { Route } from '#roles/orchestrator/routing/routes.ts';

const NO_STAMP = { id: '', version: 1, by: '', at: 0 };

/**
 * Returns a sentence for each review or investigation of alerts that a set removes or narrows, compared with the set before it. When in doubt, it
 * reports: patterns are compared as text, and an unknown general counts as a reviewer. A set cannot change local routes,
 * so the result holds for every configuration.
 */
export function listNarrowedReviews(
  before: Definitions | undefined,
  after: Definitions,
  unmatchedPauses: readonly string[] = [],
): string[] {
  const build = (definitions?: Definitions) => buildRouteTable({}, definitions && { stamp: NO_STAMP, definitions });
  const [old, next] = [build(before), build(after)];
  const reviewers = [...old.generals].filter(([, general]) => isReviewing(general));
  const lost = reviewers.filter(([name]) => !isReviewing(next.generals.get(name))).map(([name]) => name);
  const isReviewer = (name: string) => !lost.includes(name) && mayReview(name, old);
  const paused = (after.paused ?? []).filter((pattern) => !before?.paused?.includes(pattern));
  const sentences = [
    ...paused.map(
      (each) => `reviews are paused for ${each === '**' ? 'all repositories' : formatPause(each, unmatchedPauses)}`,
    ),
    ...(after.reviews?.enabled === false && before?.reviews?.enabled !== false ? ['reviews are off by default'] : []),
    ...reviewers.flatMap(([name, { manifest }]) => compareReviewer(manifest, next.generals.get(name)?.manifest) ?? []),
    ...old.routes.filter(mayMatchReview).flatMap((route) => compareRoute(route, isReviewer, { old, next })),
    ...old.routes.flatMap((route) => compareAlertRoute(route, next) ?? []),
  ];
  return [...new Set(sentences)];
}

/** Returns a phrase for each built-in route that the set replaces or disables, with the generals that lose its events. */
export function listReplacedRoutes(definitions: Definitions): string[] {
  const { routes } = buildRouteTable({}, { stamp: NO_STAMP, definitions });
  return buildRouteTable({}).routes.flatMap((route) => {
    const successor = routes.find(({ name }) => name === route.name);
    if (successor?.origin === 'default') return [];
    const lost = route.generals.filter(
      (name) => !routes.some((each) => listPossibleGenerals(each).includes(name) && coversEvents(each, route)),
    );
    const isNarrowed = successor !== undefined && lost.some((name) => listPossibleGenerals(successor).includes(name));
    const loss =
      lost.length === 0 ? '' : ` (${isNarrowed ? 'some of ' : ''}its events no longer go to ${lost.join(', ')})`;
    return `${successor === undefined ? 'disables' : 'replaces'} the built-in route ${route.name}${loss}`;
  });
}

function mayReview(name: string, { generals }: RouteTable): boolean {
  if (findGeneralKind(name) !== undefined) return hasTrait(name, 'reviews-commits');
  return !generals.has(name) || isReviewing(generals.get(name));
}

function compareReviewer(old: Manifest, manifest: Manifest | undefined): string | undefined {
  const { name } = old;
  if (manifest === undefined) return `the reviewer ${name} is removed`;
  if (!isReviewing({ manifest })) return `${name} is no longer a reviewer: its output is ${manifest.output}`;
  if (!keepsPaths(old.appliesTo, manifest.appliesTo)) return `the reviewer ${name} may apply to fewer paths`;
  return includesAll(manifest.trust, old.trust) ? undefined : `the reviewer ${name} skips more authors`;
}

function keepsPaths(old: Manifest['appliesTo'], next: Manifest['appliesTo']): boolean {
  if (old === undefined || next === undefined) return next === undefined;
  // With exclusions, another pattern or another order may match fewer files.
  const hasExclusions = [...old.paths, ...next.paths].some((path) => path.startsWith('!'));
  const isWider = hasExclusions ? isEqual(old.paths, next.paths) : includesAll(next.paths, old.paths);
  return isWider && (next.minFiles ?? Number.POSITIVE_INFINITY) <= (old.minFiles ?? Number.POSITIVE_INFINITY);
}

function compareRoute(
  route: Route,
  isReviewer: (name: string) => boolean,
  { old, next }: { readonly old: RouteTable; readonly next: RouteTable },
): string[] {
  const successor = next.routes.find(({ name }) => name === route.name);
  const verb = successor === undefined ? 'is removed' : 'is changed';
  if (route.asOpened || (route.origin === 'default' && route.match.review === 'why'))
    return isSameRoute(route, successor) ? [] : [`the route ${route.name} ${verb}, so ${describeLoss(route)}`];
  // Answers to questions are no reviews.
  if (route.oneOf) return [];
  const reviewers = listPossibleGenerals(route).filter(isReviewer);
  const findKeeper = (general: string) =>
    next.routes.findIndex((each) => isSameRoute(route, each) || keepsReview(route, each, general));
  const dropped = reviewers.filter((general) => findKeeper(general) < 0);
  const earlier = reviewers.flatMap((general) =>
    next.routes
      .slice(0, Math.max(0, findKeeper(general)))
      .filter((each) => mayMatchReview(each) && listPossibleGenerals(each).includes(general))
      .filter((each) => !keepsPlacement(route, each) && !old.routes.some((known) => isSameRoute(known, each)))
      .map(({ name }) => `the route ${name} changes the strategy, clusters or model of the reviewer ${general}`),
  );
  const loss = `the route ${route.name} ${verb}, which removes or narrows the review by ${dropped.join(', ')}`;
  return [...(dropped.length > 0 ? [loss] : []), ...earlier];
}

function compareAlertRoute(route: Route, next: RouteTable): string | undefined {
  const investigates = (each: Route) =>
    each.schedule === undefined &&
    listPossibleGenerals(each).some(
      (name) => findGeneralKind(name) === undefined || hasTrait(name, 'investigates-alerts'),
    );
  if (![route.match.kind].flat().includes('needs_attention') || !investigates(route)) return undefined;
  const isKept = next.routes.some(
    (each) => investigates(each) && coversEvents(each, route) && isWider(each.clusters, route.clusters),
  );
  const verb = next.routes.some(({ name }) => name === route.name) ? 'changed' : 'removed';
  return isKept ? undefined : `the route ${route.name} is ${verb}, so alerts may no longer be investigated`;
}

function coversEvents(wide: Route, narrow: Route): boolean {
  return (
    isWiderMatch(wide.match, narrow.match) &&
    (wide.except ?? []).every((match) => narrow.except?.some((each) => isWiderMatch(each, match)))
  );
}

function describeLoss({ match: { review } }: Route): string {
  return review === 'changed'
    ? 'new commits may not be reviewed'
    : `\`/mindmesh ${review === 'why' ? 'why' : 'review'}\` may have no effect`;
}

function listPossibleGenerals(route: Route): string[] {
  return [...new Set([route, ...listVariants(route)].flatMap(({ generals }) => generals))];
}

/** Whether `next` sends every event of `old` to the general, in the same way. */
function keepsReview(old: Route, next: Route, general: string): boolean {
  const choices = next.variants === undefined ? [next] : listVariants(next);
  return (
    next.schedule === undefined &&
    !next.oneOf &&
    choices.every(({ generals, strategy }) => generals.includes(general) && strategy !== 'learned') &&
    coversEvents(next, old) &&
    (next.everyHead === true || old.everyHead === undefined) &&
    keepsPlacement(old, next)
  );
}

function keepsPlacement(old: Route, next: Route): boolean {
  const variants = listVariants(next);
  return (
    (variants.length > 0 ? variants : [next]).every(
      ({ strategy, model }) => model === undefined && (strategy === 'broadcast' || old.strategy !== 'broadcast'),
    ) && isWider(next.clusters, old.clusters)
  );
}

function isWiderMatch({ alertLabels = [], ...wide }: RouteMatch, narrow: RouteMatch): boolean {
  // Each further matcher narrows a route, whereas each further pattern widens it.
  if (!includesAll(narrow.alertLabels ?? [], alertLabels)) return false;
  return (Object.keys(wide) as (keyof typeof wide)[]).every((key) => isWider(wide[key], narrow[key]));
}

/** An absent condition matches everything. */
function isWider(wide: Patterns | undefined, narrow: Patterns | undefined): boolean {
  return wide === undefined || (narrow !== undefined && includesAll([wide].flat(), [narrow].flat()));
}

function includesAll(all: readonly string[], some: readonly string[]): boolean {
  return some.every((each) => all.includes(each));
}

/** Unnamed routes are numbered, so moving one changes its name. */
function isSameRoute(a: Route, b: Route | undefined): boolean {
  return b !== undefined && isEqual({ ...a, name: '', priority: '' }, { ...b, name: '', priority: '' });
}

function isEqual(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
