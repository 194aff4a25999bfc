import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { truncate } from '#lib/truncate.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { type EventId, EventIdSchema } from '#protocols/ids.ts';
import type { PromptDocument } from '#roles/general/workflow/workflow.ts';
import type { Alert } from '#roles/policy/alerts.ts';
import {
  countAlerts,
  getPlan,
  isInTask,
  listFiringIds,
  listStartedAlerts,
  rankSeverity,
  readAlertLabels,
} from '#roles/policy/alerts.ts';
import { type EventHistoryParts, loadFacts } from '#roles/replica/queries/event-histories.ts';
import { foldEventHistory } from '#roles/replica/queries/fold-history.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { truncateAtLine } from '../repository/briefing/document.ts';
import { type Labels, toLabels } from './incidents/keys.ts';
import { listTellingLabels } from './incidents/labels.ts';
import { getAlertDecision, loadDecisions } from './incidents/queries.ts';

/** Every turn repeats the summary. */
export const MAX_INCIDENT_CHARS = 16_000;

/** What the line of an alert has. */
interface Detail {
  readonly labels: number;
  readonly hasText: boolean;
}
const FULL: Detail = { labels: 20, hasText: true };
const SHORT: Detail = { labels: 2, hasText: false };

/** Tried in this order until all alerts fit. */
const DETAILS = [
  { task: FULL, context: FULL },
  { task: FULL, context: SHORT },
  { task: { ...SHORT, labels: 4 }, context: SHORT },
  { task: SHORT, context: SHORT },
] as const;
const MAX_LABEL_CHARS = 100;
const MAX_TEXT_CHARS = 250;

const HEADING =
  'These alerts fired at about the same time, and share a name, a label or a notification. That does not prove a common cause.';

export interface IncidentSummary {
  readonly text: string;
  /** The notifications whose alerts the text lists as part of the task. */
  readonly examined: EventId[];
  /** Whether the text omits alerts of the task. */
  readonly isPartial: boolean;
}

interface Entry {
  readonly eventId: EventId;
  /** Whether no other task examines its alerts. */
  readonly isAssigned: boolean;
  readonly alerts: readonly DescribedAlert[];
}

interface DescribedAlert extends Pick<Alert, 'unlisted'> {
  readonly title: string;
  readonly labels: readonly string[];
  readonly allLabels: Labels;
  readonly text: string;
}

type SummaryParts = EventHistoryParts & { readonly redact: Redact };
type Task = { readonly event: MeshEvent; readonly general: { readonly name: string } };

/** Lists the alerts that the event's incident has by now; undefined if it has only one. */
export async function summarizeIncident(
  task: Task,
  parts: SummaryParts,
  maxChars = MAX_INCIDENT_CHARS,
): Promise<IncidentSummary | undefined> {
  const all = await loadEntries(task, parts);
  if (sumBy(all, ({ alerts }) => alerts.length) < 2) return undefined;
  for (let count = all.length; ; count = Math.floor(count * 0.9)) {
    const shown = all.slice(0, count);
    const texts = DETAILS.map((detail) => formatEntries(shown, all.slice(count), detail));
    const text = texts.find(({ length }) => length <= maxChars);
    const isPartial = all.slice(count).some((each) => each.isAssigned);
    if (text !== undefined)
      return { text, isPartial, examined: shown.filter((each) => each.isAssigned).map((each) => each.eventId) };
    if (count === 1) return { text: truncateAtLine(texts.at(-1) ?? '', maxChars), examined: [], isPartial: true };
  }
}

/** Returns the labels of each alert that the task is to explain. A replayed reminder starts none, and stands for its group. */
export async function loadTaskAlerts(
  task: Task,
  parts: SummaryParts,
): Promise<{ readonly eventId: EventId; readonly labels: Labels }[]> {
  const alerts = (await loadEntries(task, parts))
    .filter(({ isAssigned }) => isAssigned)
    .flatMap(({ eventId, alerts }) => alerts.map(({ allLabels }) => ({ eventId, labels: allLabels })));
  return alerts.length > 0 ? alerts : [{ eventId: task.event.id, labels: readAlertLabels(task.event) }];
}

export function toIncidentDocument(text: string, request: string): PromptDocument {
  return { heading: `${HEADING} ${request}`, label: 'INCIDENT', text };
}

