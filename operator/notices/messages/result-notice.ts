import type { Notice } from '#protocols/effects/notice.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { MAX_COUNTED_MISSES, parseCronRoute } from '#protocols/work/cron.ts';
import type { Result } from '#protocols/work/result.ts';
import { isFiringAlert, listStartedAlerts } from '#roles/policy/alerts.ts';
import type { ShownAlert } from '../alerts/shown-alerts.ts';
import { formatAlert } from './alert-notice.ts';
import { describeDoubt, describeShortfall, formatFindings, formatStep } from './answer-text.ts';
import { formatTopic, linkTo } from './event-notice.ts';
import { COLOURS, shorten } from './style.ts';

/** Leaves room for the last lines, and for escapes, in the 4,000 characters of a chat message. */
export const MAX_TEXT_CHARACTERS = 3_500;
const MAX_SUMMARY_CHARACTERS = 1_200;
/** For a report, and for a diagnosis with the verdict on changes at its end. */
const MAX_LONG_SUMMARY_CHARACTERS = 2_200;
const MAX_ITEM_CHARACTERS = 600;

/**
 * Builds the notice of a result: the summary, the next steps, then the evidence. If it is too long, the summary and the
 * first step take priority, then the findings by severity, then the other steps.
 * @param alerts those that the result is about, if they must be named
 */
export function buildResultNotice(event: MeshEvent, result: Result, alerts: readonly ShownAlert[] = []): Notice {
  const { answer, change, chat } = result;
  const summary = shorten(answer.summary, change || chat ? MAX_LONG_SUMMARY_CHARACTERS : MAX_SUMMARY_CHARACTERS);
  const shortfall = describeShortfall(result);
  const [alert, other] = alerts;
  // The channel's labels may exclude the others.
  const isShared =
    result.examined !== undefined && Math.max(result.examined.length, listStartedAlerts(event).length) > 1;
  const about = alert ? [`${formatAlert(alert)}${other || isShared ? ' and others' : ''}`] : [];
  const title = formatTitle(event, result, alert?.name);
  // In place of a model that failed, fixed rules only repeat the alert.
  if (isFiringAlert(event) && !getAnswerer(result).judges && !result.isFromLeads && result.incomplete !== undefined)
    return { title, text: [...about, ...shortfall].join('\n'), colour: COLOURS.grey, ...linkTo(event) };
  // Those of a review are on its pull request.
  const caveats = result.review === undefined ? (result.caveats ?? []) : [];
  const head = [...about, ...shortfall, summary, ...describeDoubt(result), ...caveats, ...describeMissedTimes(event)];
  const findings = formatFindings(answer).map(toItem);
  const steps = answer.recommendations.map((each) => toItem(formatStep(each, result, event.data.alert !== undefined)));
  const items = [...steps, ...findings];
  const kept = pickFitting([...steps.slice(0, 1), ...findings, ...steps.slice(1)], head.join('\n').length);
  const shown = items.filter((item) => kept.has(item)).map(({ text }) => text);
  const missing = items.length - shown.length + (answer.omitted ?? 0);
  const foot = missing > 0 ? [`${missing} more not shown.`] : [];
  const isSerious = answer.findings.some(({ severity }) => isAtLeast(severity, 'high'));
  return {
    title,
    text: [...head, ...shown, ...foot].join('\n'),
    colour: isSerious ? COLOURS.red : shortfall.length > 0 ? COLOURS.grey : COLOURS.blue,
    ...linkTo(event),
  };
}

function formatTitle(
  event: MeshEvent,
  { general, cluster, lentBy, chat }: Result,
  alertName = event.data.alert?.name,
): string {
  const author = `${chat?.title ?? general} (${lentBy?.org ?? cluster})`;
  // The title of a scheduled general says more than the name of its schedule.
  if (chat !== undefined && parseCronRoute(event.id) !== undefined) return author;
  return `${author} on ${alertName || formatTopic(event)}`;
}

function describeMissedTimes({ id, data }: MeshEvent): readonly string[] {
  const missed = parseCronRoute(id) && data.facts?.missed;
  if (typeof missed !== 'number') return [];
  return [`Earlier missed runs of this schedule: ${missed}${missed < MAX_COUNTED_MISSES ? '' : ' or more'}.`];
}

interface Item {
  readonly text: string;
}

function toItem(text: string): Item {
  return { text: shorten(text, MAX_ITEM_CHARACTERS) };
}

/** @param items the most important first */
function pickFitting(items: readonly Item[], usedCharacters: number): ReadonlySet<Item> {
  let length = usedCharacters;
  const fitting = items.filter(({ text }) => {
    length += text.length + 1;
    return length <= MAX_TEXT_CHARACTERS;
  });
  return new Set(fitting);
}
