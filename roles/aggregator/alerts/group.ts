import { hash } from 'node:crypto';
import type { Severity } from '../../../protocols/event.ts';
import type { AlertsState } from '../../../protocols/records/record.ts';
import { severityIn } from '../../policy/severity-words.ts';
import { countAt, type JsonObject, objectAt, objectsAt, textAt } from '../json.ts';
import { toRfc3339 } from '../rfc3339.ts';

/** Alerts that Alertmanager or Grafana reports together because their labels put them into one group. */
export interface AlertGroup {
  readonly alerts: readonly JsonObject[];
  /** The alerts that are firing. */
  readonly firing: readonly JsonObject[];
  /** Number of alerts that the notification does not list. */
  readonly leftOut: number;
  /** False only if all are known to be resolved: the sender derives `status` from the listed ones alone. */
  readonly isOn: boolean;
  /** 12 hex digits of the hash of the group's key, which stays the same whatever the group contains. */
  readonly fingerprint: string;
}

export function readGroup(payload: JsonObject): AlertGroup {
  const alerts = objectsAt(payload, 'alerts');
  const fingerprint = digestOf(textAt(payload, 'groupKey')).slice(0, 12);
  const firing = alerts.filter((alert) => !isOver(alert));
  const leftOut = leftOutOf(payload);
  return { alerts, firing, leftOut, isOn: firing.length + leftOut > 0, fingerprint };
}

/**
 * Identifies what a notification says: which alerts of the group are firing since when, and which are resolved.
 * Replicas of one Alertmanager say the same, and so do reminders, which have newer numbers in their texts.
 * @returns 32 hex digits
 */
export function contentOf(payload: JsonObject): string {
  const alerts = objectsAt(payload, 'alerts').map(
    (alert) => `${nameOf(alert)} ${textAt(alert, 'status')} ${since(alert)}`,
  );
  const leftOut = leftOutOf(payload);
  return digestOf([textAt(payload, 'groupKey'), alerts.sort(), ...(leftOut > 0 ? [leftOut] : [])]);
}

/** Most alerts that are told apart; any others count as one. They take 5 KB of a record. */
const MOST_ON = 400;

/** Returns the current state of a group, for comparison with the next notification. Resolved alerts are left out. */
export function stateOf(payload: JsonObject): AlertsState {
  const { firing } = readGroup(payload);
  const on = [...new Set(firing.map((alert) => shortHash([nameOf(alert), since(alert)])))].sort();
  const others = on.splice(MOST_ON);
  if (others.length > 0) on.push(shortHash(others));
  return { on, leftOut: leftOutOf(payload) };
}

/**
 * Alerts left out by Alertmanager's `max_alerts`:
 * https://prometheus.io/docs/alerting/latest/configuration/#webhook_config
 */
function leftOutOf(payload: JsonObject): number {
  return countAt(payload, 'truncatedAlerts') ?? 0;
}

function nameOf(alert: JsonObject): string {
  return textAt(alert, 'fingerprint') || JSON.stringify(alert.labels);
}

const TIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)$/;

/**
 * Replicas may be in different time zones, so this returns the time in UTC, with a fraction without trailing zeros, as
 * Go writes it.
 */
function since(alert: JsonObject): string {
  const text = textAt(alert, 'startsAt');
  const [, seconds = '', fraction = '', zone = ''] = TIME.exec(text) ?? [];
  const utc = toRfc3339(seconds + zone)?.slice(0, seconds.length);
  const part = fraction.replace(/0+$/, '');
  return utc === undefined ? text : `${utc}${part && `.${part}`}Z`;
}

function shortHash(value: unknown): string {
  return digestOf(value).slice(0, 10);
}

function digestOf(value: unknown): string {
  return hash('sha256', JSON.stringify(value)).slice(0, 32);
}

function isOver(alert: JsonObject): boolean {
  return textAt(alert, 'status') === 'resolved';
}

/** How Go writes a missing time. */
const ZERO = '0001-01-01T00:00:00.000Z';

/** Returns the RFC 3339 time at which an alert last began or ended; undefined if none is given. */
export function changedAt({ alerts }: AlertGroup): string | undefined {
  const times = alerts.map((alert) => toRfc3339(isOver(alert) ? alert.endsAt : alert.startsAt));
  return times
    .filter((time) => time !== undefined && time !== ZERO)
    .sort()
    .at(-1);
}

const WORST_FIRST: readonly Severity[] = ['critical', 'high', 'medium', 'low', 'info'];

/**
 * Returns the worst severity of the firing alerts, from their label `severity`. An unknown or missing value counts as
 * high, because someone wanted to be alerted.
 */
export function severityOf({ alerts, firing }: AlertGroup): Severity {
  const said = (firing.length > 0 ? firing : alerts).map((alert) => {
    return severityIn(textAt(objectAt(alert, 'labels'), 'severity')) ?? 'high';
  });
  return WORST_FIRST.find((severity) => said.includes(severity)) ?? 'high';
}
