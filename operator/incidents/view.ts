import { loadEnding } from '#agents/investigate/endings/ending.ts';
import { type Incident, loadIncident } from '#agents/investigate/incidents/incident.ts';
import { findIncidentId } from '#agents/investigate/incidents/members.ts';
import { INCIDENT_VIEW_LIMITS, type IncidentLine, type IncidentView } from '#protocols/api/incidents.ts';
import { type EventId, EventIdSchema } from '#protocols/ids.ts';
import { GENERAL_QUESTION_TYPE } from '#protocols/node-tools.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import type { AskParts } from '../asking/ask.ts';
import { loadFollowUpIds } from '../asking/follow-up.ts';
import { listLinks, loadTimeline, type TimelineParts } from '../results/timeline.ts';
import {
  createPlaceNamer,
  findUrgentEvent,
  type LineParts,
  listStatedAlerts,
  readSymptom,
  toDiagnosisLine,
  toIncidentLine,
} from './line.ts';
import { listGroupIncidents } from './list.ts';
import { listCommands } from './plan.ts';

export type IncidentViewParts = AskParts & LineParts & TimelineParts;

const MAX_ALERT_CHARS = 120;

/**
 * Returns the incident of the notification `event`, or else of a subject: the latest of a group of alerts, or that of a
 * follow-up or command. Undefined for other subjects.
 */
export async function loadSubjectIncident(
  { subject, event = subject }: { readonly subject: string; readonly event?: string },
  self: NodeCard,
  parts: IncidentViewParts,
): Promise<IncidentView | undefined> {
  // A question is its own subject.
  const eventId = EventIdSchema.safeParse(event).data;
  const isOwn = eventId !== undefined && getEventRow(eventId, parts.tables)?.subject === subject;
  const id = isOwn ? await findIncidentId(eventId, parts) : (await listGroupIncidents(subject, parts))[0];
  return id && loadIncidentView(id, self, parts);
}

/** Undefined if none of its alerts is stored. */
export async function loadIncidentView(
  id: EventId,
  self: NodeCard,
  parts: IncidentViewParts,
): Promise<IncidentView | undefined> {
  const incident = await loadIncident(id, parts);
  const line = toIncidentLine(incident, parts);
  const alerts = listStatedAlerts(incident, parts);
  const [diagnosis, ...others] = incident.diagnoses;
  const event = findUrgentEvent(incident, parts);
  if (line === undefined || event === undefined) return undefined;
  const questions = await listQuestions(incident, parts);
  const eventIds = [
    ...incident.notifications.map(({ row }) => row.eventId),
    ...incident.alerts.flatMap(({ end }) => end?.row.eventId ?? []),
    ...incident.investigations.map(({ eventId }) => eventId),
    ...questions,
  ];
  const { timeline, omitted, cost } = await loadTimeline(await parts.summaries.getAll(eventIds), () => true, parts);
  const namePlace = createPlaceNamer(alerts, parts);
  const links = listLinks(event);
  const steps = diagnosis?.result.answer.recommendations ?? [];
  return {
    ...line,
    eventId: event.id,
    alerts: alerts.slice(0, INCIDENT_VIEW_LIMITS.alerts).map((each) => ({
      subject: each.notification.row.subject,
      name: `${each.labels.alertname ?? ''}${each.unlisted ? ` (${each.unlisted} more)` : ''}`,
      severity: each.severity,
      place: namePlace([each]),
      symptom: readSymptom(each, MAX_ALERT_CHARS, parts),
      startedAt: each.startedAt,
      endedAt: each.end?.at,
      state: each.state,
    })),
    omitted: Math.max(0, alerts.length - INCIDENT_VIEW_LIMITS.alerts),
    diagnosis: diagnosis && { ...toDiagnosisLine(diagnosis, incident, parts), result: diagnosis.result },
    otherDiagnoses: others.map((each) => toDiagnosisLine(each, incident, parts)),
    change: (incident.suspect ?? diagnosis)?.result.change,
    // After the end, a step such as a rollback may do harm.
    nextSteps: line.state === 'resolved' ? [] : steps.length > 0 ? steps : [suggestStep(line, links)],
    ending: await loadEnding(incident.alerts, parts),
    commands: await listCommands(incident, self, parts),
    questions: questions.slice(-INCIDENT_VIEW_LIMITS.questions),
    links,
    timeline,
    omittedEvents: omitted,
    cost,
  };
}

/** Returns what people have asked and commanded, oldest first. The questions of generals are a part of their tasks. */
async function listQuestions({ id, sequels }: Incident, { tables }: IncidentViewParts): Promise<EventId[]> {
  // compat: 0.6.0 names the incident only in the id of a follow-up.
  const followUps = (await loadFollowUpIds(id, tables)).flatMap((each) => getEventRow(each, tables) ?? []);
  const rows = [...sequels, ...followUps].filter(
    ({ kind, type }) => kind === 'question' && type !== GENERAL_QUESTION_TYPE,
  );
  return [...new Set(rows.sort((a, b) => a.at - b.at).map(({ eventId }) => eventId))];
}

/** Returns where a person can start without a diagnosis. */
function suggestStep({ place }: IncidentLine, links: IncidentView['links']): string {
  if (links.some(({ name }) => name === 'runbook')) return 'Follow the runbook of the alert.';
  const [namespace = '', other] = place.namespaces;
  const isInCluster = other === undefined && /^[a-z\d-]+$/.test(namespace);
  return isInCluster
    ? `Run \`mindmesh diagnose -n ${namespace}\` with the kubeconfig of its cluster, to see what is abnormal there.`
    : 'Look at the source of the alert, and at what has changed since shortly before it started.';
}
