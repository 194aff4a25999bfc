import { buildRouteViews, type RouteFacts } from '../../operator/views/views.ts';
import type { RouteView } from '../../protocols/api/operator.ts';

/** Returns the routes as an orchestrator lists them before its first event. */
export function buildUnmatchedRoutes(routes: readonly RouteFacts[], unrouted: string): RouteView[] {
  const matchedSince = '2026-11-14T12:00:00.000Z';
  return buildRouteViews(routes, unrouted).map((route) => ({ ...route, matched: 0, matchedSince }));
}
