import type { RouteView, UncountedRoute } from '#protocols/api/operator.ts';
import { DAY_MS, HOUR_MS } from '#protocols/time.ts';
import { buildCronSubject } from '#protocols/work/cron.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { eachRow } from '#roles/replica/tables/rows.ts';

const MATCH_PERIOD_MS = 7 * DAY_MS;
/** Bounds the cost of a request. On a busier mesh, the period is shorter. */
export const MAX_COUNTED_DISTRIBUTIONS = 10_000;

export interface MatchPeriod {
  readonly now: number;
  /** How long this node keeps events. */
  readonly keepMs: number;
}

/** Adds to each route how many events it matched recently, according to the stored distributions. */
export async function countMatches(
  routes: readonly UncountedRoute[],
  period: MatchPeriod,
  tables: Tables,
): Promise<RouteView[]> {
  const scheduled = new Map(routes.flatMap(({ name, schedule }) => (schedule ? [[buildCronSubject(name), name]] : [])));
  const counts = new Map<string, number>();
  const counted = new Set<string>();
  let since = findPeriodStart(period);
  let read = 0;
  for await (const [, { eventId, at, subject, revision, rule }] of eachRow(tables, 'distributions')) {
    if (at < since) break;
    if (++read > MAX_COUNTED_DISTRIBUTIONS) {
      since = at + 1;
      break;
    }
    // Later revisions only change the nodes. After a partition, two owners may each have written the first.
    if (revision > 0 || counted.has(eventId)) continue;
    counted.add(eventId);
    // The event of a schedule names its generals itself, so its distribution does not name the route.
    for (const name of new Set((scheduled.get(subject) ?? rule).split(', ')))
      counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const matchedSince = new Date(since).toISOString();
  return routes.map((route) => ({ ...route, matched: counts.get(route.name) ?? 0, matchedSince }));
}

/** A long period starts at a full hour, so that repeated requests count the same events. */
function findPeriodStart({ now, keepMs }: MatchPeriod): number {
  const start = Math.max(0, now - Math.min(keepMs, MATCH_PERIOD_MS));
  return keepMs < DAY_MS ? start : Math.ceil(start / HOUR_MS) * HOUR_MS;
}
