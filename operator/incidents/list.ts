import { listFiringStarts } from '#agents/investigate/incidents/ends.ts';
import { type Incident, type IncidentParts, loadIncident } from '#agents/investigate/incidents/incident.ts';
import { findIncidentOfStart, listIncidentIds } from '#agents/investigate/incidents/members.ts';
import {
  compareByArrival,
  type EventRow,
  loadNotification,
  type Notification,
} from '#agents/investigate/incidents/notifications.ts';
import type { IncidentLine, IncidentsQuery } from '#protocols/api/incidents.ts';
import type { Page } from '#protocols/api/page.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import type { EventId } from '#protocols/ids.ts';
import { isQuiet, rankSeverity } from '#roles/policy/alerts.ts';
import { KEY_SEPARATOR, newestFirst, tableKey } from '#roles/ports/store/tables.ts';
import { eachListed } from '#roles/replica/queries/listed-events.ts';
import { Remembered } from '#roles/replica/queries/remembered.ts';
import { isUnreported } from '#roles/replica/tables/alert-reminders.ts';
import { EVENT_LISTS } from '#roles/replica/tables/event-lists.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { type KeyedItem, paginate, sortAfter } from '../paging.ts';
import { type LineParts, STATE_ORDER, toIncidentLine } from './line.ts';

type ListParts = IncidentParts & LineParts;

const ENDED_RANK = String(STATE_ORDER.indexOf('resolved'));
const MAX_REMEMBERED = 5_000;
/** Each open dashboard requests the list after every change, which concerns at most a few incidents. */
const LINES = new Remembered<KeyedItem<IncidentLine> | undefined, ListParts>(MAX_REMEMBERED);
/** The incidents of a group, or of a notification. */
const IDS = new Remembered<readonly EventId[], ListParts>(MAX_REMEMBERED);

/** Reads only the groups that fire, and as many of the latest notifications as the page requires. */
export function listIncidents(query: IncidentsQuery, parts: ListParts): Promise<Page<IncidentLine>> {
  return paginate('incidents', query, async function* (after) {
    const open = await loadLines(await listOpenIds(parts), parts);
    yield* sortAfter(
      open.filter(([, { state }]) => state !== 'resolved'),
      after,
    );
    if (!query.all) return;
    const [rank, time = ''] = after.split(KEY_SEPARATOR);
    // `newestFirst` is its own inverse.
    const start = rank === ENDED_RANK ? { at: Number(newestFirst(Number(time))), eventId: '' } : undefined;
    for await (const row of eachListed(EVENT_LISTS.notifications, parts.tables, start)) {
      const ids = await IDS.get(row.eventId, parts, (tables) => listIncidentIds(row.eventId, { ...parts, tables }));
      yield* sortAfter(
        (await loadLines(ids, parts)).filter(([key]) => key.startsWith(toEndedKey(row, ''))),
        after,
      );
    }
  });
}

async function loadLines(ids: readonly EventId[], parts: ListParts): Promise<KeyedItem<IncidentLine>[]> {
  return (await Array.fromAsync(new Set(ids), (id) => loadLine(id, parts))).filter((each) => each !== undefined);
}

function loadLine(id: EventId, parts: ListParts): Promise<KeyedItem<IncidentLine> | undefined> {
  return LINES.get(id, parts, async (tables, observe) => {
    const watched = { ...parts, tables };
    const incident = await loadIncident(id, watched);
    const firing = incident.alerts.flatMap(({ end, notification }) => (end ? [] : notification.row.subject));
    for (const subject of new Set(firing)) observe((now) => isUnreported(subject, now.runtime.wall(), now.tables));
    const line = toIncidentLine(incident, watched);
    return line === undefined || isQuiet(line.severity) ? undefined : [toKey(line, incident), line];
  });
}

/** An incident that has ended is listed at the notification of its last end. */
function toKey({ id, state, severity, startedAt }: IncidentLine, { alerts }: Incident): string {
  const last = alerts
    .flatMap(({ end }) => end?.row ?? [])
    .sort(compareByArrival)
    .at(-1);
  if (state === 'resolved' && last !== undefined) return toEndedKey(last, id);
  return tableKey(STATE_ORDER.indexOf(state), SEVERITIES.length - rankSeverity(severity), newestFirst(startedAt), id);
}

function toEndedKey({ at, eventId }: EventRow, id: string): string {
  return tableKey(ENDED_RANK, newestFirst(at), eventId, id);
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
