import { summarizeDiagnosis } from '#agents/investigate/diagnosis.ts';
import type { DiagnosedAlert, Diagnosis } from '#agents/investigate/incidents/diagnoses.ts';
import { type Incident, listLatest } from '#agents/investigate/incidents/incident.ts';
import { toLabels } from '#agents/investigate/incidents/keys.ts';
import { findPlace } from '#agents/investigate/incidents/place.ts';
import { truncate } from '#lib/truncate.ts';
import type { AlertPlace, AlertState, DiagnosisLine, IncidentLine } from '#protocols/api/incidents.ts';
import { formatPlace } from '#protocols/display/alert-text.ts';
import { countAlerts, rankSeverity } from '#roles/policy/alerts.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { isUnreported } from '#roles/replica/tables/alert-reminders.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { describeProgress } from './progress.ts';

export interface LineParts {
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall'>;
  readonly redact: Redact;
  readonly clusterLabel?: string;
}

export type StatedAlert = DiagnosedAlert & { readonly state: AlertState };

export const STATE_ORDER: readonly AlertState[] = ['firing', 'unreported', 'resolved'];
const MAX_SYMPTOM_CHARS = 600;

/** Returns each alert once: firing ones first, then the most severe, then the oldest. */
export function listStatedAlerts({ alerts }: Incident, { runtime, tables }: LineParts): StatedAlert[] {
  const findState = ({ end, notification }: DiagnosedAlert): AlertState =>
    end ? 'resolved' : isUnreported(notification.row.subject, runtime.wall(), tables) ? 'unreported' : 'firing';
  return listLatest(alerts)
    .map((alert) => ({ ...alert, state: findState(alert) }))
    .sort(compareUrgency);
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
  const about = [nameAlerts(own), formatPlace(locate(own, parts))].filter(Boolean).join(' in ');
  return {
    label,
    cause: sentence,
    at: diagnosis.at,
    about: own.length < listLatest(alerts).length ? about : undefined,
  };
}

export function locate(alerts: readonly DiagnosedAlert[], { clusterLabel }: LineParts): AlertPlace {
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
