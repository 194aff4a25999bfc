import { sumBy } from '../../../../lib/sum.ts';
import type { RouteView } from '../../../../protocols/api/operator.ts';
import { formatVariantSetup } from '../../../../protocols/display/learning-text.ts';
import type { Rendering } from '../../output/rendering.ts';
import { type Column, renderTable } from '../../output/table.ts';

const COLUMNS: readonly Column<RouteView>[] = [
  { head: 'ROUTE', cell: ({ name }) => name },
  {
    head: 'WHEN',
    flexible: true,
    cell: ({ match, schedule }) => (schedule ? `cron ${schedule.cron}` : formatMatch(match)),
  },
  { head: 'GENERALS', flexible: true, cell: (route) => formatVariants(route) ?? formatGenerals(route) },
  { head: 'STRATEGY', cell: ({ strategy }) => strategy },
  { head: 'PRIORITY', cell: ({ priority }) => priority },
  { head: 'FROM', wide: true, cell: ({ origin }) => origin },
  { head: 'EXCEPT', flexible: true, wide: true, cell: ({ except = [] }) => except.map(formatMatch).join(', or ') },
];

const NEXT: Column<RouteView> = { head: 'NEXT', cell: formatNextTime };

export const routesRendering: Rendering<readonly RouteView[]> = {
  names: (routes) => routes.map(({ name }) => name),
  table: (routes, display) =>
    renderTable(routes, routes.some(({ schedule }) => schedule) ? [...COLUMNS, NEXT] : COLUMNS, display),
};

function formatVariants({ variants }: RouteView): string | undefined {
  const total = sumBy(variants ?? [], ({ weight }) => weight);
  return variants
    ?.map((each) => `${Math.round((100 * each.weight) / total)}% ${each.name}: ${formatVariantSetup(each)}`)
    .join('; ');
}

function formatGenerals({ generals, orgs, alsoAsk, asOpened, oneOf }: RouteView): string {
  if (asOpened) return 'reviewers, as for pr_created';
  const orgNote = orgs === undefined ? '' : ` (at ${orgs.join(', ')})`;
  const opinionNote = alsoAsk === undefined ? '' : ` (also at ${alsoAsk.join(', ')})`;
  return oneOf ? 'any available general' : `${generals.join(', ') || 'none'}${orgNote}${opinionNote}`;
}

/** In the schedule's own time zone, as its expression is written. */
function formatNextTime({ schedule }: RouteView): string {
  if (schedule?.next === undefined) return '';
  const { next, timeZone } = schedule;
  // The Swedish locale formats times like ISO 8601.
  return `${new Date(next).toLocaleString('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'short' })} ${timeZone}`;
}

function formatMatch(match: RouteView['match']): string {
  const parts = Object.entries(match).map(([key, value]) => `${key}=${Array.isArray(value) ? value.join('|') : value}`);
  return parts.join(' ') || 'always';
}
