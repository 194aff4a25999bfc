import { compareText, type EventId } from '../../../protocols/ids.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { getRow, type Row } from '../tables/rows.ts';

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
