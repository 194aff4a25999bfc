import type { MeshEvent } from '#protocols/events/event.ts';
import { createRootEvent } from '#protocols/events/root-event.ts';
import { SCHEDULE_TYPE } from '#protocols/node-tools.ts';
import { buildCronEventId, buildCronSubject, type RouteSchedule } from '#protocols/work/cron.ts';
import type { RouteRule } from '#protocols/work/route.ts';

export type ScheduledRoute = RouteRule & { readonly schedule: RouteSchedule };

export interface Firing {
  readonly org: string;
  /** The scheduled wall-clock time, which may be in the past. */
  readonly time: number;
  /** Number of earlier scheduled times that were missed. */
  readonly missed: number;
}

/** The event names its generals itself, so that an owner with other routes decides the same. */
export function buildCronEvent(route: ScheduledRoute, { org, time, missed }: Firing): MeshEvent {
  const { name, generals, strategy, priority, schedule } = route;
  const { cron, timeZone, ask, clusters } = schedule;
  return createRootEvent({
    id: buildCronEventId(name, time),
    source: `urn:mindmesh:route:${name}`,
    type: SCHEDULE_TYPE,
    subject: buildCronSubject(name),
    time: new Date(time).toISOString(),
    kind: 'question',
    org,
    repository: '',
    actor: 'mindmesh',
    actortype: 'unknown',
    // The question is part of the org's own configuration.
    authorassociation: 'OWNER',
    data: {
      question: { text: ask },
      asked: { generals: [...generals], strategy, priority, ...(clusters && { clusters: [...clusters] }) },
      facts: { title: `schedule ${name}`, cron, timeZone, ...(missed > 0 && { missed }) },
    },
  });
}
