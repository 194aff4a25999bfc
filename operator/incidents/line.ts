import { summarizeDiagnosis } from '#agents/investigate/diagnosis.ts';
import type { DiagnosedAlert, Diagnosis } from '#agents/investigate/incidents/diagnoses.ts';
import { type Incident, listLatest } from '#agents/investigate/incidents/incident.ts';
import { toLabels } from '#agents/investigate/incidents/keys.ts';
import { compareByArrival } from '#agents/investigate/incidents/notifications.ts';
import { findPlace } from '#agents/investigate/incidents/place.ts';
import { listPlaceLabels } from '#agents/investigate/incidents/same-place.ts';
import { truncate } from '#lib/truncate.ts';
import type { AlertPlace, AlertState, DiagnosisLine, IncidentLine } from '#protocols/api/incidents.ts';
import { formatPlace } from '#protocols/display/alert-text.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { countAlerts, rankSeverity } from '#roles/policy/alerts.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { isUnreported } from '#roles/replica/tables/alert-reminders.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { describeProgress } from './progress.ts';

interface StateParts {
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall'>;
}

export interface LineParts extends StateParts {
  readonly redact: Redact;
  readonly clusterLabel?: string;
}

export type StatedAlert = DiagnosedAlert & { readonly state: AlertState };

export const STATE_ORDER: readonly AlertState[] = ['firing', 'unreported', 'resolved'];
const MAX_SYMPTOM_CHARS = 600;
const MAX_TELLING_LABELS = 3;

/** Returns each alert once: firing ones first, then the most severe, then those of the current diagnosis. */
export function listStatedAlerts(
  { alerts, diagnoses: [current] }: Incident,
  { runtime, tables }: StateParts,
): StatedAlert[] {
  const findState = ({ end, notification }: DiagnosedAlert): AlertState =>
    end ? 'resolved' : isUnreported(notification.row.subject, runtime.wall(), tables) ? 'unreported' : 'firing';
  return listLatest(alerts)
    .map((alert) => ({ ...alert, state: findState(alert) }))
    .sort((a, b) => compareUrgency(a, b) || Number(b.diagnosis === current) - Number(a.diagnosis === current));
}

/** Returns the notification that `investigate` replays: that of the most urgent alert, and of several the latest. */
export function findUrgentEvent(incident: Incident, parts: StateParts): MeshEvent | undefined {
  const [alert] = listStatedAlerts(incident, parts).sort(
    (a, b) => compareUrgency(a, b) || compareByArrival(b.notification.row, a.notification.row),
  );
  return alert?.notification.event;
}

function compareUrgency(a: StatedAlert, b: StatedAlert): number {
  return (
    STATE_ORDER.indexOf(a.state) - STATE_ORDER.indexOf(b.state) || rankSeverity(b.severity) - rankSeverity(a.severity)
  );
}

/** Undefined if the incident has no alerts. */
export function toIncidentLine(incident: Incident, parts: LineParts): IncidentLine | undefined {
  const alerts = listStatedAlerts(incident, parts);
  const [worst] = alerts;
  if (worst === undefined) return undefined;
  const { state, severity } = worst;
  const leading = alerts.filter((each) => each.state === state);
  const [diagnosis] = incident.diagnoses;
  return {
    id: incident.id,
    title: nameAlerts(alerts),
    severity,
    place: locate(leading, parts),
    state,
    startedAt: Math.min(...incident.alerts.map(({ startedAt }) => startedAt)),
    endedAt: state === 'resolved' ? Math.max(...alerts.map(({ end }) => end?.at ?? 0)) : undefined,
    firing: state === 'firing' ? countAlerts(leading) : 0,
    total: countAlerts(alerts),
    symptom: readSymptom(worst, MAX_SYMPTOM_CHARS, parts),
    diagnosis: diagnosis && toDiagnosisLine(diagnosis, incident, parts),
    progress: describeProgress(incident, worst, parts.tables),
  };
}

export function toDiagnosisLine(diagnosis: Diagnosis, { alerts }: Incident, parts: LineParts): DiagnosisLine {
  const { label, sentence } = summarizeDiagnosis(diagnosis.result);
  const own = listLatest(alerts.filter((each) => each.diagnosis === diagnosis));
  const isAboutAll = own.length === listLatest(alerts).length;
  const about = isAboutAll ? [] : [nameAlerts(own), createPlaceNamer(alerts, parts)(own)];
  return { label, cause: sentence, at: diagnosis.at, about: about.filter(Boolean).join(' in ') || undefined };
}

/**
 * Returns a function that says where some alerts of an incident fire. It adds the labels, such as `env`, in which alerts of
 * one place differ.
 */
export function createPlaceNamer(
  all: readonly DiagnosedAlert[],
  parts: LineParts,
): (some: readonly DiagnosedAlert[]) => string {
  const namePlace = (some: readonly DiagnosedAlert[]) => formatPlace(locate(some, parts));
  const listValues = (some: readonly DiagnosedAlert[]) =>
    [
      ...Map.groupBy(
        some.flatMap(({ labels }) => listPlaceLabels(labels)),
        ([name]) => name,
      ),
    ].map(([name, pairs]) => [name, [...new Set(pairs.map(([, value]) => value))]] as const);
  const alike = [...Map.groupBy(all, (each) => namePlace([each])).values()];
  const telling = new Set(alike.flatMap(listValues).flatMap(([name, values]) => (values.length > 1 ? name : [])));
  return (some) => {
    const labels = listValues(some).filter(([name, values]) => telling.has(name) && values.length === 1);
    const words = labels.slice(0, MAX_TELLING_LABELS).map(([name, [value]]) => `${name}=${value}`);
    return [namePlace(some), ...words].filter(Boolean).join(' ');
  };
}

function locate(alerts: readonly DiagnosedAlert[], { clusterLabel }: LineParts): AlertPlace {
  const labels = alerts.map((each) => toLabels(each, each.notification.event));
  return findPlace(labels, clusterLabel);
}

function nameAlerts(alerts: readonly DiagnosedAlert[]): string {
  const [name, other] = new Set(alerts.map(({ labels }) => labels.alertname || 'Alert'));
  return `${name}${other ? ' and others' : ''}`;
}

/** The list of a notification's alerts has only the start of their texts. */
export function readSymptom(alert: DiagnosedAlert, maxChars: number, { redact }: LineParts): string {
  const { event, started } = alert.notification;
  const text = started.length > 1 && alert.id !== undefined ? alert.text : event.data.alert?.summary;
  // Masked first, because a part of a secret is not recognised.
  return truncate(redact(text ?? ''), maxChars);
}
