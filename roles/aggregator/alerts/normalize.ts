import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { MeshError } from '#protocols/errors.ts';
import type { EventData } from '#protocols/events/event.ts';
import { LIST_LIMITS, TEXT_LIMITS } from '#protocols/events/event-constants.ts';
import { createRootEvent } from '#protocols/events/root-event.ts';
import type { AlertLabels } from '../../policy/alerts.ts';
import { isQuiet, LABEL_FACT_PREFIX } from '../../policy/alerts.ts';
import { EventTruncator, truncateText } from '../../text/truncate.ts';
import { getObject, getString } from '../json.ts';
import type { NormalizeResult, Normalizer } from '../normalizer.ts';
import type { GroupChanges } from './changes.ts';
import { findChanges, listChanges, narrowToStarted } from './changes.ts';
import {
  type AlertGroup,
  computeAlertsState,
  findLastChange,
  findWorstSeverity,
  listLabels,
  listOtherAnnotations,
  listTexts,
  readGroup,
} from './group.ts';

/** For version 4 of Alertmanager's webhook: https://prometheus.io/docs/alerting/latest/configuration/#webhook_config */
export const normalizeAlertmanager = createNormalizer('alertmanager', 'io.prometheus.alertmanager');

/**
 * Grafana sends the same fields and a few more.
 * https://grafana.com/docs/grafana/latest/alerting/configure-notifications/manage-contact-points/integrations/webhook-notifier/
 */
export const normalizeGrafana = createNormalizer('grafana', 'com.grafana.alerting');

type AlertNormalizer = (...input: Parameters<Normalizer>) => Extract<NormalizeResult, { status: 'event' }>;

function createNormalizer(sender: string, type: string): AlertNormalizer {
  return (_name, id, payload, { org, receivedAt, previous }) => {
    const group = readGroup(payload);
    if (group.alerts.length === 0)
      throw new MeshError('payload-invalid', { event: sender, problem: 'the payload has no alerts' });
    const clip = new EventTruncator();
    const { isFiring } = group;
    const changes = findChanges(group, previous);
    const narrowed = narrowToStarted(payload, group, changes);
    const described = readGroup(narrowed);
    const severity = findWorstSeverity(described);
    const hasNews = changes.started.length + changes.leftOut > 0;
    const name = getString(getObject(payload, 'groupLabels'), 'alertname');
    return {
      status: 'event',
      // An alert that fires again has the same body.
      repeats: true,
      alerts: computeAlertsState(payload),
      event: createRootEvent({
        id,
        source: clip.text(getString(payload, 'externalURL') || `urn:${sender}`, 'url', 'source'),
        type: `${type}.${isFiring ? 'firing' : 'resolved'}`,
        // Built only from parts that never change within a group, or the order of its events would be lost.
        subject: clip.text(`${sender}/${name === '' ? '' : `${name}/`}${group.fingerprint}`, 'title', 'subject'),
        time: findLastChange(described, receivedAt) ?? new Date(receivedAt).toISOString(),
        kind: hasNews && !isQuiet(severity) ? 'needs_attention' : 'status_changed',
        org,
        repository: '',
        actor: sender,
        actortype: 'bot',
        authorassociation: 'UNKNOWN',
        severity,
        data: readData(narrowed, group, changes, clip),
      }),
    };
  };
}

