import { summarizeDiagnosis } from '#agents/investigate/diagnosis.ts';
import { plural } from '#lib/plural.ts';
import { truncate } from '#lib/truncate.ts';
import { describeLimit } from '#protocols/display/alert-text.ts';
import { formatChangeHeadline } from '#protocols/display/change-text.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { Result } from '#protocols/work/result.ts';
import { countAlerts, listStartedAlerts } from '#roles/policy/alerts.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';
import { TRUNCATION_MARK } from '#roles/text/truncate.ts';
import type { ShownAlert } from '../alerts/shown-alerts.ts';
import { toInline } from '../alerts/shown-alerts.ts';
import { formatStep } from './answer-text.ts';
import { linkTo } from './event-notice.ts';
import { COLOURS, MAX_PREVIEW_CHARACTERS, shorten } from './style.ts';

const STYLES = {
  firing: { title: 'Firing', colour: COLOURS.red },
  also: { title: 'Also firing', colour: COLOURS.red },
  again: { title: 'Firing again', colour: COLOURS.red },
  resolved: { title: 'Resolved', colour: COLOURS.green },
  gone: { title: 'No longer reported', colour: COLOURS.grey },
} as const;

export const MAX_NAMED_ALERTS = 10;
/** Together they fit into the 4,000 characters of a chat message, and each alert stays formatted as code. */
const ALERTS_PER_LIST = 25;
const MAX_LISTED_CHARACTERS = 120;
const MAX_CAPTION_CHARACTERS = 160;
const MAX_SUMMARY_CHARACTERS = 1_200;
const MAX_DIAGNOSIS_CHARACTERS = 300;
const MAX_STEP_CHARACTERS = 600;
const COMMAND_HINT = ' If something has changed since, mention me with `investigate`.';

/** What became of an alert: it has a diagnosis, gets none, or waits for its investigation. */
export interface InvestigationState {
  readonly result?: Result;
  /** Whether the result is also about alerts that the message does not have. */
  readonly isShared?: boolean;
  /** With the event to replay, and whether the thread's command `investigate` does that. */
  readonly skipped?: { readonly reason: string; readonly eventId?: EventId; readonly hasCommand?: boolean };
  /** Why it has no diagnosis yet. */
  readonly pending?: string;
}

interface AlertState extends ShownAlert {
  readonly end?: { readonly state: 'resolved' | 'gone' };
  readonly investigation?: InvestigationState;
}

export interface AlertContent {
  /** The most severe first. */
  readonly alerts: readonly AlertState[];
  /** The notification of the first alert. */
  readonly event?: MeshEvent;
}

/**
 * Builds a message that announces alerts, in their current state.
 * @param related the other alerts of the thread that this message opens
 */
export function buildAlertNotice(
  news: 'firing' | 'also' | 'again',
  content: AlertContent,
  related: readonly AlertState[] = [],
): Notice {
  const { alerts, event } = content;
  const end = findEnd(alerts);
  const firing = countFiring(related);
  const lines = [
    ...describeInvestigations(alerts),
    ...describeAlerts(content),
    ...(related.length > 0 ? [`The thread has ${plural(countAlerts(related), 'other alert')}: ${firing} firing.`] : []),
  ];
  const isPartlyOver = end !== undefined && firing > 0;
  const { title, colour } = STYLES[end ?? news];
  // The links of a notification are those of its first alert, which the channel may not show.
  const hasLinks = event !== undefined && event.data.alert?.name === alerts[0]?.labels.alertname;
  return {
    title: `${title}: ${formatNames(alerts)}${isPartlyOver ? `, with ${plural(firing, 'related alert')} still firing` : ''}`,
    text: lines.filter(Boolean).join('\n'),
    // The labels say where the trouble is.
    preview: shorten(`${alerts[0]?.caption ?? ''}\n${alerts[0]?.text ?? ''}`, MAX_PREVIEW_CHARACTERS),
    colour: isPartlyOver ? COLOURS.yellow : colour,
    ...(hasLinks && { ...linkTo(event), links: linkToRunbook(event) }),
  };
}

/** Undefined while one of the alerts fires. They are resolved only if the sender has said so of each. */
function findEnd(alerts: readonly AlertState[]): 'resolved' | 'gone' | undefined {
  if (alerts.some(({ end }) => end === undefined)) return undefined;
  return alerts.every(({ end }) => end?.state === 'resolved') ? 'resolved' : 'gone';
}

function countFiring(alerts: readonly AlertState[]): number {
  return countAlerts(alerts.filter(({ end }) => end === undefined));
}

function formatNames(alerts: readonly AlertState[]): string {
  const [name, other] = new Set(alerts.map((each) => each.name));
  const count = countAlerts(alerts);
  return `${name}${other ? ' and others' : ''}${count > 1 ? ` (${count} alerts)` : ''}`;
}

function describeAlerts({ alerts, event }: AlertContent): readonly string[] {
  const [first, second] = alerts;
  if (first !== undefined && second === undefined) {
    const isWhole = event !== undefined && listStartedAlerts(event).length === 1;
    return [
      shorten((isWhole ? event.data.alert?.summary : first.text) ?? '', MAX_SUMMARY_CHARACTERS),
      formatAlert(first),
    ];
  }
  const isMixed = alerts.some(({ investigation }) => investigation?.skipped === undefined);
  const lines = alerts.slice(0, MAX_NAMED_ALERTS).map((alert, i) => {
    const { end, investigation, text = '' } = alert;
    const notes = [
      end && STYLES[end.state].title.toLowerCase(),
      isMixed && investigation?.skipped && 'not investigated',
    ].filter(Boolean);
    const detail = notes.length > 0 ? `(${notes.join(', ')})` : text === alerts[i - 1]?.text ? '' : toInline(text);
    return `${formatAlert(alert)} ${detail}`.trim();
  });
  const more = alerts.slice(MAX_NAMED_ALERTS);
  const listed = more.filter(({ unlisted }) => unlisted === undefined).length;
  const share = listed === more.length ? 'them all' : `${listed} of them`;
  const where = event === undefined || listed === 0 ? '' : ` The thread lists ${share}.`;
  return more.length > 0 ? [...lines, `And ${countAlerts(more)} more.${where}`] : lines;
}

