import { asList, parseJson } from '#lib/json.ts';
import { sumBy } from '#lib/sum.ts';
import type { ListedAlert, MeshEvent, Severity } from '#protocols/events/event.ts';
import { DEFAULT_CLUSTER_LABEL, SEVERITIES } from '#protocols/events/event-constants.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { EventId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import type { AlertOutcome, AlertPlan } from '#protocols/records/alert-decision.ts';
import type { AlertsState } from '#protocols/records/record.ts';
import { isSingleRepository, readRepositoryName } from '#protocols/repositories/repository-pattern.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { parseSeverity } from './severity-aliases.ts';

/** An alert that fires again within this time is flapping: it is still the same incident. */
export const FLAP_WINDOW_MS = 30 * MINUTE_MS;

/** Maximum number of alerts of a group that are tracked individually; any others share one entry. */
export const MAX_TRACKED_ALERTS = 400;

/** Prefix of a fact that lists, as JSON, the values of a label that differs between the alerts of a group. */
export const LABEL_FACT_PREFIX = 'label.';

type AlertEvent = Pick<MeshEvent, 'type' | 'data'>;

export function isFiringAlert(event: AlertEvent): boolean {
  return isMonitoringAlert(event) && event.data.alert?.status === 'firing';
}

/** Returns each label of the alerts that an event describes, with its values; nothing for other events. */
export function readAlertLabels(event: AlertEvent): ReadonlyMap<string, readonly string[]> {
  if (!isMonitoringAlert(event)) return new Map();
  const { alert, facts = {} } = event.data;
  const shared = Object.entries(alert?.labels ?? {}).map(([name, value]) => [name, [value]] as const);
  const differing = Object.entries(facts)
    .filter(([name]) => name.startsWith(LABEL_FACT_PREFIX))
    .map(([name, list]) => [name.slice(LABEL_FACT_PREFIX.length), parseValues(String(list))] as const);
  return new Map<string, readonly string[]>([...differing, ...shared]);
}

export type AlertLabels = Readonly<Record<string, string>>;

export interface Alert extends Omit<ListedAlert, 'id'> {
  /** Absent if this stands for several alerts that the event does not list. It then has only their shared labels. */
  readonly id?: string;
  /** Number of the alerts that an entry without an id stands for, if it is known. */
  readonly unlisted?: number;
  readonly severity: Severity;
}

export function countAlerts(alerts: readonly Pick<Alert, 'unlisted'>[]): number {
  return sumBy(alerts, ({ unlisted = 1 }) => unlisted);
}

/** `alert.labels` also holds these links. */
export const LINK_LABELS = ['url', 'runbook'];

/** Returns the alerts that a notification reports for the first time, each with all of its labels. */
export function listStartedAlerts(event: AlertEvent & Pick<MeshEvent, 'kind' | 'severity'>): readonly Alert[] {
  const { alert, alertChanges } = event.data;
  if (alert === undefined || !isFiringAlert(event)) return [];
  const { severity = UNKNOWN_SEVERITY } = event;
  const shared = Object.entries(alert.labels).filter(([name]) => !LINK_LABELS.includes(name));
  const rest = { labels: { alertname: alert.name, ...Object.fromEntries(shared) }, severity };
  // compat: 0.2.0 says only whether anything has started.
  if (alertChanges === undefined) return event.kind === 'needs_attention' || isQuiet(severity) ? [rest] : [];
  const listed = alertChanges.started.map((each) =>
    withSeverity({ ...each, labels: { ...rest.labels, ...each.labels } }),
  );
  const { unlisted } = alertChanges;
  return unlisted ? [...listed, { ...rest, unlisted }] : listed;
}

export function listResolvedAlerts({ data }: AlertEvent): readonly Alert[] {
  return (data.alertChanges?.resolved ?? []).map(withSeverity);
}

function withSeverity(alert: ListedAlert): Alert {
  return { ...alert, severity: readSeverity(alert.labels) };
}