/** Describes the new alerts, so that a standing one does not lend them its name, runbook or cluster. */
function readData(payload: JsonObject, whole: AlertGroup, changes: GroupChanges, clip: EventTruncator): EventData {
  const { alerts, firing, leftOut, isFiring, fingerprint } = whole;
  const group = readGroup(payload);
  const receiver = clip.text(getString(payload, 'receiver'), 'name', 'facts.receiver');
  const name = clip.text(readAlertName(payload, group), 'title', 'alert.name');
  const labels = readLabels(payload, group, clip);
  const differing = readDifferingLabels(payload, group, clip);
  const summary = clip.text(formatTruncationNote(group) + formatSummary(payload, group, clip), 'body', 'alert.summary');
  const status = isFiring ? 'firing' : 'resolved';
  const otherAlerts = clip.text(formatOthers(whole, group, labels), 'message', 'facts.otherAlerts');
  const alertChanges = listChanges(changes, labels, clip);
  const { truncated } = clip;
  return {
    action: status,
    alert: { name, status, fingerprint, labels, summary },
    alertChanges,
    facts: {
      receiver,
      alerts: alerts.length,
      firing: firing.length,
      ...(leftOut > 0 && { leftOut }),
      ...differing,
      ...(otherAlerts && { otherAlerts }),
    },
    ...(truncated.length > 0 && { truncated }),
  };
}

function readAlertName(payload: JsonObject, { alerts: [first = {}] }: AlertGroup): string {
  return (
    getString(getObject(payload, 'commonLabels'), 'alertname') || getString(getObject(first, 'labels'), 'alertname')
  );
}

/** Labels that all alerts share, and links to more information. */
function readLabels(
  payload: JsonObject,
  { alerts: [first = {}] }: AlertGroup,
  clip: EventTruncator,
): Record<string, string> {
  const url = getString(first, 'panelURL') || getString(first, 'dashboardURL') || getString(first, 'generatorURL');
  const runbook =
    getString(getObject(payload, 'commonAnnotations'), 'runbook_url') ||
    getString(getObject(first, 'annotations'), 'runbook_url');
  // A label `runbook` is often only a name.
  const all = listLabels({ url, runbook, ...getObject(payload, 'commonLabels'), ...(runbook && { runbook }) });
  const clipped = clip.list(all, LIST_LIMITS.labels, 'alert.labels', ([label, value]) => {
    const name = clip.text(label, 'name', 'alert.labels');
    return [name, clip.text(value, 'name', `alert.labels.${name}`)] as const;
  });
  return Object.fromEntries(clipped);
}

/** Limit for the labels that differ within a group, and for the values of each. */
const MAX_DIFFERING = 20;

/**
 * Lists the values of labels that not all alerts share, such as the clusters of a group. Those with few values come
 * first. A label with too many values is omitted, because a partial list would look complete.
 */
function readDifferingLabels(
  payload: JsonObject,
  { firing }: AlertGroup,
  clip: EventTruncator,
): Record<string, string> {
  const common = getObject(payload, 'commonLabels');
  const values = new Map<string, Set<string>>();
  for (const [name, value] of firing.flatMap((alert) => listLabels(getObject(alert, 'labels')))) {
    if (!Object.hasOwn(common, name)) values.getOrInsertComputed(name, () => new Set()).add(value);
  }
  const lists = [...values]
    .filter(([, { size }]) => size <= MAX_DIFFERING)
    .sort(([, a], [, b]) => a.size - b.size)
    .map(([name, set]) => [`${LABEL_FACT_PREFIX}${name}`, JSON.stringify([...set].sort())] as const)
    .filter(([name, list]) => name.length <= TEXT_LIMITS.name && list.length <= TEXT_LIMITS.message)
    .slice(0, MAX_DIFFERING);
  return Object.fromEntries(
    lists.map(([name, list]) => [clip.text(name, 'name', 'facts'), clip.text(list, 'message', 'facts')]),
  );
}

/** Comes first, so that it survives truncation. */
function formatTruncationNote({ firing, leftOut }: AlertGroup): string {
  if (leftOut === 0) return '';
  const resolved = firing.length === 0 ? 'The listed alerts are resolved. ' : '';
  return `${resolved}The sender left out ${leftOut} more (max_alerts), which may be firing.\n\n`;
}

/** Limit for the lines of a group with their descriptions. Every turn of an investigation pays for them. */
const MAX_DESCRIBED_CHARS = 12_000;

