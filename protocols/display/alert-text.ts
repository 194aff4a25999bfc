import { plural } from '#lib/plural.ts';
import type { AlertPlace, DiagnosisLine, IncidentLine } from '../api/incidents.ts';
import type { EventLine } from '../api/operator.ts';
import type { TimelineEntry } from '../api/timeline.ts';
import type { AlertOutcome, AlertPlan } from '../records/alert-decision.ts';
import { toDisplayState } from '../work/incomplete.ts';

/** Returns `eu/shop/api-7d9f`: the cluster, the namespace, and a single Pod or else the workload or host. */
export function formatPlace({ clusters, namespaces, workloads, pods, hosts }: AlertPlace): string {
  const objects = pods.length === 1 ? pods : workloads.length > 0 ? workloads : hosts;
  return [clusters, namespaces, objects].flatMap((names) => formatNames(names, 2) || []).join('/');
}

function formatNames(names: readonly string[], max: number): string {
  return names.slice(0, max).join(', ') + (names.length > max ? ` +${names.length - max}` : '');
}

/** Lists the parts of a place that are known, each with its label. */
export function listPlaceFacts({ clusters, namespaces, workloads, pods, hosts }: AlertPlace): [string, string][] {
  return Object.entries({ Cluster: clusters, Namespace: namespaces, Workload: workloads, Pod: pods, Host: hosts })
    .filter(([, names]) => names.length > 0)
    .map(([label, names]) => [label, formatNames(names, 3)]);
}

/** Number of an incident's alerts that are listed without being asked for. */
export const SHOWN_ALERTS = 5;
const MIN_FOLDED_NOTIFICATIONS = 3;

/** `HighErrorRate in eu/shop/api`. The objects of several namespaces are omitted. */
export function nameIncident({ title, place }: IncidentLine): string {
  const shown = place.namespaces.length > 1 ? { ...place, workloads: [], pods: [], hosts: [] } : place;
  return [title, formatPlace(shown)].filter(Boolean).join(' in ');
}

/** Says how far a diagnosis can be trusted, and which alerts it is about unless it is about all. */
export function labelDiagnosis({ label, about }: DiagnosisLine): string {
  return about ? `${label} of ${about}` : label;
}

/** `2 of 3 alerts firing`, or `3 alerts` if none is. */
export function describeAlertCount({ firing, total }: IncidentLine): string {
  const alerts = plural(total, 'alert');
  return firing === 0 ? alerts : `${firing < total ? `${firing} of ` : ''}${alerts} firing`;
}

/** The label of a group's notification has a line for each alert, which is too much for a heading. */
export function splitLabel(entry: TimelineEntry): Pick<TimelineEntry, 'label' | 'text'> & { readonly isLong: boolean } {
  const [, label = entry.label, lines] = /^(.*?): (.*\n[\s\S]*)$/.exec(entry.label ?? '') ?? [];
  return { label, text: lines ?? entry.text, isLong: (lines?.split('\n').length ?? 0) > SHOWN_ALERTS };
}

/** Collects each run of notifications that started no task, after its first, so that a storm does not bury the rest. */
export function foldNotifications(entries: readonly TimelineEntry[]): (TimelineEntry | TimelineEntry[])[] {
  const isIdle = (entry?: TimelineEntry) => entry?.kind === 'needs_attention' && entry.tasks.length === 0;
  const runs: TimelineEntry[][] = [];
  for (const [at, entry] of entries.entries()) {
    if (isIdle(entry) && isIdle(entries[at - 1])) runs.at(-1)?.push(entry);
    else runs.push([entry]);
  }
  return runs.flatMap((run) => (run.length > MIN_FOLDED_NOTIFICATIONS ? [...run.slice(0, 1), run.slice(1)] : run));
}

/** Returns the display state of an event. An alert that another investigation covers is `grouped`, not `done`. */
export function toEventDisplayState({
  state,
  hold,
  incomplete,
  alert,
  isCancelled,
}: Pick<EventLine, 'state' | 'hold' | 'incomplete' | 'alert' | 'isCancelled'>): string {
  if (hold !== undefined) return hold;
  if (isCancelled && (state === 'dead' || state === 'partly'))
    return state === 'dead' ? 'cancelled' : 'partly cancelled';
  if (state !== 'done' || alert === undefined || !isSkippedAlert(alert)) return toDisplayState(state, incomplete);
  return [alert, ...(alert.generals ?? [])].some(({ reason }) => reason === 'limit') ? 'not done' : 'grouped';
}

/** True for new alerts that have no investigation of their own. */
export function isSkippedAlert({ isInvestigated, reason, generals = [] }: AlertOutcome): boolean {
  return reason === 'unrouted' ? generals.every(isSkippedAlert) : !isInvestigated && reason !== 'resolved';
}

/** Says in a few words what became of alerts that have no investigation of their own. */
export function describeSkippedAlert({ reason }: AlertOutcome): string {
  if (reason === 'covered') return 'included in the investigation of another alert';
  return reason === 'repeated' ? 'not investigated again' : 'not investigated';
}

/** Says why new alerts are investigated or not; undefined if that needs no explanation. */
export function explainInvestigation(alert: AlertOutcome, eventId: string): string | undefined {
  const own = (alert.generals ?? []).map((each) => `${each.general}: ${explainPlan(each, eventId) ?? 'yes'}`);
  return [explainPlan(alert, eventId), ...own].filter(Boolean).join(' · ') || undefined;
}

function explainPlan(
  { isInvestigated, reason, startsAt, coveredBy, limit }: AlertPlan,
  eventId: string,
): string | undefined {
  if (['first', 'resolved', 'unrouted'].includes(reason)) return undefined;
  if (reason === 'more-severe') return 'yes: the alert is more severe than all that were investigated in its incident';
  if (reason === 'requested') return 'yes: a person requested it';
  if (isInvestigated) return `yes: ${startsAt ? describePostponement(startsAt) : 'the alert is new or fires again'}`;
  const replay = `To investigate it anyway, run \`mindmesh replay ${eventId}\`.`;
  if (limit !== undefined) return `no: ${describeLimit(limit)}. ${replay}`;
  if (coveredBy !== undefined)
    return `as part of ${coveredBy}. To investigate this alert on its own, run \`mindmesh replay ${eventId}\`.`;
  return `no: ${REPETITION}. ${replay}`;
}

export const REPETITION = 'the same alert fired for this workload shortly before';

export function describeLimit(limit: number): string {
  return `the limit of ${plural(limit, 'investigation')} per hour was reached (alerts.investigationsPerHour)`;
}

export function describePostponement(startsAt: number): string {
  return `scheduled for ${new Date(startsAt).toISOString()}, to include further alerts of the incident`;
}
