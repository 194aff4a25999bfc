import { countMatches } from '#operator/routes/matches.ts';
import { type OwnRoutes, RoutesInForce } from '#operator/routes/routes-in-force.ts';
import { buildRouteViews, type RouteFacts } from '#operator/views/views.ts';
import { asMeshError } from '#protocols/errors.ts';
import { UNROUTED_GENERAL } from '#protocols/generals.ts';
import type { Variant } from '#protocols/records/experiment-records.ts';
import { findNextTime } from '#protocols/settings/cron.ts';
import { listVariants } from '#roles/orchestrator/routing/learning/variants.ts';
import type { Route } from '#roles/orchestrator/routing/routes.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import { digestRoutes } from '../health/settings.ts';
import type { Roles } from '../roles.ts';

/** Must be called before the mesh starts. */
export function composeRoutes(config: Config, core: Core, { orchestrator, routes }: Roles): RoutesInForce {
  const { card, mesh, roster, runtime, store, orgSettings } = core;
  const { defaults, unrouted } = config.routing;
  const own: OwnRoutes | undefined = orchestrator && {
    list: () => {
      const now = runtime.wall();
      const { routing, inherited } = orgSettings.current;
      const from = inherited.find(({ key }) => key === 'routes')?.from;
      const facts = routes.current().routes.map((route) => {
        const isConfigured = route.origin === 'file' && route.file === undefined;
        return { ...toRouteFacts(route, now), ...(isConfigured && from && { inheritedFrom: from }) };
      });
      const views = buildRouteViews(facts, routing.unrouted);
      return countMatches(views, { now, keepMs: config.node.retention }, store.tables);
    },
    describeSet: () => {
      const { applied } = routes.current();
      return applied && { ...applied.stamp, overridden: [...applied.overridden] };
    },
    test: (event) => orchestrator.routeTest(event),
  };
  const isCustomised = config.routes.length > 0 || !defaults || unrouted !== UNROUTED_GENERAL;
  return new RoutesInForce(
    {
      self: card,
      isCustomised,
      get digest() {
        return routes.current().digest ?? '';
      },
      get configured() {
        return digestRoutes({ ...config, ...orgSettings.current });
      },
    },
    { mesh, roster, runtime, own },
  );
}

/** Returns the variants of the routes in force. Without an orchestrator, experiments are known only from their records. */
export async function loadVariants(inForce: RoutesInForce, { orchestrator, routes }: Roles): Promise<Variant[]> {
  if (orchestrator !== undefined) return routes.current().routes.flatMap(listVariants);
  try {
    return (await inForce.list()).routes.flatMap(({ variants = [] }) => variants);
  } catch (error) {
    if (['not-found', 'peer-unreachable'].includes(asMeshError(error).code)) return [];
    throw error;
  }
}

function toRouteFacts({ schedule, ...route }: Route, now: number): RouteFacts {
  const facts = { ...route, match: { ...route.match }, variants: route.variants && listVariants(route) };
  if (schedule === undefined) return facts;
  const { cron, timeZone, ask, clusters } = schedule;
  const time = findNextTime(schedule, now);
  const next = time === undefined ? {} : { next: new Date(time).toISOString() };
  return { ...facts, schedule: { cron, timeZone, ask, ...(clusters && { clusters: [...clusters] }), ...next } };
}
