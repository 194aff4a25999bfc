// One outage fires many alerts, and every investigation costs tokens. An incident gets six investigations an hour,
// which should start early and still see every alert. After a notification has joined an incident (membership.ts),
// the first rule that applies decides. An hourly limit across all incidents can still cancel the result.
// 1. Recent investigations include all its alerts: skip it.
// 2. Nothing in the incident was investigated yet, or only less severe alerts: investigate now.
// 3. It is critical: investigate now. Critical alerts within 20 s of that start share one further investigation.
// 4. An investigation is scheduled and will see it: leave it to that one.
// 5. Otherwise schedule one, with a delay that grows each time, so that it also sees the alerts that follow.
// Three of the six are reserved (`countSpare`). When the others are spent, rules 2 and 3 serve only the first critical
// alert, and rule 5, unless this is its first use, waits until the incident accepts no more alerts.

import { DEFAULT_INVESTIGATIONS_PER_HOUR, isAtLeast } from '#protocols/events/event-constants.ts';
import type { AlertDecision, AlertPlan, AlertReason } from '#protocols/records/alert-decision.ts';
import { HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import type { AlertRules } from '#roles/policy/alerts.ts';
import { FLAP_WINDOW_MS, getPlan } from '#roles/policy/alerts.ts';
import { isKind, isSameCluster, listHashes } from './keys.ts';
import {
  type AlertNotification,
  type DecidedAlert,
  findIncident,
  findStart,
  INCIDENT_AGE_MS,
  type Membership,
} from './membership.ts';

export const DEFAULT_ALERT_RULES: AlertRules = {
  incidents: true,
  investigationsPerHour: DEFAULT_INVESTIGATIONS_PER_HOUR,
};

/**
 * How long the investigations of an incident wait for further alerts. Their sum exceeds `INCIDENT_AGE_MS`, so the last
 * one sees every alert.
 */
export const INVESTIGATION_DELAYS_MS = [0, 20_000, 5 * MINUTE_MS, 25 * MINUTE_MS] as const;

/** Of one incident within an hour. `countSpare` says for whom some are reserved. */
export const MAX_INCIDENT_INVESTIGATIONS = 6;

/** New critical alerts that follow each other this closely share an investigation. */
const CRITICAL_DELAY_MS = 20_000;

/** Time for a decision to reach the node that is about to investigate. */
const REPLICATION_MARGIN_MS = 2_000;

/** The generals that get a notification, and follow incidents. */
export interface Followers {
  readonly hasBuiltIn: boolean;
  readonly own: readonly { readonly general: string; readonly alertIds?: string[] }[];
}

/**
 * Decides which incident new alerts belong to, and whether and when they are investigated. Each of an org's own generals
 * has a plan of its own, because it may get only some alerts of an incident.
 * @param earlier recent decisions about other notifications, in order of arrival
 */
export function decideAlert(
  alert: AlertNotification,
  earlier: readonly DecidedAlert[],
  rules: AlertRules,
  { hasBuiltIn, own }: Followers,
): AlertDecision {
  const { receivedAt, severity, keys } = alert;
  const membership: Membership = rules.incidents ? findIncident(alert, earlier) : { distance: 0 };
  const plan = (known: readonly DecidedAlert[]): AlertPlan => {
    if (isRepetition(alert, known)) return skip('repeated');
    const members = known.filter(({ incident }) => incident !== undefined && incident === membership.incident);
    const wanted = planInvestigation(alert, members);
    const limit = rules.investigationsPerHour;
    return wanted.isInvestigated && countInvestigations(alert, known) >= limit ? { ...skip('limit'), limit } : wanted;
  };
  const generals = own.map((each) => ({ ...each, ...plan(viewAs(each.general, earlier)) }));
  const builtIn = hasBuiltIn ? plan(earlier) : skip('unrouted');
  return { ...membership, ...builtIn, ...(own.length > 0 && { generals }), receivedAt, severity, keys };
}

/** Decides about the command `investigate`. The decision joins no incident, because it brings no alert. */
export function decideRequest(
  alert: AlertNotification,
  earlier: readonly DecidedAlert[],
  { investigationsPerHour: limit }: AlertRules,
): AlertDecision {
  const plan = countInvestigations(alert, earlier) >= limit ? { ...skip('limit'), limit } : investigate('requested');
  return { ...plan, receivedAt: alert.receivedAt, severity: alert.severity, keys: [], distance: 0 };
}

/** Returns the notifications that one of an org's own generals got, with its plans. */
function viewAs(general: string, earlier: readonly DecidedAlert[]): DecidedAlert[] {
  return earlier.flatMap((each) => {
    const plan = getPlan(each, { general });
    return plan === undefined ? [] : [{ ...each, startsAt: undefined, ...plan }];
  });
}

/** Returns the record of the end of alerts; undefined if they are in no incident. */
export function decideResolution(
  alert: AlertNotification,
  earlier: readonly DecidedAlert[],
): AlertDecision | undefined {
  const start = findStart(listHashes(alert, 'resolved'), earlier);
  const { receivedAt, severity } = alert;
  const keys = alert.keys.filter((key) => isKind(key, 'resolved'));
  return (
    start && { incident: start.incident, distance: start.distance, ...skip('resolved'), receivedAt, severity, keys }
  );
}

function planInvestigation(alert: AlertNotification, members: readonly DecidedAlert[]): AlertPlan {
  const investigated = members.filter(({ isInvestigated }) => isInvestigated);
  if (investigated.length === 0) return investigate('first');
  const hasSpare = countSpare(alert, members) > 0;
  const isMoreSevere = !investigated.some(({ severity }) => isAtLeast(severity, alert.severity));
  if (isMoreSevere && (hasSpare || isCritical(alert))) return investigate('more-severe');
  if (hasSpare && isCritical(alert)) return planCritical(alert, investigated.filter(isCritical));
  const pending = investigated.find((each) => willSee(each, alert));
  if (pending !== undefined) return cover(pending);
  const delayMs = hasSpare || !investigated.some(isFollowUp) ? chooseDelay(alert, members) : delayLast(alert, members);
  return { ...investigate('new'), ...(delayMs > 0 && { startsAt: alert.at + delayMs }) };
}

/**
 * Returns how many investigations an incident has left that are not reserved. One each is reserved for its first
 * critical alert, for the alerts that follow the first, and for those that join last.
 */
function countSpare(alert: AlertNotification, members: readonly DecidedAlert[]): number {
  const investigated = members.filter(({ isInvestigated }) => isInvestigated);
  const end = Math.max(alert.at, getClosingTime(members));
  const isLast = ({ startsAt = 0 }: DecidedAlert) => startsAt >= end;
  const reserved = [isCritical, isFollowUp, isLast].filter((isServed) => !investigated.some(isServed));
  const spent = investigated.filter(({ at }) => alert.at - at < HOUR_MS);
  return MAX_INCIDENT_INVESTIGATIONS - spent.length - reserved.length;
}

/** An investigation that starts at this time or later sees every alert of the incident. */
function getClosingTime([first]: readonly DecidedAlert[]): number {
  return (first?.at ?? 0) + INCIDENT_AGE_MS + REPLICATION_MARGIN_MS;
}

function delayLast({ at }: AlertNotification, members: readonly DecidedAlert[]): number {
  return Math.max(getClosingTime(members) - at, ...INVESTIGATION_DELAYS_MS);
}

function isCritical({ severity }: AlertNotification): boolean {
  return severity === 'critical';
}

function isFollowUp({ reason }: DecidedAlert): boolean {
  return reason === 'new';
}

/** A burst of critical alerts must not use up the investigations before most of them have arrived. */
function planCritical(alert: AlertNotification, investigated: readonly DecidedAlert[]): AlertPlan {
  const near = investigated.filter(({ at, startsAt = at }) => Math.abs(startsAt - alert.at) <= CRITICAL_DELAY_MS);
  const pending = near.find((each) => willSee(each, alert));
  if (pending !== undefined) return cover(pending);
  return { ...investigate('new-critical'), ...(near.length > 0 && { startsAt: alert.at + CRITICAL_DELAY_MS }) };
}

function willSee({ startsAt = 0, keys }: DecidedAlert, alert: AlertNotification): boolean {
  return startsAt >= alert.at + REPLICATION_MARGIN_MS && isSameCluster(keys, alert.keys);
}

/** Whether recent investigations include all alerts of a notification: they flap, or have spread to further Pods. */
function isRepetition(alert: AlertNotification, earlier: readonly DecidedAlert[]): boolean {
  const seen = earlier.filter(
    ({ isInvestigated, reason, at, startsAt = at }) =>
      (isInvestigated || reason === 'covered') && alert.at - startsAt <= FLAP_WINDOW_MS,
  );
  const known = new Set(seen.flatMap((each) => listHashes(each, 'alert')));
  const hashes = listHashes(alert, 'alert');
  return hashes.length > 0 && hashes.every((hash) => known.has(hash));
}

/** Further critical alerts together count as one round. */
function chooseDelay({ at }: AlertNotification, members: readonly DecidedAlert[]): number {
  const reasons = members.filter((each) => at - each.at < HOUR_MS).map(({ reason }) => reason);
  const rounds =
    reasons.filter((each) => each === 'first' || each === 'new').length + Number(reasons.includes('new-critical'));
  return INVESTIGATION_DELAYS_MS[Math.min(rounds, INVESTIGATION_DELAYS_MS.length - 1)] ?? 0;
}

/** Less severe alerts do not count, so that warnings never use up the limit for a critical alert. */
function countInvestigations({ at, severity }: AlertNotification, earlier: readonly DecidedAlert[]): number {
  return earlier.filter((each) => each.isInvestigated && at - each.at < HOUR_MS && isAtLeast(each.severity, severity))
    .length;
}

function investigate(reason: AlertReason): AlertPlan {
  return { isInvestigated: true, reason };
}

function cover({ eventId }: DecidedAlert): AlertPlan {
  return { ...skip('covered'), coveredBy: eventId };
}

function skip(reason: AlertReason): AlertPlan {
  return { isInvestigated: false, reason };
}