export function formatAlert({ severityWord, caption }: ShownAlert, maxCharacters = MAX_CAPTION_CHARACTERS): string {
  return `${severityWord}: \`${truncate(caption, maxCharacters)}\``;
}

/** A diagnosis is shown only if it is about exactly the alerts of the message. */
function describeInvestigations(alerts: readonly AlertState[]): readonly string[] {
  const states = alerts.map(({ investigation, unlisted }) => ({ ...investigation, unlisted }));
  const results = new Set(states.map(({ result }) => result));
  const [result] = results;
  if (result !== undefined && results.size === 1 && !states.some(({ isShared }) => isShared))
    return [
      formatDiagnosis(result),
      ...result.answer.recommendations
        .slice(0, findEnd(alerts) === undefined ? 1 : 0)
        .map((step) => shorten(formatStep(step, result, true), MAX_STEP_CHARACTERS)),
    ];
  const formatShare = (some: readonly Pick<AlertState, 'unlisted'>[]) =>
    some.length < alerts.length ? ` (${countAlerts(some)} of ${countAlerts(alerts)})` : '';
  const diagnosed = states.filter((each) => each.result !== undefined);
  const skipped = Map.groupBy(
    states.flatMap(({ skipped, unlisted }) => (skipped ? { ...skipped, unlisted } : [])),
    ({ reason }) => reason,
  );
  const pending = states.filter((each) => each.pending !== undefined);
  return [
    ...(diagnosed.length > 0 ? [`Investigated${formatShare(diagnosed)}: see the answers in the thread.`] : []),
    ...[...skipped].map(
      ([reason, all]) =>
        `Not investigated${formatShare(all)}: ${reason}.${all[0]?.hasCommand ? COMMAND_HINT : formatReplay(all[0]?.eventId)}`,
    ),
    ...(pending.length > 0 ? [`Not investigated yet${formatShare(pending)}: ${pending.at(-1)?.pending}.`] : []),
  ];
}

function formatReplay(eventId: EventId | undefined): string {
  return eventId === undefined ? '' : ` Investigate anyway: \`mindmesh replay ${eventId}\``;
}

/** Builds the replies that list every alert of a thread with its state. */
export function buildAlertLists(alerts: readonly AlertState[]): readonly Notice[] {
  return Array.from({ length: Math.ceil(alerts.length / ALERTS_PER_LIST) }, (_, i) => {
    const start = i * ALERTS_PER_LIST;
    const listed = alerts.slice(start, start + ALERTS_PER_LIST);
    const [before, count] = [countAlerts(alerts.slice(0, start)), countAlerts(listed)];
    const numbers = count === 1 ? `Alert ${before + 1}` : `Alerts ${before + 1} to ${before + count}`;
    const lines = listed.map(
      (each) => `${STYLES[each.end?.state ?? 'firing'].title}, ${formatAlert(each, MAX_LISTED_CHARACTERS)}`,
    );
    return {
      title: `${numbers}: ${countFiring(listed)} firing`,
      text: lines.join('\n'),
      colour: STYLES[findEnd(listed) ?? 'firing'].colour,
    };
  });
}

/** Builds the reply that no alert of a thread fires any more. */
export function buildEndNotice(alerts: readonly AlertState[]): Notice {
  const { title, colour } = STYLES[findEnd(alerts) ?? 'firing'];
  const gone = countAlerts(alerts.filter(({ end }) => end?.state === 'gone'));
  const text = `The sender reported no end for ${plural(gone, 'alert')}, as after a silence, an inhibition or with \`send_resolved: false\`.`;
  return { title: `${title}: ${formatNames(alerts)}`, text: gone > 0 ? text : '', colour };
}

export function buildLimitNotice(
  alert: ShownAlert,
  eventId: EventId,
  { limit = 0, general }: { readonly limit?: number; readonly general?: string },
): Notice {
  return {
    title: `Not investigated${general ? ` by ${general}` : ''}: ${alert.name}`,
    text: `Skipped, because ${describeLimit(limit)}.${formatReplay(eventId)}`,
    colour: COLOURS.grey,
  };
}

/** The first sentence of an investigation, and its verdict on the changes before the alert. */
export function formatDiagnosis(result: Result): string {
  const { change } = result;
  const { label, sentence } = summarizeDiagnosis(result);
  const diagnosis = `${label}: ${shorten(sentence, MAX_DIAGNOSIS_CHARACTERS)}`;
  const verdict =
    change === undefined || change.verdict === 'unexamined'
      ? []
      : [shorten(formatChangeHeadline(change), MAX_DIAGNOSIS_CHARACTERS)];
  const lines = change?.verdict === 'unconfirmed' ? [...verdict, diagnosis] : [diagnosis, ...verdict];
  return lines.join('\n');
}

/** A URL that was truncated or would be masked leads nowhere. */
function linkToRunbook({ data }: MeshEvent): Notice['links'] {
  const url = data.alert?.labels.runbook;
  const isIntact = url !== undefined && !url.endsWith(TRUNCATION_MARK) && maskSecrets(url) === url;
  return isIntact ? [{ label: 'Runbook', url }] : [];
}
