import { sumBy } from '#lib/sum.ts';
import type { RouteView } from '../api/operator.ts';
import { formatSetStamp } from '../definitions/set-stamp.ts';
import type { READERS } from '../events/event-constants.ts';
import { findGeneralKind, hasTrait } from '../generals.ts';
import type { DevelopmentStep, ReviewStep } from '../work/dispatch.ts';
import { KIND_NAMES } from './kind-names.ts';
import { formatVariantSetup } from './learning-text.ts';
import { hasTerms, parseSearch } from './search.ts';

/** Shared by the CLI and the dashboard. */

export function groupRoutes(
  routes: readonly RouteView[],
): Partial<Record<RouteView['origin'] | 'applied', RouteView[]>> {
  return Object.groupBy(routes, ({ origin, definitions }) => (definitions ? 'applied' : origin));
}

/** Returns the routes that can send an event to a general. */
export function selectRoutesTo(general: string, routes: readonly RouteView[]): RouteView[] {
  const names = ({ generals, variants = [] }: RouteView) =>
    [generals, ...variants.map((each) => each.generals)].flat().includes(general);
  const mayReview = findGeneralKind(general) === undefined || hasTrait(general, 'reviews-commits');
  const isReviewer =
    mayReview && routes.some((route) => names(route) && [route.match.kind].flat().includes('pr_created'));
  return routes.filter((route) => names(route) || (route.asOpened && isReviewer));
}

/** All routes of a list have the same orchestrators and period. */
export function listIntroduction(
  { orchestrators = [], matchedSince }: Partial<RouteView> | undefined = {},
  counter: string,
): string[] {
  return [
    `Routes of ${formatOwners(orchestrators)}, in the order of evaluation.`,
    'Every matching route applies. If several name a general, the first one counts.',
    ...(matchedSince === undefined ? [] : [`${counter} counts events since ${formatTime(matchedSince, 'UTC')}.`]),
  ];
}

function formatOwners(orchestrators: readonly string[]): string {
  const names = orchestrators.join(', ');
  return orchestrators.length === 1 ? `the orchestrator ${names}` : `${orchestrators.length} orchestrators (${names})`;
}

export type RouteDetail = readonly [label: string, text: string];

export function listDetails(route: RouteView): RouteDetail[] {
  const { except = [], schedule, clusters = schedule?.clusters, file, definitions } = route;
  const meaning = explainConditions(route);
  const next = schedule?.next && formatTime(schedule.next, schedule.timeZone);
  return [
    ['when', formatTrigger(route)],
    ...except.map((match): RouteDetail => ['except', formatMatch(match)]),
    ...(meaning === '' ? [] : [['means', meaning] as const]),
    ...(next ? [['next', next] as const] : []),
    ...listReceivers(route).map((text): RouteDetail => ['to', text]),
    ...(clusters ? [['in', clusters.join(', ')] as const] : []),
    ...(route.incidents === 'on' ? [['limit', 'per incident and per hour'] as const] : []),
    ...(route.inheritedFrom ? [['from', `the configuration of ${route.inheritedFrom}`] as const] : []),
    ...(file
      ? [['from', `${file}, ${definitions ? formatSetStamp(definitions) : 'in node.generalsDir'}`] as const]
      : []),
  ];
}

function formatTrigger({ name, origin, match, schedule, everyHead }: RouteView): string {
  if (schedule !== undefined) return `cron ${schedule.cron}`;
  if (everyHead) return `${formatMatch(match)}, and every new head`;
  return origin === 'default' && name === 'unrouted' ? 'no other route matches' : formatMatch(match);
}

function formatMatch(match: RouteView['match']): string {
  const parts = Object.entries(match).map(([key, value]) =>
    key === 'alertLabels' ? `${key}: ${[value].flat().join(', ')}` : `${key}=${[value].flat().join('|')}`,
  );
  return parts.join(' ') || 'always';
}

/** Explains the conditions whose values are the mesh's own names. */
function explainConditions({ match, except = [], schedule }: RouteView): string {
  if (schedule !== undefined) return '';
  const exceptions = except.map(explainMatch).filter(Boolean);
  return [explainMatch(match), ...exceptions.map((text) => `except: ${text}`)].filter(Boolean).join('; ');
}

function explainMatch(match: RouteView['match']): string {
  const parts = Object.entries(MEANINGS).map(([key, meanings]) =>
    [match[key] ?? []]
      .flat()
      .map((value) => meanings[value] ?? value)
      .join(', or '),
  );
  return parts.filter(Boolean).join(', and ');
}

const MEANINGS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  kind: Object.fromEntries(Object.entries(KIND_NAMES).map(([kind, names]) => [kind, names.join(' ')])),
  review: {
    changed: 'a pull request has something new to review, such as a push',
    asked: 'a person asks for a review of a pull request',
    why: 'a person asks why a pull request has no review',
    over: 'the pull request is already closed or merged',
    reply: 'the review only holds a reply in a thread',
    question: 'a person asks a question on a pull request',
  } satisfies Record<ReviewStep, string>,
  development: {
    begins: 'the issue has both the label and an approval',
    reviewed: "a person comments on the developer's pull request",
    approved: "a person approves the developer's pull request",
    fix: 'a person asks for a fix of a pull request',
    prove: 'proofs of findings are requested',
    repair: "the developer's pull request needs a repair",
  } satisfies Record<DevelopmentStep, string>,
  readers: {
    people: 'people read the replies',
    bot: 'only a bot reads the replies',
    nobody: 'nobody reads the replies, as after a deletion',
  } satisfies Record<(typeof READERS)[number], string>,
  ci: { failed: 'a CI run failed' },
};

/** Returns the routes that have all terms of a search. */
export function searchRoutes(routes: readonly RouteView[], typed?: string): RouteView[] {
  const terms = parseSearch(typed);
  return routes.filter((route) => {
    const texts = [route.name, ...listDetails(route).map(([, text]) => text)];
    return hasTerms(terms, texts.join('\n'), [route.match.kind ?? []].flat());
  });
}

/** Returns the lines that name the generals of a route: one for each variant. */
export function listReceivers({
  variants,
  generals,
  orgs,
  alsoAsk,
  asOpened,
  oneReviewer,
  oneOf,
}: RouteView): string[] {
  const orgNote = orgs === undefined ? '' : ` (at ${orgs.join(', ')})`;
  const notes = `${orgNote}${alsoAsk === undefined ? '' : ` (also at ${alsoAsk.join(', ')})`}`;
  if (variants !== undefined) {
    const total = sumBy(variants, ({ weight }) => weight);
    const share = (weight: number) => `${Math.round((100 * weight) / total)}%`;
    return variants.map((each) => `${share(each.weight)} ${each.name}: ${formatVariantSetup(each)}${notes}`);
  }
  if (asOpened) return ['reviewers, as for pr_created'];
  if (oneReviewer) {
    const specialists = generals.filter((name) => hasTrait(name, 'specialist'));
    const always = generals.filter((name) => !specialists.includes(name));
    return [...always, `on a signal or request: ${specialists.join(', ')}`];
  }
  return [`${oneOf ? 'one of ' : ''}${generals.join(', ') || 'no general'}${notes}`];
}

function formatTime(time: string, timeZone: string): string {
  // The Swedish locale formats times like ISO 8601.
  return `${new Date(time).toLocaleString('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'short' })} ${timeZone}`;
}
