import { MeshError } from '../../../protocols/errors.ts';
import type { EventData, Severity } from '../../../protocols/event.ts';
import { LIST_LIMITS } from '../../../protocols/event-words.ts';
import { Clip } from '../../text/clip.ts';
import { type JsonObject, objectAt, textAt } from '../json.ts';
import type { Normalizer } from '../normalizer.ts';
import { type AlertGroup, changedAt, readGroup, severityOf, stateOf } from './group.ts';

/** For version 4 of Alertmanager's webhook: https://prometheus.io/docs/alerting/latest/configuration/#webhook_config */
export const normalizeAlertmanager = normalizerFor('alertmanager', 'io.prometheus.alertmanager');

/**
 * Grafana sends the same fields and a few more.
 * https://grafana.com/docs/grafana/latest/alerting/configure-notifications/manage-contact-points/integrations/webhook-notifier/
 */
export const normalizeGrafana = normalizerFor('grafana', 'com.grafana.alerting');

/** Recorded without alerting anyone: Prometheus keeps one alert firing all the time, so that its absence is noticed. */
const MILD: ReadonlySet<Severity> = new Set(['info', 'low']);

function normalizerFor(sender: string, type: string): Normalizer {
  return (_name, id, payload, { org, receivedAt }) => {
    const group = readGroup(payload);
    if (group.alerts.length === 0)
      throw new MeshError('payload-invalid', { event: sender, problem: 'it has no alerts' });
    const clip = new Clip();
    const { isOn } = group;
    const severity = severityOf(group);
    const name = textAt(objectAt(payload, 'groupLabels'), 'alertname');
    return {
      status: 'event',
      // An alert that fires again has the same body.
      repeats: true,
      alerts: stateOf(payload),
      event: {
        specversion: '1.0',
        id,
        source: clip.text(textAt(payload, 'externalURL') || `urn:${sender}`, 'url', 'source'),
        type: `${type}.${isOn ? 'firing' : 'resolved'}`,
        // Only of parts that never change within a group, or the order of its events would be lost.
        subject: clip.text(`${sender}/${name === '' ? '' : `${name}/`}${group.fingerprint}`, 'title', 'subject'),
        time: changedAt(group) ?? new Date(receivedAt).toISOString(),
        datacontenttype: 'application/json',
        kind: isOn && !MILD.has(severity) ? 'needs_attention' : 'status_changed',
        org,
        repository: '',
        actor: sender,
        actortype: 'bot',
        authorassociation: 'UNKNOWN',
        hops: 0,
        correlationid: id,
        severity,
        data: readData(payload, group, clip),
      },
    };
  };
}

function readData(payload: JsonObject, group: AlertGroup, clip: Clip): EventData {
  const { alerts, firing, leftOut, isOn, fingerprint } = group;
  const receiver = clip.text(textAt(payload, 'receiver'), 'name', 'facts.receiver');
  const name = clip.text(nameOf(payload, group), 'title', 'alert.name');
  const labels = readLabels(payload, group, clip);
  const summary = clip.text(leftOutNote(group) + summaryOf(payload, group, clip), 'body', 'alert.summary');
  const status = isOn ? 'firing' : 'resolved';
  const { truncated } = clip;
  return {
    action: status,
    alert: { name, status, fingerprint, labels, summary },
    facts: { receiver, alerts: alerts.length, firing: firing.length, ...(leftOut > 0 && { leftOut }) },
    ...(truncated.length > 0 && { truncated }),
  };
}

function nameOf(payload: JsonObject, { alerts: [first = {}] }: AlertGroup): string {
  return textAt(objectAt(payload, 'commonLabels'), 'alertname') || textAt(objectAt(first, 'labels'), 'alertname');
}

/** Labels that all alerts share, and links to more information. */
function readLabels(payload: JsonObject, { alerts: [first = {}] }: AlertGroup, clip: Clip): Record<string, string> {
  const url = textAt(first, 'panelURL') || textAt(first, 'dashboardURL') || textAt(first, 'generatorURL');
  const runbook = textAt(objectAt(payload, 'commonAnnotations'), 'runbook_url');
  const all = labelsIn({ url, runbook, ...objectAt(payload, 'commonLabels') });
  const kept = clip.list(all, LIST_LIMITS.labels, 'alert.labels', ([label, value]) => {
    const name = clip.text(label, 'name', 'alert.labels');
    return [name, clip.text(value, 'name', `alert.labels.${name}`)] as const;
  });
  return Object.fromEntries(kept);
}

/**
 * Names that begin with two underscores are internal to Prometheus:
 * https://prometheus.io/docs/concepts/data_model/#metric-names-and-labels
 */
function labelsIn(labels: JsonObject): readonly (readonly [name: string, value: string])[] {
  return Object.entries(labels).flatMap(([name, value]) =>
    typeof value === 'string' && value !== '' && !name.startsWith('__') ? [[name, value] as const] : [],
  );
}

/** Comes first, so that it outlasts a cut. */
function leftOutNote({ firing, leftOut }: AlertGroup): string {
  if (leftOut === 0) return '';
  const resolved = firing.length === 0 ? 'The listed alerts are resolved. ' : '';
  return `${resolved}The sender left out ${leftOut} more (max_alerts), which may be firing.\n\n`;
}

/** Shared annotations first, then one line for each alert. */
function summaryOf(payload: JsonObject, { alerts }: AlertGroup, clip: Clip): string {
  const common = objectAt(payload, 'commonAnnotations');
  const said = ['summary', 'description', 'message'].map((key) => textAt(common, key)).filter((text) => text !== '');
  const [only = {}] = alerts;
  if (alerts.length === 1) return [...said, valuesOf(only)].filter((text) => text !== '').join('\n\n');
  const others = objectAt(payload, 'commonLabels');
  const lines = clip.list(alerts, LIST_LIMITS.paths, 'alert.summary', (alert) => lineOf(alert, others));
  return [...said, lines.join('\n')].join('\n\n');
}

/** `- firing (instance=b): 7 % of requests fail`. Names only labels that not all alerts share. */
function lineOf(alert: JsonObject, common: JsonObject): string {
  const own = labelsIn(objectAt(alert, 'labels')).filter(([name]) => !Object.hasOwn(common, name));
  const place = own.length === 0 ? '' : ` (${own.map(([name, value]) => `${name}=${value}`).join(', ')})`;
  const annotations = objectAt(alert, 'annotations');
  const said = textAt(annotations, 'summary') || textAt(annotations, 'description');
  const words = [said, valuesOf(alert)].filter((text) => text !== '').join('; ');
  return `- ${textAt(alert, 'status')}${place}${words === '' ? '' : `: ${words}`}`;
}

/** Values that Grafana measured, by query name: `A=812.5, B=3`. */
function valuesOf(alert: JsonObject): string {
  const values = Object.entries(objectAt(alert, 'values')).filter(([, value]) => typeof value === 'number');
  return values.map(([name, value]) => `${name}=${value}`).join(', ');
}
