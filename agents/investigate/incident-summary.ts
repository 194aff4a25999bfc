import { plural } from '../../lib/plural.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { type EventId, EventIdSchema } from '../../protocols/ids.ts';
import type { PromptDocument } from '../../roles/general/workflow/workflow.ts';
import { readAlertLabels } from '../../roles/policy/alerts.ts';
import { type EventHistoryParts, loadFacts } from '../../roles/replica/queries/event-histories.ts';
import { foldEventHistory } from '../../roles/replica/queries/fold-history.ts';
import { cleanPlain } from '../../roles/text/markdown/untrusted.ts';
import type { Redact } from '../../roles/text/secrets/redact.ts';
import { truncateAtLine } from '../repository/briefing/document.ts';
import { getAlertDecision, loadIncident } from './incidents/queries.ts';

/** Every turn repeats the summary. */
export const MAX_INCIDENT_CHARS = 12_000;
const MIN_LINE_CHARS = 100;
const MAX_TEXT_CHARS = 200;

const HEADING = 'This alert belongs to an incident: these alert groups fired at about the same time and share labels.';

interface Group {
  readonly event: MeshEvent;
  readonly since: number;
  readonly isResolved: boolean;
}

/** A line of the summary, whose values are omitted from the end if it is too long. */
interface Line {
  readonly head: string;
  readonly values: readonly string[];
}

/** Summarises all groups that the event's incident has by now; undefined if it has only one. */
export async function summarizeIncident(
  event: MeshEvent,
  parts: EventHistoryParts & { readonly redact: Redact },
): Promise<string | undefined> {
  const groups = await loadGroups(event, parts);
  if (groups.length < 2) return undefined;
  const byAlert = Map.groupBy(groups, ({ event: { data, severity }, isResolved }) =>
    [data.alert?.name, severity, isResolved ? 'resolved' : 'firing'].join(', '),
  );
  const clean = (text: string) => parts.redact(cleanPlain(text).value).replaceAll(/\s+/g, ' ');
  const lines = [...byAlert].flatMap(([title, alike]) => describeAlike(title, alike, clean));
  return fitLines([{ head: plural(groups.length, 'alert group'), values: [] }, ...lines]);
}

export function toIncidentDocument(
  text: string,
  request = 'Look for their common cause, and name any group that it does not explain.',
): PromptDocument {
  return { heading: `${HEADING} ${request}`, label: 'INCIDENT', text };
}

/** Returns the latest firing of each group, in the order in which the groups joined. */
async function loadGroups(event: MeshEvent, parts: EventHistoryParts): Promise<Group[]> {
  const incident = await findIncidentId(event, parts);
  const rows = incident === undefined ? [] : await loadIncident(incident, parts.tables);
  const groups: Group[] = [];
  for (const own of Map.groupBy(rows, ({ subject }) => subject).values()) {
    const last = own.findLast(({ reason }) => reason !== 'resolved');
    const firing = last && (await loadEvent(last.eventId, parts));
    if (firing) groups.push({ event: firing, since: own[0]?.receivedAt ?? 0, isResolved: own.at(-1) !== last });
  }
  return groups;
}

/** A replay belongs to the incident of its original. */
async function findIncidentId({ id, causationid }: MeshEvent, parts: EventHistoryParts): Promise<EventId | undefined> {
  const causeId = EventIdSchema.safeParse(causationid).data;
  const cause = causeId && (await loadEvent(causeId, parts));
  return cause ? findIncidentId(cause, parts) : getAlertDecision(id, parts.tables)?.incident;
}

async function loadEvent(id: EventId, parts: EventHistoryParts): Promise<MeshEvent | undefined> {
  return foldEventHistory(id, await loadFacts(id, parts, { types: ['event'] })).event;
}

function describeAlike(title: string, groups: readonly Group[], clean: (text: string) => string): Line[] {
  const times = new Set([groups[0], groups.at(-1)].map((each) => new Date(each?.since ?? 0).toISOString()));
  const text = clean(groups[0]?.event.data.alert?.summary ?? '').slice(0, MAX_TEXT_CHARS);
  // Masked as pairs, because the name of a label may mark its value as a secret.
  const pairs = groups
    .flatMap(({ event }) => [...readAlertLabels(event)])
    .filter(([name]) => !['alertname', 'severity', 'url'].includes(name))
    .flatMap(([name, values]) => values.map((value) => `${name}=${value}`));
  const labels = Map.groupBy([...new Set(pairs)].map(clean), (pair) => pair.slice(0, pair.indexOf('=') + 1));
  return [
    { head: `- ${clean(title)}: ${plural(groups.length, 'group')}, received ${[...times].join(' to ')}`, values: [] },
    ...(text === '' ? [] : [{ head: `  text of the first: ${text}`, values: [] }]),
    ...[...labels].map(([name, all]) => ({ head: `  ${name}`, values: all.map((pair) => pair.slice(name.length)) })),
  ];
}

/** Shortens the longest lines first, so that a list of Pods does not displace an alert. */
function fitLines(lines: readonly Line[], lineChars = MAX_INCIDENT_CHARS): string {
  const text = lines.map((line) => formatLine(line, lineChars)).join('\n');
  if (text.length <= MAX_INCIDENT_CHARS) return text;
  return lineChars > MIN_LINE_CHARS ? fitLines(lines, lineChars * 0.75) : truncateAtLine(text, MAX_INCIDENT_CHARS);
}

function formatLine({ head, values }: Line, maxChars: number): string {
  let chars = 0;
  const shown = values.filter((value) => {
    chars += value.length + ', '.length;
    return chars <= maxChars;
  });
  const omitted = values.length - shown.length;
  return head + [...shown, ...(omitted > 0 ? [`[${omitted} more omitted]`] : [])].join(', ');
}
