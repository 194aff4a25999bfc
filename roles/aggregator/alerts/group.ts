import { hash } from 'node:crypto';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import type { Severity } from '#protocols/events/event.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import type { AlertsState } from '#protocols/records/record.ts';
import { DAY_MS } from '#protocols/time.ts';
import { MAX_TRACKED_ALERTS, readSeverity, UNKNOWN_SEVERITY } from '../../policy/alerts.ts';
import { truncateText } from '../../text/truncate.ts';
import { getCount, getObject, getObjects, getString } from '../json.ts';
import { toRfc3339 } from '../rfc3339.ts';

/** Alerts that Alertmanager or Grafana reports together because their labels put them into one group. */
export interface AlertGroup {
  readonly alerts: readonly JsonObject[];
  /** The alerts that are firing. */
  readonly firing: readonly JsonObject[];
  /** Number of alerts that the notification does not list. */
  readonly leftOut: number;
  /** False only if all are known to be resolved: the sender derives `status` from the listed ones alone. */
  readonly isFiring: boolean;
  /** 12 hex digits of the hash of the group's key, which stays the same whatever the group contains. */
  readonly fingerprint: string;
}

export function readGroup(payload: JsonObject): AlertGroup {
  const alerts = getObjects(payload, 'alerts');
  const fingerprint = hashJson(getString(payload, 'groupKey')).slice(0, 12);
  const firing = alerts.filter((alert) => !isResolved(alert));
  const leftOut = countTruncated(payload);
  return { alerts, firing, leftOut, isFiring: firing.length + leftOut > 0, fingerprint };
}

/**
 * Hashes the content of a notification: which alerts of the group are firing since when, and which are resolved.
 * Replicas of one Alertmanager yield the same hash, and so do reminders, which have newer numbers in their texts.
 * @returns 32 hex digits
 */
export function hashContent(payload: JsonObject): string {
  const alerts = getObjects(payload, 'alerts').map(
    (alert) => `${identifyAlert(alert)} ${getString(alert, 'status')} ${normalizeStartTime(alert)}`,
  );
  const leftOut = countTruncated(payload);
  return hashJson([getString(payload, 'groupKey'), alerts.sort(), ...(leftOut > 0 ? [leftOut] : [])]);
}

/** Returns the current state of a group, for comparison with the next notification. Resolved alerts are omitted. */
export function computeAlertsState(payload: JsonObject): AlertsState {
  const { firing } = readGroup(payload);
  const on = [...new Set(firing.map(computeAlertId))].sort();
  const others = on.splice(MAX_TRACKED_ALERTS);
  if (others.length > 0) on.push(shortHash(others));
  return { on, leftOut: countTruncated(payload) };
}

/**
 * Alerts omitted by Alertmanager's `max_alerts`:
 * https://prometheus.io/docs/alerting/latest/configuration/#webhook_config
 */
function countTruncated(payload: JsonObject): number {
  return getCount(payload, 'truncatedAlerts') ?? 0;
}

export function computeAlertId(alert: JsonObject): string {
  return shortHash([identifyAlert(alert), normalizeStartTime(alert)]);
}

function identifyAlert(alert: JsonObject): string {
  return getString(alert, 'fingerprint') || JSON.stringify(alert.labels);
}

const TIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)$/;

/**
 * Replicas may be in different time zones, so this returns the time in UTC, with a fraction without trailing zeros, as
 * Go writes it.
 */
function normalizeStartTime(alert: JsonObject): string {
  const text = getString(alert, 'startsAt');
  const [, seconds = '', fraction = '', zone = ''] = TIME.exec(text) ?? [];
  const utc = toRfc3339(seconds + zone)?.slice(0, seconds.length);
  const part = fraction.replace(/0+$/, '');
  return utc === undefined ? text : `${utc}${part && `.${part}`}Z`;
}

function shortHash(value: unknown): string {
  return hashJson(value).slice(0, 10);
}

function hashJson(value: unknown): string {
  return hash('sha256', JSON.stringify(value)).slice(0, 32);
}

export function isResolved(alert: JsonObject): boolean {
  return getString(alert, 'status') === 'resolved';
}

/** How Go writes a missing time. */
const GO_ZERO_TIME = '0001-01-01T00:00:00.000Z';

/** A later time is not due to the sender's clock: `amtool` starts an alert at its given end, for example. */
const MAX_CLOCK_LEAD_MS = DAY_MS;

/** Returns the RFC 3339 time at which an alert last began or ended; undefined if none is given, or only future ones. */
export function findLastChange({ alerts }: AlertGroup, now: number): string | undefined {
  const times = alerts.map((alert) => toRfc3339(isResolved(alert) ? alert.endsAt : alert.startsAt));
  return times
    .filter((time) => time !== undefined && time !== GO_ZERO_TIME && Date.parse(time) <= now + MAX_CLOCK_LEAD_MS)
    .sort()
    .at(-1);
}

/** Returns the worst severity of the firing alerts, or else of all. */
export function findWorstSeverity({ alerts, firing }: AlertGroup): Severity {
  const severities = (firing.length > 0 ? firing : alerts).map((alert) =>
    readSeverity(Object.fromEntries(listLabels(getObject(alert, 'labels')))),
  );
  return SEVERITIES.findLast((severity) => severities.includes(severity)) ?? UNKNOWN_SEVERITY;
}

/**
 * Names that begin with two underscores are internal to Prometheus:
 * https://prometheus.io/docs/concepts/data_model/#metric-names-and-labels
 */
export function listLabels(labels: JsonObject): readonly (readonly [name: string, value: string])[] {
  return Object.entries(labels).flatMap(([name, value]) =>
    typeof value === 'string' && value !== '' && !name.startsWith('__') ? [[name, value] as const] : [],
  );
}

/** Annotations that describe an alert, the shortest first. */
const TEXT_ANNOTATIONS = ['summary', 'description', 'message'];

export function listTexts(annotations: JsonObject): readonly string[] {
  return [...new Set(TEXT_ANNOTATIONS.map((key) => getString(annotations, key)))].filter((text) => text !== '');
}

export const MAX_OTHER_ANNOTATIONS = 10;
export const MAX_ANNOTATION_CHARS = 500;

/** Returns the other annotations as `name: value`. `runbook_url` is already a link of the event. */
export function listOtherAnnotations(annotations: JsonObject): readonly string[] {
  const all = listLabels(annotations).filter(([name]) => name !== 'runbook_url' && !TEXT_ANNOTATIONS.includes(name));
  const kept = all.slice(0, MAX_OTHER_ANNOTATIONS).map(([name, value]) => {
    const text = `${name}: ${value}`;
    return text.length > MAX_ANNOTATION_CHARS ? truncateText(text, MAX_ANNOTATION_CHARS) : text;
  });
  return all.length === kept.length ? kept : [...kept, `Omitted ${plural(all.length - kept.length, 'annotation')}.`];
}
