import type { GeneralDefinition } from '#protocols/definitions/definitions.ts';
import type { MeshEvent, Trust } from '#protocols/events/event.ts';
import type { RouteMatch } from '#protocols/work/route.ts';
import { type EventStanding, matchesEvent } from '../../../policy/definitions/rule.ts';
import { isNewHead } from '../../../policy/forges/forges.ts';
import { buildCronEvent } from '../../schedules/cron-event.ts';
import { type Route, routeEvent } from '../routes.ts';
import { buildRouteTable } from './route-table.ts';

// What the `when` of one file means, before any orchestrator follows it.

/** Whether the general would get the event. `paths` is not checked, because the event does not list its files. */
export function matchesWhen(general: GeneralDefinition, event: MeshEvent, trust: Trust): boolean {
  const { demands } = routeEvent(event, listRoutes(general), '', toStanding(event, trust));
  return demands.some((demand) => demand.general === general.manifest.name);
}

/** Returns a sentence for each condition that the event fails, in the route that comes closest to matching. */
export function listFailedConditions({ routes }: GeneralDefinition, event: MeshEvent, trust: Trust): string[] {
  const standing = toStanding(event, trust);
  const sentences: Partial<Record<string, string>> = {
    repository: `when.repositories does not match ${event.repository}.`,
    label: 'when.labels matches no label of the event.',
    alertLabels: 'when.labels matches no alert that started with this event.',
    command: 'when.command matches no line of a new comment.',
    branch: 'when.branches matches no branch of the event.',
    trust: `The author has the trust level ${trust}, so this kind of event requires that level in \`trust\`.`,
  };
  const listFailed = (match: RouteMatch = {}) =>
    Object.entries(match)
      .filter(([key, wanted]) => !matchesEvent({ [key]: wanted }, event, standing))
      .map(([key]) => sentences[key] ?? `when.events does not match this ${event.kind} event.`);
  const [closest = []] = routes.map(({ match }) => [...new Set(listFailed(match))]).sort((a, b) => a.length - b.length);
  return closest;
}

function toStanding(event: MeshEvent, trust: Trust): EventStanding {
  return { trust, review: isNewHead(event) ? 'changed' : undefined };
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
