import { compareText, type EventId } from '#protocols/ids.ts';
import { listFiringIds } from '#roles/policy/alerts.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import { CARRIED_LIMITS } from '#roles/replica/retention/open-subjects.ts';
import { findLastReport } from '#roles/replica/tables/alert-reminders.ts';
import type { OpenSubject } from '#roles/replica/tables/projection.ts';
import { eachRow, getRow, type Row } from '#roles/replica/tables/rows.ts';
import { listHashes } from './keys.ts';

/** Undefined until the event is decided, and for a replay other than the command `investigate`. */
export function getAlertDecision(eventId: EventId, tables: Tables): Row<'alert_decisions'> | undefined {
  return getRow(tables, 'alert_decisions', eventId);
}

/** Returns the decisions about all notifications of an incident, in their order of arrival. */
export async function loadDecisions(incident: EventId, tables: Tables): Promise<Row<'alert_decisions'>[]> {
  const prefix = tableKey(incident, '');
  return (await tables.range('incident_events', { prefix }))
    .flatMap(([key]) => getRow(tables, 'alert_decisions', key.slice(prefix.length)) ?? [])
    .sort((a, b) => a.receivedAt - b.receivedAt || compareText(a.eventId, b.eventId));
}

/** A group that fires needs its notifications and those of its incident, because another group may have the diagnosis. */
export async function* listFiringGroups(tables: Tables, cutoff: number): AsyncGenerator<OpenSubject> {
  let count = 0;
  for await (const [subject, { eventId }] of eachRow(tables, 'alert_groups')) {
    if ((findLastReport(subject, tables) ?? cutoff) <= cutoff) continue;
    if (++count > CARRIED_LIMITS.subjects) return;
    const own = await loadDecidedEventIds(subject, tables, CARRIED_LIMITS.events);
    const [incident] = own.flatMap((id) => getAlertDecision(id, tables)?.incident ?? []);
    // The first notifications of an incident are the ones that were investigated.
    const related =
      incident === undefined ? [] : (await loadDecisions(incident, tables)).slice(0, CARRIED_LIMITS.events);
    yield { subject, eventIds: [eventId, ...own, ...related.map((each) => each.eventId)] };
  }
}

/** Bounds the cost for a group that changes all the time. */
const MAX_SEARCHED_NOTIFICATIONS = 500;

/** Returns the notifications that the hourly limit has left uninvestigated since a time, the most recent first. */
export async function listLimitedAlerts(since: number, tables: Tables): Promise<Row<'alert_decisions'>[]> {
  const limited: Row<'alert_decisions'>[] = [];
  for await (const [subject, { at, alerts }] of eachRow(tables, 'alert_groups')) {
    if (at < since || listFiringIds(alerts)?.length === 0) continue;
    const superseded = new Set<string>();
    // A replay counts for the latest limited notification before it, which is the one that `status` names.
    let replays = 0;
    for (const id of await loadDecidedEventIds(subject, tables, MAX_SEARCHED_NOTIFICATIONS)) {
      if (id.startsWith('replay:')) replays += 1;
      const decision = getAlertDecision(id, tables);
      if (decision === undefined || decision.at < since) continue;
      const started = listHashes(decision, 'alert');
      const isCurrent = started.length === 0 || started.some((hash) => !superseded.has(hash));
      const plan = isCurrent && [decision, ...(decision.generals ?? [])].find(({ reason }) => reason === 'limit');
      if (plan && replays > 0) replays -= 1;
      else if (plan) limited.push({ ...decision, limit: plan.limit });
      for (const hash of [...started, ...listHashes(decision, 'resolved')]) superseded.add(hash);
    }
  }
  return limited.sort((a, b) => b.at - a.at);
}
