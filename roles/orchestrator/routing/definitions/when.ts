import type { GeneralDefinition } from '../../../../protocols/definitions/definitions.ts';
import type { MeshEvent, Trust } from '../../../../protocols/events/event.ts';
import { isNewHead } from '../../../policy/forges/forges.ts';
import { buildCronEvent } from '../../schedules/cron-event.ts';
import { type Route, routeEvent } from '../routes.ts';
import { buildRouteTable } from './route-table.ts';

// What the `when` of one file means, before any orchestrator follows it.

/** Whether the general would get the event. `paths` is not checked, because the event does not list its files. */
export function matchesWhen(general: GeneralDefinition, event: MeshEvent, trust: Trust): boolean {
  const standing = { trust, review: isNewHead(event) ? ('changed' as const) : undefined };
  const { demands } = routeEvent(event, listRoutes(general), '', standing);
  return demands.some((demand) => demand.general === general.manifest.name);
}

export function isForPullRequests({ routes }: GeneralDefinition): boolean {
  return routes.some(({ match }) => [match?.kind ?? []].flat().some((kind) => /^(?:pr|review)_/.test(kind)));
}

/** Returns the event that the general's schedule would create at that time; undefined if it has none. */
export function createScheduleEvent(general: GeneralDefinition, org: string, time: number): MeshEvent | undefined {
  const [route] = listRoutes(general);
  return route?.schedule && buildCronEvent({ ...route, schedule: route.schedule }, { org, time, missed: 0 });
}

function listRoutes(general: GeneralDefinition): readonly Route[] {
  return buildRouteTable({ generals: [general], defaults: false }).routes;
}
