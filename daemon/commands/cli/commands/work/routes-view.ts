import { plural } from '#lib/plural.ts';
import type { Concern, RouteView } from '#protocols/api/operator.ts';
import {
  groupRoutes,
  listDetails,
  listIntroduction,
  listReceivers,
  type RouteDetail,
} from '#protocols/display/route-text.ts';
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
    const { file = [], applied = [], default: builtIn = [] } = groupRoutes(routes);
    const parts = [
      listIntroduction(routes[0], MATCHED.head).flatMap((text) => wrap(sanitize(text), display.width ?? PIPE_WIDTH)),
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

function renderDetail([label, text]: RouteDetail, { paint, width = PIPE_WIDTH }: Display): string[] {
  const mark = `  ${paint.dim(label)}${' '.repeat(LABEL_WIDTH - 2 - label.length)}`;
  const lines = wrapValue(sanitize(text), width - LABEL_WIDTH);
  return lines.map((line, i) => `${i === 0 ? mark : ' '.repeat(LABEL_WIDTH)}${line}`);
}
