import {
  hasOpenInvestigation,
  isInvestigation,
  pickDiagnosis,
  summarizeDiagnosis,
} from '#agents/investigate/diagnosis.ts';
import { type EndingParts, type Firing, loadAllFirings, loadIncidentEnding } from '#agents/investigate/endings/load.ts';
import { toLabels } from '#agents/investigate/incidents/keys.ts';
import { findPlace } from '#agents/investigate/incidents/place.ts';
import { getInterimResult } from '#agents/investigate/interim-result.ts';
import { INCIDENT_VIEW_LIMITS, type IncidentView } from '#protocols/api/incidents.ts';
import { describeLimit, formatPlace, REPETITION } from '#protocols/display/alert-text.ts';
import type { EventId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { Result } from '#protocols/work/result.ts';
import { isFiringAlert, isQuiet, UNKNOWN_SEVERITY } from '#roles/policy/alerts.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { isUnreported } from '#roles/replica/tables/alert-reminders.ts';
import { type EventHistory, findLastFailure, isEnded } from '#roles/replica/tables/event-history.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { AskParts } from '../asking/ask.ts';
import { loadFollowUpIds } from '../asking/follow-up.ts';
import { listWaiting } from '../results/summary.ts';
import { loadCommands } from './offers.ts';
import { listDiagnoses, loadIncidentEvents } from './plan.ts';

/**
 * Returns the incident of an alert group: that of the notification `event`, else of its latest alert, preferably one
 * that fires. Undefined for other subjects.
 */
export async function loadIncidentView(
  { subject, event: wanted }: { readonly subject: string; readonly event?: string },
  self: NodeCard,
  parts: AskParts & EndingParts,
): Promise<IncidentView | undefined> {
  const { tables, clusterLabel } = parts;
  const group = await loadGroup(subject, parts);
  const own =
    group.find(
      ({ event, endId, investigations }) => wanted && [event.id, endId, ...investigations].includes(wanted as EventId),
    ) ??
    group.findLast(isFiring) ??
    group.at(-1);
  if (own === undefined) return undefined;
  const { event } = own;
  const histories = await loadIncidentEvents(event, parts);
  const others = new Set(histories.flatMap((each) => each.event?.subject ?? [])).difference(new Set([subject]));
  const isMember = (firing: Firing) => histories.some(({ eventId }) => eventId === firing.event.id);
  const members = [
    // An older alert of the group may still fire.
    ...group.filter((each) => isMember(each) || (isFiring(each) && isFiring(own))),
    ...(await Array.fromAsync(others, (each) => loadAllFirings(each, parts))).flat().filter(isMember),
  ];
  // An alert that flaps is listed once.
  const alerts = [...new Map(members.map((each) => [`${each.event.subject} ${each.id}`, each])).values()].sort(
    (a, b) => Number(isFiring(b)) - Number(isFiring(a)) || a.startedAt - b.startedAt,
  );
  const locate = (some: readonly Firing[]) =>
    findPlace(
      some.map((each) => toLabels(each, each.event)),
      clusterLabel,
    );
  // Another place of the incident may have another diagnosis, which its own page shows.
  const near = alerts.filter(
    (each) => each.event.subject === subject || each.investigations.some((id) => own.investigations.includes(id)),
  );
  const place = locate(near.some(isFiring) ? near.filter(isFiring) : near);
  const result = findDiagnosis(own, histories, parts);
  const summary = result && summarizeDiagnosis(result);
  const { offered, sent } = await loadCommands(event, histories, self, parts);
  const findState = (firing: Firing) => {
    if (!isFiring(firing)) return 'resolved';
    return isUnreported(firing.event.subject, parts.runtime.wall(), tables) ? 'unreported' : 'firing';
  };
  const getTime = (id: EventId) => getEventRow(id, tables)?.at ?? 0;
  return {
    eventId: event.id,
    place,
    alerts: alerts.slice(0, INCIDENT_VIEW_LIMITS.alerts).map((each) => ({
      subject: each.event.subject,
      name: `${each.labels.alertname ?? ''}${each.unlisted ? ` (${each.unlisted} more)` : ''}`,
      severity: each.severity,
      place: formatPlace(locate([each])),
      startedAt: each.startedAt,
      endedAt: isFiring(each) ? undefined : each.endedAt,
      state: findState(each),
    })),
    omitted: Math.max(0, alerts.length - INCIDENT_VIEW_LIMITS.alerts),
    diagnosis: result && summary && { label: summary.label, cause: summary.sentence, result },
    progress: describeProgress(own, histories, result),
    ending: alerts.some(isFiring) ? undefined : await loadIncidentEnding(event, parts),
    commands: offered,
    questions: [...sent, ...(await loadFollowUpIds(event.id, tables))]
      .sort((a, b) => getTime(a) - getTime(b))
      .slice(-INCIDENT_VIEW_LIMITS.questions),
  };
}

/** If the start of an alert that still fires has expired, the latest notification stands for it. */
async function loadGroup(subject: string, parts: EndingParts): Promise<Firing[]> {
  const firings = await loadAllFirings(subject, parts);
  const latest = firings.some(isFiring) ? undefined : getRow(parts.tables, 'alert_groups', subject);
  const event = latest && (await loadEventHistory(latest.eventId, parts)).event;
  if (latest === undefined || event?.data.alert === undefined || !isFiringAlert(event)) return firings;
  const alert = { labels: event.data.alert.labels, severity: event.severity ?? UNKNOWN_SEVERITY };
  return [...firings, { ...alert, event, investigations: [], startedAt: latest.at, endedAt: Infinity }];
}

function isFiring({ endId }: Firing): boolean {
  return endId === undefined;
}

/** Prefers an investigation that has seen the alert. Until a model answers, the leads are the diagnosis (W15). */
function findDiagnosis(own: Firing, histories: readonly EventHistory[], parts: EndingParts): Result | undefined {
  const current = new Set(listDiagnoses(histories).map(({ result }) => result));
  const [cluster] = findPlace([toLabels(own, own.event)], parts.clusterLabel).clusters;
  const pick = (some: readonly EventHistory[]) => {
    const leads = new Map(
      some.flatMap(({ eventId, tasks }) =>
        tasks.map((task) => [task, getInterimResult(eventId, task, parts.tables)?.result] as const),
      ),
    );
    const tasks = [...leads.keys()].filter(({ done }) => done === undefined || current.has(done.result));
    return pickDiagnosis(tasks, cluster, (task) =>
      task.done?.result.isFromLeads ? task.done.result : leads.get(task),
    );
  };
  return pick(histories.filter(({ eventId }) => own.investigations.includes(eventId))) ?? pick(histories);
}

function describeProgress(
  own: Firing,
  histories: readonly EventHistory[],
  diagnosis: Result | undefined,
): string | undefined {
  const open = histories.find((each) => hasOpenInvestigation(each) || each.distribution === undefined);
  if (open !== undefined) return describeOpen(open);
  // The notification itself, or the latest request to investigate it again.
  const [latest] = histories
    .filter(({ eventId }) => eventId === own.event.id || own.investigations.includes(eventId))
    .sort((a, b) => (b.receivedAt ?? 0) - (a.receivedAt ?? 0));
  const { limit, reason } = latest?.distribution?.alert ?? {};
  const task = histories
    .flatMap(({ eventId, tasks }) => (own.investigations.includes(eventId) ? tasks : []))
    .find(isInvestigation);
  if (limit !== undefined) return `Not investigated${diagnosis ? ' again' : ''}, because ${describeLimit(limit)}.`;
  if (task?.dead) return `The investigation failed permanently: ${task.dead.reason}`;
  if (diagnosis !== undefined) return undefined;
  if (task?.done) return `No diagnosis. ${task.done.result.answer.summary}`;
  if (reason === 'repeated') return `Not investigated, because ${REPETITION}.`;
  if (own.investigations.length === 0) return 'The start of this alert is not stored.';
  return `Not investigated, because ${isQuiet(own.severity) ? `its severity is ${own.severity}` : 'no route sends it to a general that investigates'}.`;
}

function describeOpen(history: EventHistory): string {
  const task = history.tasks.find((each) => isInvestigation(each) && !isEnded(each));
  if (task?.state === 'running') return 'The investigation is in progress, and waits for the model’s answer.';
  const problem = task ? findLastFailure(task)?.message : listWaiting(history).find(isInvestigation)?.reason;
  if (problem !== undefined) return `The investigation waits, and continues automatically: ${problem}`;
  const isPostponed = history.distribution?.alert?.startsAt !== undefined;
  return `The investigation waits for ${isPostponed ? 'further alerts of the incident, or for ' : ''}a general that can start it.`;
}
