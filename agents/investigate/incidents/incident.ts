import type { EventId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { isFiringAlert, UNKNOWN_SEVERITY } from '#roles/policy/alerts.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { eachListed } from '#roles/replica/queries/listed-events.ts';
import { EVENT_LISTS } from '#roles/replica/tables/event-lists.ts';
import {
  type CurrentDiagnoses,
  type DiagnosedAlert,
  type DiagnosisParts,
  diagnoseAlerts,
  findCurrent,
  type Investigation,
  listAllDiagnoses,
} from './diagnoses.ts';
import { endAlert, startAlert, type TrackedAlert, trackAlerts } from './ends.ts';
import { listMembers } from './members.ts';
import { compareByArrival, type EventRow, type Notification, readNotifications } from './notifications.ts';
import { getAlertDecision } from './queries.ts';

export interface Incident extends CurrentDiagnoses {
  /** Its first notification. */
  readonly id: EventId;
  /** Each start of its alerts, oldest first. */
  readonly alerts: readonly DiagnosedAlert[];
  /** Those that have reported the starts, oldest first. */
  readonly notifications: readonly Notification[];
  /** The replays, questions and commands that they have led to. */
  readonly sequels: readonly EventRow[];
  /** The notifications that were to be investigated, and the replays. */
  readonly investigations: readonly Investigation[];
}

export interface IncidentParts extends EventHistoryParts {
  readonly clusterLabel?: string;
}

/** The part of an incident that a reader gets. It has only the diagnoses that have examined one of these alerts. */
export interface IncidentFilter extends Pick<DiagnosisParts, 'showsLeads'> {
  includes?(row: EventRow): Promise<boolean>;
  selects?(alert: TrackedAlert): boolean;
}

/** Returns what the records say about an incident now. The chat, the API and the recall only filter and format this. */
export async function loadIncident(id: EventId, parts: IncidentParts, filter: IncidentFilter = {}): Promise<Incident> {
  const { includes, selects = () => true, showsLeads } = filter;
  const rows = await listMembers(id, parts.tables, includes);
  const notifications = await Array.fromAsync(readNotifications(rows, parts));
  const all = await trackAll(notifications, parts);
  const { sequels, investigations } = await loadInvestigations(notifications, parts);
  const diagnoses = listAllDiagnoses(investigations, all, { ...parts, showsLeads }).filter(({ examined }) =>
    examined.some(selects),
  );
  const alerts = diagnoseAlerts(omitCopies(all.filter(selects)), diagnoses);
  return { id, alerts, notifications, sequels, investigations, ...findCurrent(alerts) };
}

/** An alert that flaps is listed once, with its latest start. */
export function listLatest<T extends Pick<TrackedAlert, 'identity'>>(alerts: readonly T[]): T[] {
  return [...new Map(alerts.map((alert) => [alert.identity, alert])).values()];
}

async function trackAll(notifications: readonly Notification[], parts: IncidentParts): Promise<TrackedAlert[]> {
  const starts = notifications.filter(({ started }) => started.length > 0);
  if (starts.length === 0) return notifications.flatMap(listWithoutStart);
  const groups = Map.groupBy(starts, ({ row }) => row.subject).values();
  const alerts = await Promise.all(groups.map((group) => trackAlerts(group, parts)));
  return alerts.flat().sort((a, b) => compareByArrival(a.notification.row, b.notification.row));
}

/** An alert may outlast the record of its start. Its end, or else the latest notification, then stands for it. */
function listWithoutStart(notification: Notification): TrackedAlert[] {
  const { event, resolved } = notification;
  if (!isFiringAlert(event))
    return resolved.map((each) => endAlert(startAlert(each, notification), notification, 'resolved'));
  const { subject: identity, severity = UNKNOWN_SEVERITY, data } = event;
  return [
    startAlert(
      { identity, severity, labels: { alertname: data.alert?.name ?? '', ...data.alert?.labels } },
      notification,
    ),
  ];
}

/** An alert is reported as new twice if two groups have it, or if two aggregators do not know of each other's events. */
function omitCopies(alerts: readonly TrackedAlert[]): TrackedAlert[] {
  const known = new Map<string, TrackedAlert>();
  return alerts.filter((alert) => {
    const { id, end } = known.get(alert.identity) ?? {};
    const isCopy = id !== undefined && id === alert.id && (end === undefined || end.row.at > alert.notification.row.at);
    if (!isCopy) known.set(alert.identity, alert);
    return !isCopy;
  });
}

async function loadInvestigations(notifications: readonly Notification[], parts: IncidentParts) {
  const { tables } = parts;
  const sequels: EventRow[] = [];
  const notificationIds = new Map<EventId, EventId>();
  const lists = await Promise.all(notifications.map(({ row }) => listSequels(row.eventId, tables)));
  for (const [i, { row }] of notifications.entries()) {
    const { eventId } = row;
    const { isInvestigated = true, coveredBy } = getAlertDecision(eventId, tables) ?? {};
    if (isInvestigated) notificationIds.set(eventId, eventId);
    if (coveredBy !== undefined) notificationIds.set(coveredBy, coveredBy);
    for (const sequel of lists[i] ?? []) {
      sequels.push(sequel);
      if (isMonitoringAlert(sequel)) notificationIds.set(sequel.eventId, eventId);
    }
  }
  const investigations = await Array.fromAsync(notificationIds, async ([eventId, notificationId]) => ({
    ...(await loadEventHistory(eventId, parts)),
    notificationId,
  }));
  return { sequels, investigations };
}

/** A command is listed under the event whose diagnosis it acts on, which may be a replay. */
async function listSequels(id: EventId, tables: Tables): Promise<EventRow[]> {
  const rows = await Array.fromAsync(eachListed(EVENT_LISTS.sequels(id), tables));
  const commands = await Array.fromAsync(rows.filter(isMonitoringAlert), ({ eventId }) => listSequels(eventId, tables));
  return [...rows, ...commands.flat()];
}
