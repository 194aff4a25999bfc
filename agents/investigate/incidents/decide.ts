import { DEFAULT_INVESTIGATIONS_PER_HOUR, isAtLeast } from '../../../protocols/events/event-constants.ts';
import type { AlertDecision, AlertOutcome, AlertReason } from '../../../protocols/records/alert-decision.ts';
import { HOUR_MS, MINUTE_MS } from '../../../protocols/time.ts';
import type { AlertRules } from '../../../roles/policy/alerts.ts';
import { FLAP_WINDOW_MS } from '../../../roles/policy/alerts.ts';
import { isKind, isSameCluster } from './keys.ts';
import {
  type AlertNotification,
  type DecidedAlert,
  findIncident,
  findPrevious,
  INCIDENT_AGE_MS,
  type Membership,
} from './membership.ts';

export const DEFAULT_ALERT_RULES: AlertRules = {
  incidents: true,
  investigationsPerHour: DEFAULT_INVESTIGATIONS_PER_HOUR,
};

/**
 * How long the investigations of an incident wait for further groups. Their sum exceeds `INCIDENT_AGE_MS`, so the last
 * one sees every group.
 */
export const INVESTIGATION_DELAYS_MS = [0, 20_000, 5 * MINUTE_MS, 25 * MINUTE_MS] as const;

/** Of one incident within an hour. `countSpare` says for whom some are reserved. */
export const MAX_INCIDENT_INVESTIGATIONS = 6;

/** New critical alerts that follow each other this closely share an investigation. */
export const CRITICAL_DELAY_MS = 20_000;

/** Time for a decision to reach the node that is about to investigate. */
const REPLICATION_MARGIN_MS = 2_000;

export interface FiringAlert extends AlertNotification {
  /** Only one alert is firing, so the earlier alerts of its group have ended, even if the sender did not report that. */
  readonly isAlone: boolean;
}

/**
 * Decides which incident a firing group belongs to, and whether and when it is investigated.
 * @param earlier recent decisions about other notifications, in order of arrival
 */
export function decideAlert(alert: FiringAlert, earlier: readonly DecidedAlert[], rules: AlertRules): AlertDecision {
  const { receivedAt, severity, keys } = alert;
  const membership: Membership = rules.incidents ? findIncident(alert, earlier) : { distance: 0 };
  const members = earlier.filter(({ incident }) => incident !== undefined && incident === membership.incident);
  const wanted = planInvestigation(alert, members);
  const limit = rules.investigationsPerHour;
  const isLimited = wanted.isInvestigated && countInvestigations(alert, earlier) >= limit;
  return { ...membership, ...(isLimited ? { ...skip('limit'), limit } : wanted), receivedAt, severity, keys };
}

/** Returns the record of a group's end; undefined if the group is in no incident. */
export function decideResolution(
  alert: AlertNotification,
  earlier: readonly DecidedAlert[],
): AlertDecision | undefined {
  const previous = findPrevious(alert, earlier);
  if (previous === undefined) return undefined;
  const { receivedAt, severity } = alert;
  return {
    incident: previous.incident,
    distance: previous.distance,
    ...skip('resolved'),
    receivedAt,
    severity,
    keys: [],
  };
}

function planInvestigation(alert: FiringAlert, members: readonly DecidedAlert[]): AlertOutcome {
  const investigated = members.filter(({ isInvestigated }) => isInvestigated);
  if (investigated.length === 0) return investigate('first');
  const hasSpare = countSpare(alert, members) > 0;
  const isMoreSevere = !investigated.some(({ severity }) => isAtLeast(severity, alert.severity));
  if (isMoreSevere && (hasSpare || isCritical(alert))) return investigate('more-severe');
  if (isRepetition(alert, members)) return skip('repeated');
  if (hasSpare && isNewCritical(alert, members)) return planCritical(alert, investigated.filter(isCritical));
  const pending = investigated.find((each) => willSee(each, alert));
  if (pending !== undefined) return cover(pending);
  const delayMs = hasSpare || !investigated.some(isFollowUp) ? chooseDelay(alert, members) : delayLast(alert, members);
  return { ...investigate('new'), ...(delayMs > 0 && { startsAt: alert.at + delayMs }) };
}

/**
 * Returns how many investigations an incident has left that are not reserved. One each is reserved for its first
 * critical group, for the groups that follow the first, and for those that join last.
 */
