import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import type { Concern, RouteView } from '#protocols/api/operator.ts';
import { formatSetStamp } from '#protocols/definitions/set-stamp.ts';
import { formatVariantSetup } from '#protocols/display/learning-text.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';
import { wrap, wrapHanging, wrapValue } from '../../output/wrap.ts';

/** Used if the output is not a terminal. */
const PIPE_WIDTH = 80;
/** Of the longest label, `except`, with the spaces around it. */
const LABEL_WIDTH = 10;

const MATCHED: Column<RouteView> = { head: 'MATCHED', right: true, cell: ({ matched }) => String(matched) };

const COLUMNS: readonly Column<RouteView>[] = [
  MATCHED,
  { head: 'STRATEGY', cell: ({ strategy }) => strategy },
  { head: 'PRIORITY', cell: ({ priority }) => priority },
];

const BRIEF_COLUMNS: readonly Column<RouteView>[] = [
  { head: 'BUILT-IN ROUTES', cell: ({ name }) => name, paint: (_route, paint) => paint.bold },
  MATCHED,
  {
    head: 'TO',
    flexible: true,
    cell: (route) =>
      listReceivers(route)
        .join('; ')
        .replaceAll(/-general\b/g, ''),
  },
];

/** Conditions are too long for a column, so each route has a row, and its conditions and generals below it. */
export const routesRendering: Rendering<readonly RouteView[]> = {
  names: (routes) => routes.map(({ name }) => name),
  table: (routes, display) => {
    const groups = Object.groupBy(routes, ({ origin, definitions }) => (definitions ? 'applied' : origin));
    const { file = [], applied = [], default: builtIn = [] } = groups;
    const parts = [
      listIntroduction(routes[0]).flatMap((text) => wrap(sanitize(text), display.width ?? PIPE_WIDTH)),
      file.length + applied.length === 0 ? ['You have no routes of your own.'] : [],
      renderSection('YOUR ROUTES', file, display),
      renderSection('APPLIED ROUTES', applied, display),
      ...(display.wide ? [renderSection('BUILT-IN ROUTES', builtIn, display)] : summarizeBuiltIn(builtIn, display)),
    ];
    return parts.flatMap((lines) => (lines.length === 0 ? [] : `${lines.join('\n')}\n`)).join('\n');
  },
};

/** Renders why the routes that are shown may not be the ones that an event follows. */
export function renderRouteWarnings(
  concerns: readonly Concern[],
  { paint, width = PIPE_WIDTH }: Pick<Display, 'paint' | 'width'>,
): string {
  const lines = concerns.flatMap(({ problem, fix }) => [
    ...wrapHanging(`${paint.yellow('warning')}: `, sanitize(problem), width),
    ...wrapHanging('    fix: ', sanitize(fix), width),
  ]);
  return lines.map((line) => `${line}\n`).join('');
}

/** All routes of a list have the same orchestrators and period. */
function listIntroduction({ orchestrators = [], matchedSince }: Partial<RouteView> = {}): string[] {
  return [
    `Routes of ${formatOwners(orchestrators)}, in the order of evaluation.`,
    'Every matching route applies. If several name a general, the first one counts.',
    ...(matchedSince === undefined ? [] : [`MATCHED counts events since ${formatTime(matchedSince, 'UTC')}.`]),
  ];
}

function formatOwners(orchestrators: readonly string[]): string {
  const names = orchestrators.join(', ');
  return orchestrators.length === 1 ? `the orchestrator ${names}` : `${orchestrators.length} orchestrators (${names})`;
}

function renderSection(head: string, routes: readonly RouteView[], display: Display): string[] {
  if (routes.length === 0) return [];
  const name: Column<RouteView> = { head, cell: (route) => route.name, paint: (_route, paint) => paint.bold };
  const [header = '', ...rows] = renderTable(routes, [name, ...COLUMNS], display).split('\n');
  const renderDetails = (route: RouteView) => listDetails(route).flatMap((each) => renderDetail(each, display));
  return [header, ...routes.flatMap((route, i) => [rows[i] ?? '', ...renderDetails(route)])];
}

/** In full, the built-in routes fill several screens. */
function summarizeBuiltIn(routes: readonly RouteView[], display: Display): string[][] {
  if (routes.length === 0) return [];
  const { width = PIPE_WIDTH } = display;
  const used = routes.filter(({ matched }) => matched !== 0);
  const unused =
    used.length < routes.length ? `${plural(routes.length - used.length, 'built-in route')} matched no event. ` : '';
  return [
    used.length === 0 ? [] : [renderTable(used, BRIEF_COLUMNS, { ...display, width }).trimEnd()],
    wrap(`${unused}Add -o wide to see every route in full.`, width),
  ];
}

type Detail = readonly [label: string, text: string];

function listDetails(route: RouteView): Detail[] {
  const { except = [], schedule, clusters = schedule?.clusters, file, definitions } = route;
  const next = schedule?.next && formatTime(schedule.next, schedule.timeZone);
  return [
    ['when', formatTrigger(route)],
    ...except.map((match): Detail => ['except', formatMatch(match)]),
    ...(next ? [['next', next] as const] : []),
    ...listReceivers(route).map((text): Detail => ['to', text]),
    ...(clusters ? [['in', clusters.join(', ')] as const] : []),
    ...(route.incidents === 'on' ? [['limit', 'per incident and per hour'] as const] : []),
    ...(route.inheritedFrom ? [['from', `the configuration of ${route.inheritedFrom}`] as const] : []),
    ...(file
      ? [['from', `${file}, ${definitions ? formatSetStamp(definitions) : 'in node.generalsDir'}`] as const]
      : []),
  ];
}

function renderDetail([label, text]: Detail, { paint, width = PIPE_WIDTH }: Display): string[] {
  const mark = `  ${paint.dim(label)}${' '.repeat(LABEL_WIDTH - 2 - label.length)}`;
  const lines = wrapValue(sanitize(text), width - LABEL_WIDTH);
  return lines.map((line, i) => `${i === 0 ? mark : ' '.repeat(LABEL_WIDTH)}${line}`);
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

/** Returns the lines that name the generals of a route: one for each variant. */
function listReceivers({ variants, generals, orgs, alsoAsk, asOpened, oneReviewer, oneOf }: RouteView): string[] {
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
