import type { MeshEvent } from '#protocols/events/event.ts';
import { DEFAULT_CLUSTER_LABEL } from '#protocols/events/event-constants.ts';
import { compareText, type EventId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import type { AlertEnding } from '#protocols/records/alert-ending.ts';
import type { Alert } from '#roles/policy/alerts.ts';
import { isFiringAlert, isQuiet, listFiringIds, listResolvedAlerts, listStartedAlerts } from '#roles/policy/alerts.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import { type EventHistoryParts, loadEventHistory, loadFacts } from '#roles/replica/queries/event-histories.ts';
import { getEventRow, loadSubjectEventIds } from '#roles/replica/queries/subject-events.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import { listRecentChanges } from '../../repository/recent-changes.ts';
import { servesRepository } from '../code/listed.ts';
import { hasOpenInvestigation, pickDiagnosis } from '../diagnosis.ts';
import { getAlertDecision, loadIncident } from '../incidents/queries.ts';
import { buildEnding, type ChangeEvent, type EndedAlert } from './ending.ts';

export interface EndingParts extends EventHistoryParts {
  readonly roster: Pick<Roster, 'members'>;
  readonly clusterLabel?: string;
}

/** An alert of a group, whatever a channel shows of it. `endedAt` is infinite while it fires. */
export interface Firing extends EndedAlert, Alert {
  readonly labels: Alert['labels'];
  /** The notification that reported its start, or else its end. */
  readonly event: MeshEvent;
  readonly endId?: EventId;
  /** The events whose investigations may have seen it. */
  readonly investigations: readonly EventId[];
}

/** Bounds the cost for a group that changes all the time. */
export const MAX_READ_NOTIFICATIONS = 200;

/** Prefers the sender's time, because a notification may wait for minutes. */
export function readSenderTime(text: string | undefined, { at }: Row<'events'>, earliest = 1): number {
  const time = Date.parse(text ?? '');
  return time >= earliest && time <= at ? time : Math.max(at, earliest);
}

/** Only a notification that resolves its whole group has the time of that end. */
export function readEndTime(event: MeshEvent | undefined, row: Row<'events'>, startedAt: number): number {
  return readSenderTime(event && !isFiringAlert(event) ? event.time : undefined, row, startedAt);
}

/** Omits the alerts that are recorded without alerting anyone. */
export async function loadFirings(subject: string, parts: EventHistoryParts): Promise<Firing[]> {
  return (await loadAllFirings(subject, parts)).filter(({ severity }) => !isQuiet(severity));
}

/** Follows each alert of a group through the stored notifications. */
export async function loadAllFirings(subject: string, parts: EventHistoryParts): Promise<Firing[]> {
  const rows = (await loadSubjectEventIds(subject, parts.tables))
    .flatMap((id) => getEventRow(id, parts.tables) ?? [])
    .filter(isMonitoringAlert)
    .sort((a, b) => a.at - b.at || compareText(a.eventId, b.eventId));
  let all: Firing[] = [];
  for (const row of rows.slice(-MAX_READ_NOTIFICATIONS)) {
    const [fact] = await loadFacts(row.eventId, parts, { types: ['event'] });
    if (fact?.record.type !== 'event') continue;
    const { event, alerts } = fact.record;
    if (event.causationid !== undefined) {
      for (const [i, each] of all.entries())
        if (each.event.id === event.causationid)
          all[i] = { ...each, investigations: [event.id, ...each.investigations] };
      continue;
    }
    const start = (alert: Alert, investigations: EventId[]) => {
      return { ...alert, event, investigations, startedAt: readSenderTime(alert.startsAt, row), endedAt: Infinity };
    };
    const resolved = listResolvedAlerts(event);
    // An alert may outlast the record of its start.
    const known = new Set(all.map(({ id }) => id));
    all.push(...resolved.filter(({ id }) => !known.has(id)).map((alert) => start(alert, [])));
    const firing = isFiringAlert(event) ? listFiringIds(alerts) : [];
    const isOver = ({ id }: Alert) =>
      firing?.length === 0 ||
      (id !== undefined && (firing?.includes(id) === false || resolved.some((each) => each.id === id)));
    all = all.map((each) =>
      each.endId || !isOver(each)
        ? each
        : { ...each, endId: event.id, endedAt: readEndTime(event, row, each.startedAt) },
    );
    const investigated = getAlertDecision(event.id, parts.tables)?.coveredBy ?? event.id;
    all.push(...listStartedAlerts(event).map((alert) => start(alert, [investigated])));
  }
  return all;
}

/** Adds the diagnosis to each alert. `isOpen`: one may still come. */
export async function loadDiagnoses(
  firings: readonly Firing[],
  parts: EndingParts,
): Promise<{ readonly alerts: readonly EndedAlert[]; readonly isOpen: boolean }> {
  const ids = new Set(firings.flatMap(({ investigations }) => investigations));
  const histories = await Array.fromAsync(ids, (id) => loadEventHistory(id, parts));
  const alerts = firings.map((firing) => {
    const { id } = firing.event;
    const tasks = histories
      .filter(({ eventId }) => firing.investigations.includes(eventId))
      .flatMap(({ event, tasks }) =>
        // The investigation of an incident may not have had room for this alert.
        tasks.filter(({ done }) => [event?.id, event?.causationid, ...(done?.result.examined ?? [])].includes(id)),
      );
    return { ...firing, result: pickDiagnosis(tasks, firing.labels[parts.clusterLabel ?? DEFAULT_CLUSTER_LABEL]) };
  });
  return { alerts, isOpen: histories.some((each) => hasOpenInvestigation(each) || (each.event && !each.distribution)) };
}

/** Returns the merges and deployments of all repositories while some alerts fired. */
export async function loadChangeEvents(alerts: readonly EndedAlert[], parts: EndingParts): Promise<ChangeEvent[]> {
  const since = alerts.reduce((first, { startedAt }) => Math.min(first, startedAt), Infinity);
  const until = alerts.reduce((last, { endedAt }) => Math.max(last, endedAt), 0);
  const { changes } = await listRecentChanges({ since, until, omitsAlerts: true }, parts);
  const cards = parts.roster.members().map(({ presence }) => presence.card);
  return changes.map(({ event }) => {
    return {
      event,
      isListed: cards.some((card) => card.org === event.org && servesRepository(card, event.repository)),
    };
  });
}

/** Returns the ending of the incident whose alerts a notification starts or ends; undefined while one of them fires. */
export async function loadIncidentEnding(event: MeshEvent, parts: EndingParts): Promise<AlertEnding | undefined> {
  if (!isMonitoringAlert(event)) return undefined;
  const group = await loadFirings(event.subject, parts);
  const started = group.filter((each) => each.event.id === event.id);
  const own = started.length > 0 ? started : group.filter(({ endId }) => endId === event.id);
  const incident = own[0] && getAlertDecision(own[0].event.id, parts.tables)?.incident;
  const members = incident === undefined ? [] : await loadIncident(incident, parts.tables);
  const ids = new Set(members.map(({ eventId }) => eventId));
  const groups = await Array.fromAsync(new Set(members.map(({ subject }) => subject)), (each) =>
    loadFirings(each, parts),
  );
  const firings = [...own, ...groups.flat().filter((each) => ids.has(each.event.id))];
  if (own.length === 0 || firings.some(({ endId }) => endId === undefined)) return undefined;
  return buildEnding((await loadDiagnoses(firings, parts)).alerts, await loadChangeEvents(firings, parts));
}
