import { plural } from '#lib/plural.ts';
import type { AlertPlace } from '../api/incidents.ts';
import type { EventLine } from '../api/operator.ts';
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