/** Someone wanted to be alerted. */
export const UNKNOWN_SEVERITY: Severity = 'high';

export function readSeverity({ priority = '', severity = priority }: Partial<AlertLabels>): Severity {
  return parseSeverity(severity) ?? UNKNOWN_SEVERITY;
}

/** Recorded without alerting anyone: Prometheus keeps one alert firing all the time, so that its absence is noticed. */
export function isQuiet(severity: Severity): boolean {
  return severity === 'info' || severity === 'low';
}

/** Higher for a worse severity. */
export function rankSeverity(severity: Severity): number {
  return SEVERITIES.indexOf(severity);
}

/** Orders alerts for a list that may be cut: the most severe first, and each name before a second alert of any. */
export function orderAlerts<T extends Pick<Alert, 'labels' | 'severity'>>(alerts: readonly T[]): T[] {
  const interleave = (list: readonly T[], label: string) =>
    [...Map.groupBy(list, ({ labels, severity }) => `${severity} ${labels[label]}`).values()]
      .flatMap((alike) => [...alike.entries()])
      .sort(([a], [b]) => a - b)
      .map(([, alert]) => alert);
  return ['namespace', 'alertname']
    .reduce(interleave, [...alerts])
    .sort((a, b) => rankSeverity(b.severity) - rankSeverity(a.severity));
}

/** Returns the ids of all firing alerts of a group; undefined if its state does not have them all. */
export function listFiringIds(state: AlertsState | undefined): readonly string[] | undefined {
  return state?.leftOut === 0 && state.on.length <= MAX_TRACKED_ALERTS ? state.on : undefined;
}

/** Returns the clusters that a group's alerts name; several if the sender does not group by that label. */
export function listAlertClusters(event: AlertEvent, label = DEFAULT_CLUSTER_LABEL): readonly string[] {
  return readAlertLabels(event).get(label) ?? [];
}

/** Returns the repository that all alerts of a group name, as `owner/name` or by its URL, whose host it keeps. */
export function readAlertRepository(event: AlertEvent): string | undefined {
  const [first, ...others] = readAlertLabels(event).get('repository') ?? [];
  const name = first === undefined || others.length > 0 ? '' : readRepositoryName(first);
  return isSingleRepository(name) ? name : undefined;
}

function parseValues(json: string): readonly string[] {
  return asList(parseJson(json)).map(String);
}

export interface AlertRules {
  /** False: each notification is investigated on its own. */
  readonly incidents: boolean;
  /** Infinity for no limit. */
  readonly investigationsPerHour: number;
}

/** True for the built-in generals that share the investigations of an incident. */
export function answersAlerts({ general }: { readonly general: string }): boolean {
  return hasTrait(general, 'answers-alerts');
}

/** True for a general that judges an alert only by its text. It is not asked about one that is investigated. */
export function ranksAlerts(task: { readonly general: string }): boolean {
  return answersAlerts(task) && !hasTrait(task.general, 'investigates-alerts');
}

export function isInvestigated(tasks: readonly { readonly general: string; readonly state: string }[]): boolean {
  return tasks.some(({ general, state }) => hasTrait(general, 'investigates-alerts') && state !== 'dead');
}

/** Returns what a decision means for a general; undefined if that does not follow incidents. */
export function getPlan(decision: AlertOutcome | undefined, task: { readonly general: string }): AlertPlan | undefined {
  return answersAlerts(task) ? decision : decision?.generals?.find(({ general }) => general === task.general);
}

/** Whether an alert of a notification with this plan is part of the task for the event `taskEventId`. */
export function isInTask({ id }: Alert, eventId: EventId, plan: AlertPlan | undefined, taskEventId: EventId): boolean {
  const isSelected = id === undefined || plan?.alertIds?.includes(id) !== false;
  return isSelected && (eventId === taskEventId || plan?.coveredBy === taskEventId);
}