function countSpare(alert: FiringAlert, members: readonly DecidedAlert[]): number {
  const investigated = members.filter(({ isInvestigated }) => isInvestigated);
  const end = Math.max(alert.at, getClosingTime(members));
  const isLast = ({ startsAt = 0 }: DecidedAlert) => startsAt >= end;
  const reserved = [isCritical, isFollowUp, isLast].filter((isServed) => !investigated.some(isServed));
  const spent = investigated.filter(({ at }) => alert.at - at < HOUR_MS);
  return MAX_INCIDENT_INVESTIGATIONS - spent.length - reserved.length;
}

/** An investigation that starts at this time or later sees every group of the incident. */
function getClosingTime([first]: readonly DecidedAlert[]): number {
  return (first?.at ?? 0) + INCIDENT_AGE_MS + REPLICATION_MARGIN_MS;
}

function delayLast({ at }: FiringAlert, members: readonly DecidedAlert[]): number {
  return Math.max(getClosingTime(members) - at, ...INVESTIGATION_DELAYS_MS);
}

function isCritical({ severity }: AlertNotification): boolean {
  return severity === 'critical';
}

function isFollowUp({ reason }: DecidedAlert): boolean {
  return reason === 'new';
}

function isNewCritical(alert: FiringAlert, members: readonly DecidedAlert[]): boolean {
  if (!isCritical(alert)) return false;
  const known = new Set(members.filter((each) => isCritical(each) && isSeen(each)).flatMap(({ keys }) => keys));
  return alert.keys.some((key) => isKind(key, 'name') && !known.has(key));
}

/** A burst of critical alerts must not use up the investigations before most of its groups have arrived. */
function planCritical(alert: FiringAlert, investigated: readonly DecidedAlert[]): AlertOutcome {
  const near = investigated.filter(({ at, startsAt = at }) => Math.abs(startsAt - alert.at) <= CRITICAL_DELAY_MS);
  const pending = near.find((each) => willSee(each, alert));
  if (pending !== undefined) return cover(pending);
  return { ...investigate('new-critical'), ...(near.length > 0 && { startsAt: alert.at + CRITICAL_DELAY_MS }) };
}

function willSee({ startsAt = 0, keys }: DecidedAlert, alert: FiringAlert): boolean {
  return startsAt >= alert.at + REPLICATION_MARGIN_MS && isSameCluster(keys, alert.keys);
}

/** Whether some investigation includes the notification. */
function isSeen({ reason }: DecidedAlert): boolean {
  return reason !== 'limit' && reason !== 'resolved';
}

/** A node is no news by itself: another Pod of a workload often runs on another one. */
function isRepetition(alert: FiringAlert, members: readonly DecidedAlert[]): boolean {
  const own = members.filter(({ subject }) => subject === alert.subject);
  const seen = own.filter(isSeen);
  if (!seen.some(({ severity }) => isAtLeast(severity, alert.severity))) return false;
  const known = new Set(seen.flatMap(({ keys }) => keys));
  if (alert.keys.some((key) => !known.has(key) && !isKind(key, 'node'))) return false;
  const isFiringAgain = alert.isAlone || own.at(-1)?.reason === 'resolved';
  const isRecent = ({ isInvestigated, at, startsAt = at }: DecidedAlert) =>
    isInvestigated && alert.at - startsAt <= FLAP_WINDOW_MS;
  return !isFiringAgain || members.some(isRecent);
}

/** A group on its own has no others to wait for, until it has changed too often. */
function chooseDelay({ subject, at }: FiringAlert, members: readonly DecidedAlert[]): number {
  const rounds = members.filter((each) => (each.reason === 'first' || isFollowUp(each)) && at - each.at < HOUR_MS);
  const last = INVESTIGATION_DELAYS_MS.length - 1;
  if (rounds.length < last && members.every((each) => each.subject === subject)) return 0;
  return INVESTIGATION_DELAYS_MS[Math.min(rounds.length, last)] ?? 0;
}

/** Less severe alerts do not count, so that warnings never use up the limit for a critical alert. */
function countInvestigations({ at, severity }: FiringAlert, earlier: readonly DecidedAlert[]): number {
  return earlier.filter((each) => each.isInvestigated && at - each.at < HOUR_MS && isAtLeast(each.severity, severity))
    .length;
}

function investigate(reason: AlertReason): AlertOutcome {
  return { isInvestigated: true, reason };
}

function cover({ eventId }: DecidedAlert): AlertOutcome {
  return { ...skip('covered'), coveredBy: eventId };
}

function skip(reason: AlertReason): AlertOutcome {
  return { isInvestigated: false, reason };
}