/** Returns the event's own notification, then those that rely on its task, then the others; severe ones first. */
async function loadEntries({ event, general }: Task, parts: SummaryParts): Promise<Entry[]> {
  const id = await findOriginalId(event, parts);
  const incident = getAlertDecision(id, parts.tables)?.incident;
  const rows = incident === undefined ? [] : await loadDecisions(incident, parts.tables);
  const others = rows
    .filter((row) => row.eventId !== id)
    .sort((a, b) => rankSeverity(b.severity) - rankSeverity(a.severity));
  const entries: Entry[] = [];
  for (const eventId of [id, ...others.map((row) => row.eventId)]) {
    const decision = getAlertDecision(eventId, parts.tables);
    const plan = getPlan(decision, { general: general.name });
    const reason = eventId === id ? undefined : (plan ?? decision)?.reason;
    // An alert may flap hundreds of times, and only its last start can be firing.
    if (reason === 'resolved' || (reason === 'repeated' && !isLatest(decision, parts))) continue;
    const notification = eventId === id ? event : await loadEvent(eventId, parts);
    if (notification === undefined) continue;
    for (const [isAssigned, alerts] of Map.groupBy(listStartedAlerts(notification), (each) =>
      isInTask(each, eventId, plan, id),
    ))
      entries.push({ eventId, isAssigned, alerts: describeAlerts(alerts, notification, parts) });
  }
  return entries.sort((a, b) => Number(b.isAssigned) - Number(a.isAssigned));
}

function isLatest(decision: Row<'alert_decisions'> | undefined, { tables }: SummaryParts): boolean {
  return decision !== undefined && getRow(tables, 'alert_groups', decision.subject)?.eventId === decision.eventId;
}

/** A replay belongs to the incident of its original. */
async function findOriginalId({ id, causationid }: MeshEvent, parts: EventHistoryParts): Promise<EventId> {
  const causeId = EventIdSchema.safeParse(causationid).data;
  const cause = causeId && (await loadEvent(causeId, parts));
  return cause ? findOriginalId(cause, parts) : id;
}

async function loadEvent(id: EventId, parts: EventHistoryParts): Promise<MeshEvent | undefined> {
  return foldEventHistory(id, await loadFacts(id, parts, { types: ['event'] })).event;
}

function describeAlerts(alerts: readonly Alert[], event: MeshEvent, { tables, redact }: SummaryParts): Entry['alerts'] {
  const clean = (text: string) => redact(cleanPlain(text).value).replaceAll(/\s+/g, ' ');
  const firing = listFiringIds(getRow(tables, 'alert_groups', event.subject)?.alerts);
  return alerts.map((alert) => {
    const { id, labels, severity, startsAt, unlisted, text = '' } = alert;
    const isFiring = firing?.some((each) => id === undefined || each === id) ?? true;
    return {
      unlisted,
      allLabels: toLabels(alert, event),
      title: clean(
        `${labels.alertname}, ${severity}, ${isFiring ? 'firing' : 'ended'}${unlisted ? `, ${plural(unlisted, 'unlisted alert')}` : ''}`,
      ),
      // Masked as pairs, because the name of a label may mark its value as a secret.
      labels: listTellingLabels(labels).map((label) => truncate(clean(label), MAX_LABEL_CHARS)),
      text: truncate(
        clean(`since ${startsAt || event.time} ${id === undefined ? event.data.alert?.summary : text}`),
        MAX_TEXT_CHARS,
      ),
    };
  });
}

function formatEntries(shown: readonly Entry[], omitted: readonly Entry[], detail: (typeof DETAILS)[number]): string {
  const lines = [...Map.groupBy(shown, ({ isAssigned }) => isAssigned)].flatMap(([isAssigned, entries]) => {
    const alerts = entries.flatMap((each) => each.alerts);
    return [
      `${isAssigned ? 'Your task' : 'Only for context'}: ${plural(countAlerts(alerts), 'alert')}`,
      ...[...Map.groupBy(alerts, ({ title }) => title)].flatMap(([title, alike]) =>
        formatAlike(title, alike, isAssigned ? detail.task : detail.context),
      ),
    ];
  });
  const count = sumBy(omitted, ({ alerts }) => countAlerts(alerts));
  return [...lines, ...(count > 0 ? [`[${count} more omitted]`] : [])].join('\n');
}

/** Without texts, the first of several alerts keeps its own as an example. */
function formatAlike(title: string, alike: Entry['alerts'], detail: Detail): string[] {
  const shared = (alike[0]?.labels ?? []).filter((label) => alike.every(({ labels }) => labels.includes(label)));
  const lines = alike.map(({ labels, text }, i) => {
    const own = labels.filter((label) => !shared.includes(label)).slice(0, detail.labels);
    return `  ${[...own, ...(detail.hasText || (i === 0 && alike.length > 1) ? [text] : [])].join(' ')}`;
  });
  return [`- ${title}: ${shared.slice(0, detail.labels + 1).join(' ')}`, ...lines.filter((line) => line.trim() !== '')];
}
