// The owner of the alerts records the incident of each notification. There is no such record with `alerts.incidents: off`,
// for a quiet or unrouted alert, and while no orchestrator runs. The notifications of a group then stand for an incident.

import type { EventId } from '#protocols/ids.ts';
import { FLAP_WINDOW_MS } from '#roles/policy/alerts.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { findAlertOrigin } from '#roles/replica/tables/event-lists.ts';
import { isAlertNotification } from '#roles/replica/tables/events.ts';
import { listEndedStarts, listFiringStarts } from './ends.ts';
import { ALERT_MEMORY_MS } from './incidents.ts';
import { compareByArrival, type EventRow, eachNeighbour, isResolved, loadNotification } from './notifications.ts';
import { getAlertDecision, loadDecisions } from './queries.ts';

/** Returns the incident of any of its events: a notification, a replay, a follow-up or a command. */
export async function findIncidentId(eventId: EventId, parts: EventHistoryParts): Promise<EventId | undefined> {
  if (isAlertNotification(eventId)) return (await listIncidentIds(eventId, parts))[0];
  const { event } = await loadEventHistory(eventId, parts);
  const origin = event && findAlertOrigin(event);
  return origin && findIncidentId(origin, parts);
}

/** Returns the incidents that a notification changes: that of its new alerts first, then those of the ended ones. */
export async function listIncidentIds(eventId: EventId, parts: EventHistoryParts): Promise<EventId[]> {
  const notification = await loadNotification(eventId, parts);
  if (notification === undefined) return [];
  const changed = [
    ...(notification.started.length > 0 ? [notification] : []),
    ...(await listEndedStarts(notification, parts)),
  ];
  const starts = changed.length > 0 ? changed : await listFiringStarts(notification, parts);
  const ids = await Array.fromAsync(starts, ({ row }) => findIncidentOfStart(row, parts.tables));
  if (ids.length > 0) return [...new Set(ids)];
  // The end of an alert may be reported after its group has stopped listing it.
  const incident = getIncident(notification.row, parts.tables);
  return [incident && getEventRow(incident, parts.tables) ? incident : eventId];
}

/** Returns the incident of a notification's new alerts. */
export async function findIncidentOfStart(row: EventRow, tables: Tables): Promise<EventId> {
  const incident = getIncident(row, tables);
  if (incident !== undefined || !isLoud(row)) return incident ?? row.eventId;
  const earlier = await Array.fromAsync(eachInEpisode(row, 'backward', tables));
  const starts = [row, ...earlier.filter(isLoud)];
  return starts.reduceRight((first, each) => (each.at - first.at > ALERT_MEMORY_MS ? each : first)).eventId;
}

/**
 * Returns the notifications of an incident, oldest first.
 * @param includes default: those that were decided into it, or else those of its group that start alerts
 */
export async function listMembers(
  id: EventId,
  tables: Tables,
  includes?: (row: EventRow) => Promise<boolean>,
): Promise<EventRow[]> {
  const rows = (await loadDecisions(id, tables)).flatMap(({ eventId }) => getEventRow(eventId, tables) ?? []);
  const first = rows.length === 0 ? getEventRow(id, tables) : undefined;
  if (first !== undefined) {
    rows.push(first);
    for await (const row of eachInEpisode(first, 'forward', tables)) {
      if (row.at - first.at > ALERT_MEMORY_MS) break;
      if (includes !== undefined || (isLoud(first) && isLoud(row))) rows.push(row);
    }
  }
  const members = await Array.fromAsync(rows, async (row) => ((await includes?.(row)) === false ? [] : [row]));
  return members.flat().sort(compareByArrival);
}

/** Yields the neighbours of a notification until its group has rested, or has joined an incident. */
export async function* eachInEpisode(
  start: EventRow,
  direction: 'backward' | 'forward',
  tables: Tables,
): AsyncGenerator<EventRow> {
  let last = start;
  for await (const row of eachNeighbour(start, direction, tables)) {
    const [before, after] = direction === 'forward' ? [last, row] : [row, last];
    if (getIncident(row, tables) !== undefined || (isResolved(before) && after.at - before.at > FLAP_WINDOW_MS)) return;
    yield row;
    last = row;
  }
}

function getIncident({ eventId }: EventRow, tables: Tables): EventId | undefined {
  return getAlertDecision(eventId, tables)?.incident;
}

/** Whether a notification starts alerts that are not quiet. */
function isLoud({ kind }: EventRow): boolean {
  return kind === 'needs_attention';
}
