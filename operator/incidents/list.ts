import { listFiringStarts } from '#agents/investigate/incidents/ends.ts';
import { type IncidentParts, loadIncident } from '#agents/investigate/incidents/incident.ts';
import { findIncidentOfStart, listIncidentIds } from '#agents/investigate/incidents/members.ts';
import { loadNotification, type Notification } from '#agents/investigate/incidents/notifications.ts';
import { sumBy } from '#lib/sum.ts';
import type { IncidentLine, IncidentList, IncidentsQuery } from '#protocols/api/incidents.ts';
import type { EventId } from '#protocols/ids.ts';
import { isQuiet } from '#roles/policy/alerts.ts';
import { eachListed } from '#roles/replica/queries/listed-events.ts';
import { Remembered } from '#roles/replica/queries/remembered.ts';
import { isUnreported } from '#roles/replica/tables/alert-reminders.ts';
import { EVENT_LISTS } from '#roles/replica/tables/event-lists.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { compareUrgency, type LineParts, toIncidentLine } from './line.ts';

type ListParts = IncidentParts & LineParts;

const MAX_REMEMBERED = 5_000;
/** Each open dashboard requests the list after every change, which concerns at most a few incidents. */
const LINES = new Remembered<IncidentLine | undefined, ListParts>(MAX_REMEMBERED);
/** The incidents of a group, or of a notification. */
const IDS = new Remembered<readonly EventId[], ListParts>(MAX_REMEMBERED);

/** Reads only the groups that fire, and as many of the latest notifications as the limit requires. */
export async function listIncidents({ all, limit }: IncidentsQuery, parts: ListParts): Promise<IncidentList> {
  const seen = new Set<EventId>();
  const loadLines = async (ids: readonly EventId[]) => {
    const fresh = new Set(ids).difference(seen);
    for (const id of fresh) seen.add(id);
    const lines = await Array.fromAsync(fresh, async (id) => (await loadLine(id, parts)) ?? []);
    return lines.flat().filter(({ severity }) => !isQuiet(severity));
  };
  const open = (await loadLines(await listOpenIds(parts))).filter(({ state }) => state !== 'resolved');
  const lines: IncidentLine[] = open.toSorted((a, b) => compareUrgency(a, b) || b.startedAt - a.startedAt);
  for await (const { eventId } of all ? eachListed(EVENT_LISTS.notifications, parts.tables) : []) {
    if (lines.length > limit) break;
    const ids = await IDS.get(eventId, parts, (tables) => listIncidentIds(eventId, { ...parts, tables }));
    lines.push(...(await loadLines(ids)));
  }
  const firing = open.filter(({ state }) => state === 'firing');
  return {
    incidents: lines.slice(0, limit),
    firing: firing.length,
    critical: firing.filter(({ severity }) => severity === 'critical').length,
    alerts: sumBy(firing, (each) => each.firing),
    hasMore: lines.length > limit,
  };
}

function loadLine(id: EventId, parts: ListParts): Promise<IncidentLine | undefined> {
  return LINES.get(id, parts, async (tables, observe) => {
    const watched = { ...parts, tables };
    const incident = await loadIncident(id, watched);
    for (const subject of new Set(
      incident.alerts.flatMap(({ end, notification }) => (end ? [] : notification.row.subject)),
    ))
      observe((now) => isUnreported(subject, now.runtime.wall(), now.tables));
    return toIncidentLine(incident, watched);
  });
}

async function listOpenIds(parts: ListParts): Promise<EventId[]> {
  const groups = await parts.tables.range('firing_groups');
  const ids = groups.map(([subject]) =>
    IDS.get(subject, parts, (tables) => listGroupIncidents(subject, { ...parts, tables })),
  );
  return (await Promise.all(ids)).flat();
}

/** Returns the incidents of a group's firing alerts, the latest first, or else those that its last notification has ended. */
export async function listGroupIncidents(subject: string, parts: IncidentParts): Promise<EventId[]> {
  const group = getRow(parts.tables, 'alert_groups', subject);
  const latest = group && (await loadNotification(group.eventId, parts));
  if (latest === undefined) return [];
  const starts = await listFiringStarts(latest, parts);
  const findId = ({ row }: Notification) => findIncidentOfStart(row, parts.tables);
  return starts.length > 0 ? Array.fromAsync(starts, findId) : listIncidentIds(latest.row.eventId, parts);
}
