import { compareText, type EventId } from '../../../protocols/ids.ts';
import { type Tables, tableKey } from '../../../roles/ports/store/tables.ts';
import { loadDecidedEventIds } from '../../../roles/replica/queries/subject-events.ts';
import { eachRow, getRow, type Row } from '../../../roles/replica/tables/rows.ts';

/** Undefined until the event is decided, and always for a replay or a decision of an older orchestrator. */
export function getAlertDecision(eventId: EventId, tables: Tables): Row<'alert_decisions'> | undefined {
  return getRow(tables, 'alert_decisions', eventId);
}

/** Returns the decisions about all notifications of an incident, in their order of arrival. */
export async function loadIncident(incident: EventId, tables: Tables): Promise<Row<'alert_decisions'>[]> {
  const prefix = tableKey(incident, '');
  return (await tables.range('incident_events', { prefix }))
    .flatMap(([key]) => getRow(tables, 'alert_decisions', key.slice(prefix.length)) ?? [])
    .sort((a, b) => a.receivedAt - b.receivedAt || compareText(a.eventId, b.eventId));
}

/** Enough to look past the partial resolutions of a group. */
const MAX_SEARCHED_NOTIFICATIONS = 20;

/** Returns the firing groups that the hourly limit has left uninvestigated since a time, the most recent first. */
export async function listLimitedAlerts(since: number, tables: Tables): Promise<Row<'alert_decisions'>[]> {
  const limited: Row<'alert_decisions'>[] = [];
  for await (const [subject, { at }] of eachRow(tables, 'alert_groups')) {
    if (at < since) continue;
    const ids = await loadDecidedEventIds(subject, tables, MAX_SEARCHED_NOTIFICATIONS);
    const latest = ids.find((id) => id.startsWith('replay:') || getAlertDecision(id, tables) !== undefined);
    const decision = latest && getAlertDecision(latest, tables);
    if (decision?.reason === 'limit' && decision.at >= since) limited.push(decision);
  }
  return limited.sort((a, b) => b.at - a.at);
}