/** Shared annotations first, then one line for each alert, the firing ones first. */
function formatSummary(payload: JsonObject, { alerts, firing }: AlertGroup, clip: EventTruncator): string {
  const commonAnnotations = getObject(payload, 'commonAnnotations');
  const [only = {}] = alerts;
  if (alerts.length === 1) {
    // A sender other than Alertmanager may not repeat the alert's annotations as shared ones.
    const own = getObject(only, 'annotations');
    const others = listOtherAnnotations({ ...commonAnnotations, ...own }).join('\n');
    const texts = new Set([...listTexts(commonAnnotations), ...listTexts(own), formatValues(only), others]);
    return [...texts].filter((text) => text !== '').join('\n\n');
  }
  const shared = [...listTexts(commonAnnotations), ...listOtherAnnotations(commonAnnotations)];
  const common = getObject(payload, 'commonLabels');
  const lines = clip.list([...new Set([...firing, ...alerts])], LIST_LIMITS.paths, 'alert.summary', (alert) => {
    const own = getObject(alert, 'annotations');
    const texts = listTexts(own);
    const format = (kept: readonly string[]) =>
      formatAlertLine(
        alert,
        common,
        kept.filter((text) => !shared.includes(text)),
      );
    return {
      short: format(texts.slice(0, 1)),
      described: format(texts),
      full: format([...texts, ...listOtherAnnotations(own)]),
    };
  });
  return [...shared, fitLines(lines).join('\n')].join('\n\n');
}

/** Lists the rest of the group, which may help to explain the new alerts. */
function formatOthers({ alerts }: AlertGroup, described: AlertGroup, labels: AlertLabels): string {
  const others = [...new Set(alerts).difference(new Set(described.alerts))].slice(0, LIST_LIMITS.paths);
  const lines = others.map((alert) => {
    const same = listLabels(getObject(alert, 'labels')).filter(([name, value]) => labels[name] === value);
    return formatAlertLine(alert, Object.fromEntries(same), [`since ${getString(alert, 'startsAt')}`]);
  });
  const text = lines.join('\n');
  return text.length > TEXT_LIMITS.message ? truncateText(text, TEXT_LIMITS.message) : text;
}

/** Every alert gets its short line. While they fit, the descriptions are added, and then the other annotations. */
function fitLines(lines: readonly Readonly<Record<'short' | 'described' | 'full', string>>[]): readonly string[] {
  let remaining = MAX_DESCRIBED_CHARS - sumBy(lines, ({ short }) => short.length);
  const extend = (line: string, longer: string) => {
    if (longer.length - line.length > remaining) return line;
    remaining -= longer.length - line.length;
    return longer;
  };
  const fitted = lines
    .map(({ short, described, full }) => ({ line: extend(short, described), full }))
    .map(({ line, full }) => extend(line, full));
  const omitted = lines.filter(({ full }, i) => fitted[i] !== full).length;
  return omitted === 0 ? fitted : [...fitted, `Omitted details of ${plural(omitted, 'alert')}.`];
}

/** `- firing (instance=b): 7 % of requests fail`. Names only labels that not all alerts share. */
function formatAlertLine(alert: JsonObject, common: JsonObject, texts: readonly string[]): string {
  const own = listLabels(getObject(alert, 'labels')).filter(([name]) => !Object.hasOwn(common, name));
  const labelList = own.length === 0 ? '' : ` (${own.map(([name, value]) => `${name}=${value}`).join(', ')})`;
  const details = [...texts, formatValues(alert)].filter((text) => text !== '').join('; ');
  return `- ${getString(alert, 'status')}${labelList}${details === '' ? '' : `: ${details}`}`;
}

/** Values that Grafana measured, by query name: `A=812.5, B=3`. */
function formatValues(alert: JsonObject): string {
  const values = Object.entries(getObject(alert, 'values')).filter(([, value]) => typeof value === 'number');
  return values.map(([name, value]) => `${name}=${value}`).join(', ');
}
