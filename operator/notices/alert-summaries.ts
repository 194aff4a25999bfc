import { listAlertKeys } from '../../agents/investigate/incidents/keys.ts';
import { BoundedMap } from '../../lib/bounded-map.ts';
import { escapeControls } from '../../lib/control-characters.ts';
import type { MeshEvent, Severity } from '../../protocols/events/event.ts';
import { SEVERITIES } from '../../protocols/events/event-constants.ts';
import { compareText, type EventId } from '../../protocols/ids.ts';
import { isMonitoringAlert } from '../../protocols/node-tools.ts';
import { getEventTitle } from '../../roles/policy/title.ts';
import { type EventHistoryParts, loadFacts } from '../../roles/replica/queries/event-histories.ts';
import { getEventRow } from '../../roles/replica/queries/subject-events.ts';
import { formatSeverity } from './messages/alert-notice.ts';
import { shorten } from './messages/style.ts';

/** What is needed of a notification to rank it and to list its group. Texts are masked, and fit into inline code. */
export interface AlertSummary {
  readonly name: string;
  readonly severity: Severity;
  readonly severityWord: string;
  /** `name=value`, the most telling first. */
  readonly labels: readonly string[];
  /** Number of its alerts that fire. */
  readonly firing: number;
  /** What it may have in common with related groups. */
  readonly keys: readonly string[];
}

const MAX_CACHED = 5_000;
const MAX_TEXT_CHARACTERS = 80;

const FIRST_LABELS = ['cluster', 'namespace', 'deployment', 'statefulset', 'daemonset', 'service', 'node', 'pod'];
const OMITTED_LABELS = ['alertname', 'severity', 'url', 'runbook'];

/** Higher for a worse severity. */
export function rankSeverity(severity: Severity): number {
  return SEVERITIES.indexOf(severity);
}

/** Caches summaries, because every change in a storm needs those of all its groups. */
export class AlertSummaries {
  readonly #clusterLabel: string | undefined;
  readonly #parts: EventHistoryParts;
  readonly #cache = new BoundedMap<EventId, AlertSummary>(MAX_CACHED);

  constructor({ clusterLabel }: { readonly clusterLabel?: string }, parts: EventHistoryParts) {
    this.#clusterLabel = clusterLabel;
    this.#parts = parts;
  }

  /** Undefined if the event is no alert, or is not here. */
  async load(eventId: EventId): Promise<AlertSummary | undefined> {
    const cached = this.#cache.get(eventId);
    if (cached !== undefined) return cached;
    const row = getEventRow(eventId, this.#parts.tables);
    if (row === undefined || !isMonitoringAlert(row)) return undefined;
    const [fact] = await loadFacts(eventId, this.#parts, { types: ['event'] });
    if (fact?.record.type !== 'event') return undefined;
    const summary = summarize(fact.record.event, this.#clusterLabel);
    this.#cache.set(eventId, summary);
    return summary;
  }
}

function summarize(event: MeshEvent, clusterLabel: string | undefined): AlertSummary {
  const { severity = 'high', data } = event;
  const place = (name: string) => (FIRST_LABELS.includes(name) ? FIRST_LABELS.indexOf(name) : FIRST_LABELS.length);
  const labels = Object.entries(data.alert?.labels ?? {})
    .filter(([name]) => !OMITTED_LABELS.includes(name))
    .sort(([a], [b]) => place(a) - place(b) || compareText(a, b));
  return {
    name: formatAlertName(event),
    severity,
    severityWord: formatSeverity(event) ?? severity,
    labels: labels.map(([name, value]) => toInline(`${name}=${value}`)),
    firing: Number(data.facts?.firing ?? 1),
    keys: listAlertKeys(event, clusterLabel),
  };
}

export function formatAlertName(event: MeshEvent): string {
  return toInline(getEventTitle(event));
}

function toInline(text: string): string {
  return escapeControls(shorten(text, MAX_TEXT_CHARACTERS)).replaceAll(/[\s`]+/g, ' ');
}
