import { listAlertKeys } from '#agents/investigate/incidents/keys.ts';
import { listTellingLabels } from '#agents/investigate/incidents/labels.ts';
import { BoundedMap } from '#lib/bounded-map.ts';
import { escapeControls } from '#lib/control-characters.ts';
import { plural } from '#lib/plural.ts';
import { truncate } from '#lib/truncate.ts';
import type { MeshEvent, Severity } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import { computeDigest } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import type { EventRecord } from '#protocols/records/record.ts';
import { selectsAlert } from '#roles/policy/alert-selection.ts';
import type { Alert } from '#roles/policy/alerts.ts';
import {
  isFiringAlert,
  listFiringIds,
  listResolvedAlerts,
  listStartedAlerts,
  UNKNOWN_SEVERITY,
} from '#roles/policy/alerts.ts';
import { parseSeverity } from '#roles/policy/severity-aliases.ts';
import type { NoticeChannel } from '#roles/ports/notice-channel.ts';
import { type EventHistoryParts, loadFacts } from '#roles/replica/queries/event-histories.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';

/** An alert that a channel shows. Name and caption are masked, and fit into inline code. */
export interface ShownAlert extends Alert {
  /** The same for each start of the alert. */
  readonly identity: string;
  readonly name: string;
  /** Its name and labels. */
  readonly caption: string;
  /** People know the alert's own word, such as `warning`. */
  readonly severityWord: string;
}

/** What a notification changes in a channel. */
export interface AlertSummary {
  readonly row: Row<'events'>;
  readonly severity: Severity;
  readonly started: readonly ShownAlert[];
  readonly resolved: readonly ShownAlert[];
  /** Whether the channel's labels exclude some of its new alerts. */
  readonly isFiltered: boolean;
  /** Ids of all firing alerts of its group; undefined if they are not all known. */
  readonly firing: ReadonlySet<string> | undefined;
  /** compat: 0.2.0 lists no alerts, so a notification stands for its whole group. */
  readonly isLegacy: boolean;
  /** What it may have in common with related notifications. */
  readonly keys: readonly string[];
}

interface SummaryOptions {
  readonly channel: NoticeChannel;
  readonly clusterLabel?: string;
}

const MAX_CACHED = 5_000;
const MAX_TEXT_CHARACTERS = 80;

/** Caches summaries, because every change in a storm needs those of all its notifications. */
export class AlertSummaries {
  readonly #options: SummaryOptions;
  readonly #parts: EventHistoryParts;
  readonly #cache = new BoundedMap<EventId, AlertSummary>(MAX_CACHED);

  constructor(options: SummaryOptions, parts: EventHistoryParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /** Undefined if the event is no alert, or is not here. */
  async load(eventId: EventId): Promise<AlertSummary | undefined> {
    const row = getEventRow(eventId, this.#parts.tables);
    if (row === undefined || !isMonitoringAlert(row)) return undefined;
    const cached = this.#cache.get(eventId);
    if (cached?.row.at === row.at) return cached;
    const [fact] = await loadFacts(eventId, this.#parts, { types: ['event'] });
    if (fact?.record.type !== 'event') return undefined;
    const summary = { ...summarize(fact.record, this.#options), row };
    this.#cache.set(eventId, summary);
    return summary;
  }
}

function summarize(
  { event, alerts }: EventRecord,
  { channel, clusterLabel }: SummaryOptions,
): Omit<AlertSummary, 'row'> {
  const show = (all: readonly Alert[]) =>
    all.filter((alert) => selectsAlert(channel.labels, alert)).map((alert) => toShownAlert(alert, event));
  const firing = isFiringAlert(event) ? listFiringIds(alerts) : [];
  const all = listStartedAlerts(event);
  const started = show(all);
  return {
    severity: event.severity ?? UNKNOWN_SEVERITY,
    started,
    isFiltered: started.length < all.length,
    resolved: show(listResolvedAlerts(event)),
    firing: firing && new Set(firing),
    isLegacy: event.data.alertChanges === undefined,
    keys: listAlertKeys(event, clusterLabel),
  };
}

function toShownAlert(alert: Alert, { subject }: MeshEvent): ShownAlert {
  const { id, labels, severity, unlisted } = alert;
  const { alertname = '', severity: word = '' } = labels;
  const name = toInline(alertname || 'Alert');
  return {
    ...alert,
    identity: id === undefined ? subject : computeDigest(Object.entries(labels).sort().flat(), 20),
    name,
    caption: [unlisted ? plural(unlisted, 'unlisted alert') : name, ...listTellingLabels(labels).map(toInline)].join(
      ' ',
    ),
    severityWord: parseSeverity(word) === severity ? toInline(word) : severity,
  };
}

/** Masks before truncating, because half of a secret would not be recognised. */
export function toInline(text: string): string {
  return truncate(
    escapeControls(maskSecrets(text))
      .replaceAll(/[\s`]+/g, ' ')
      .trim(),
    MAX_TEXT_CHARACTERS,
  );
}
