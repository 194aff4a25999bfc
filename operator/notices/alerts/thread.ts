import type { DiagnosedAlert } from '#agents/investigate/incidents/diagnoses.ts';
import { type Incident, loadIncident } from '#agents/investigate/incidents/incident.ts';
import { ALERT_MEMORY_MS } from '#agents/investigate/incidents/incidents.ts';
import { eachInEpisode } from '#agents/investigate/incidents/members.ts';
import type { EventRow, Notification } from '#agents/investigate/incidents/notifications.ts';
import { getAlertDecision } from '#agents/investigate/incidents/queries.ts';
import type { EventId } from '#protocols/ids.ts';
import { selectsAlert } from '#roles/policy/alert-selection.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import type { MessageScope } from '../message.ts';
import { findInterim } from './investigations.ts';
import { hasOwnThread, isAnnounced } from './notifications.ts';
import { type ShownAlert, toShownAlert } from './shown-alerts.ts';

export type ThreadAlert = DiagnosedAlert & ShownAlert;

/** A notification with new alerts that the channel shows. */
export interface ThreadMember extends Notification {
  readonly alerts: readonly ThreadAlert[];
  readonly decision: Row<'alert_decisions'> | undefined;
}

/** Returns the id of the thread for the new alerts of a notification: their incident, or else the thread of their group. */
export async function findThreadId(row: EventRow, scope: MessageScope): Promise<EventId> {
  const incident = getAlertDecision(row.eventId, scope.tables)?.incident;
  if (incident !== undefined || hasOwnThread(row.eventId, scope)) return incident ?? row.eventId;
  for await (const each of eachInEpisode(row, 'backward', scope.tables)) {
    if (row.at - each.at > ALERT_MEMORY_MS) break;
    if (hasOwnThread(each.eventId, scope)) return each.eventId;
  }
  return row.eventId;
}

/** Returns the part of an incident that a channel shows in one thread, and its notifications, oldest first. */
export async function loadThread(
  id: EventId,
  scope: MessageScope,
): Promise<{ readonly incident: Incident; readonly members: readonly ThreadMember[] }> {
  const incident = await loadIncident(id, scope, {
    includes: async (row) => isAnnounced(row, scope) && (await findThreadId(row, scope)) === id,
    selects: (alert) => selectsAlert(scope.channel.labels, alert),
    showsLeads: (eventId, task) => (findInterim(eventId, task, scope)?.dueAt ?? 0) <= scope.now,
  });
  const members = [...Map.groupBy(incident.alerts, ({ notification }) => notification)]
    .filter(([{ started }]) => started.length > 0)
    .map(([notification, alerts]) => ({
      ...notification,
      alerts: alerts.map(toShownAlert),
      decision: getAlertDecision(notification.row.eventId, scope.tables),
    }));
  return { incident, members };
}
