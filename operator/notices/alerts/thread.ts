import { ALERT_MEMORY_MS } from '#agents/investigate/incidents/incidents.ts';
import { getAlertDecision, loadIncident } from '#agents/investigate/incidents/queries.ts';
import type { EventId } from '#protocols/ids.ts';
import { FLAP_WINDOW_MS } from '#roles/policy/alerts.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import type { MessageScope } from '../message.ts';
import type { TrackedAlert } from './ends.ts';
import { trackAlerts } from './ends.ts';
import type { EventRow } from './notifications.ts';
import {
  compareByArrival,
  hasOwnThread,
  isAnnounced,
  isReplay,
  isResolved,
  loadSubjectRows,
  readSummaries,
  splitAround,
} from './notifications.ts';
import type { AlertSummary } from './summaries.ts';

/** A notification with new alerts that the channel shows. */
export interface ThreadMember extends Pick<AlertSummary, 'row' | 'isLegacy' | 'isFiltered'> {
  readonly alerts: readonly TrackedAlert[];
  readonly decision: Row<'alert_decisions'> | undefined;
  /** Of any notification of its group, oldest first. */
  readonly replays: readonly EventRow[];
}

/** Returns the id of the thread for the new alerts of a notification: their incident, or else the thread of their group. */
export function findThreadId(row: EventRow, group: readonly EventRow[], scope: MessageScope): EventId {
  const incident = getIncident(row, scope);
  if (incident !== undefined) return incident;
  let next = row;
  for (const each of [row, ...splitAround(row, group).earlier]) {
    const isOver = row.at - each.at > ALERT_MEMORY_MS || (isResolved(each) && next.at - each.at > FLAP_WINDOW_MS);
    if (isOver || getIncident(each, scope) !== undefined) break;
    if (hasOwnThread(each.eventId, scope)) return each.eventId;
    next = each;
  }
  return row.eventId;
}

function getIncident({ eventId }: EventRow, { tables }: MessageScope): EventId | undefined {
  return getAlertDecision(eventId, tables)?.incident;
}

/** Returns the notifications of a thread, oldest first. */
export async function loadThread(id: EventId, scope: MessageScope): Promise<readonly ThreadMember[]> {
  const { tables } = scope;
  const first = getEventRow(id, tables);
  const decided = await loadIncident(id, tables);
  const groups = await loadSubjectRows(
    [...decided, ...(first ? [first] : [])].map(({ subject }) => subject),
    scope,
  );
  const getGroup = ({ subject }: EventRow) => groups.get(subject) ?? [];
  const candidates =
    decided.length > 0 || first === undefined
      ? decided.flatMap(({ eventId }) => getEventRow(eventId, tables) ?? [])
      : [first, ...splitAround(first, getGroup(first)).later.filter(({ at }) => at - first.at <= ALERT_MEMORY_MS)];
  const rows = candidates.filter((row) => isAnnounced(row, scope) && findThreadId(row, getGroup(row), scope) === id);
  const members: ThreadMember[] = [];
  const known = new Map<string, TrackedAlert>();
  for await (const summary of readSummaries(rows.sort(compareByArrival), scope)) {
    const { row } = summary;
    const tracked = await trackAlerts(summary, getGroup(row), scope);
    const alerts = tracked.filter((alert) => !isCopy(alert, known.get(alert.identity), row));
    for (const alert of alerts) known.set(alert.identity, alert);
    const replays = getGroup(row).filter(({ eventId }) => isReplay(eventId));
    if (alerts.length > 0)
      members.push({ ...summary, alerts, replays, decision: getAlertDecision(row.eventId, tables) });
  }
  return members;
}

/** An alert is reported as new twice if two groups have it, or if two aggregators do not know of each other's events. */
function isCopy({ id }: TrackedAlert, earlier: TrackedAlert | undefined, { at }: EventRow): boolean {
  return id !== undefined && earlier?.id === id && (earlier.end === undefined || earlier.end.row.at > at);
}
