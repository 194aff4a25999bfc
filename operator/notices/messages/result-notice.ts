import { bySeverityDesc } from '#agents/runtime/rules/signal.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { hasTrait } from '#protocols/generals.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { MAX_COUNTED_MISSES, parseCronRoute } from '#protocols/work/cron.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import type { Finding, Result } from '#protocols/work/result.ts';
import { isFiringAlert, listStartedAlerts } from '#roles/policy/alerts.ts';
import type { ShownAlert } from '../alerts/summaries.ts';
import { formatAlert } from './alert-notice.ts';
import { formatTopic, linkTo } from './event-notice.ts';
import { COLOURS, shorten } from './style.ts';

/** Leaves room for the last lines, and for escapes, in the 4,000 characters of a chat message. */
export const MAX_TEXT_CHARACTERS = 3_500;
const MAX_SUMMARY_CHARACTERS = 1_200;
/** For a report, and for a diagnosis with the verdict on changes at its end. */
const MAX_LONG_SUMMARY_CHARACTERS = 2_200;
const MAX_ITEM_CHARACTERS = 600;
const MAX_RANKING_CHARACTERS = 300;

/**
 * Builds the notice of a result. If it is too long, the summary and the first recommendation take priority, then the
 * findings by severity, then the other recommendations.
 * @param ranking how another general ranks the same alert
 * @param alerts those that the result is about, if they must be named
 */
export function buildResultNotice(
  event: MeshEvent,
  result: Result,
  ranking?: Result,
  alerts: readonly ShownAlert[] = [],
): Notice {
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
  const head = [...about, ...shortfall, summary, ...caveats, ...describeMissedTimes(event)];
  const findings = answer.findings.toSorted(bySeverityDesc).map((each) => toItem(formatFinding(each)));
  const steps = answer.recommendations.map((each) => toItem(formatStep(each, event, result)));
  const ranks = ranking ? [{ text: formatRanking(ranking) }] : [];
  const items = [...findings, ...steps, ...ranks];
  const kept = pickFitting([...steps.slice(0, 1), ...findings, ...steps.slice(1), ...ranks], head.join('\n').length);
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

/** As in "In cluster us, …", "In us, …", "… in the us cluster" and `--context us`. */
const NAMES_CLUSTER = /(?<![\w/-])clusters?(?![\w/-])|^(?:in|on) \S+[,:]|--(?:context|cluster|kubeconfig)\b/i;

/**
 * Names the cluster of a `kubectl` command that names none itself, if it can only be the investigating one. A partial
 * answer may come from another cluster than the alert's, and the trail may have led to a general that was asked.
 */
function formatStep(step: string, { data }: MeshEvent, result: Result): string {
  const { general, cluster, incomplete, lentBy, childTokens, change, isFromLeads } = result;
  const isInvestigation = data.alert !== undefined && hasTrait(general, 'investigates-alerts');
  const isLocal =
    isInvestigation && (isFromLeads || incomplete === undefined) && lentBy === undefined && childTokens === undefined;
  const needsCluster = step.includes('kubectl ') && !NAMES_CLUSTER.test(step);
  // The step may be to revert what the model blamed.
  const next = change?.verdict === 'unconfirmed' || change?.suspect?.caveat ? 'Next (unconfirmed)' : 'Next';
  return isLocal && needsCluster ? `${next}, in cluster ${cluster}: ${step}` : `${next}: ${step}`;
}

/** The priority general's template asks for the same prefix. */
function formatRanking({ answer }: Result): string {
  return `Priority: ${shorten(answer.summary.replace(/^Priority: /, ''), MAX_RANKING_CHARACTERS)}`;
}

/** A rule-based result is never presented as a model's (W9). The summary of leads says so itself. */
export function describeShortfall({ incomplete, ...by }: Result): readonly string[] {
  if (incomplete === undefined)
    return getAnswerer(by).judges || by.isFromLeads ? [] : ['Only fixed rules were applied; no model was used.'];
  return [`${incomplete.state === 'partial' ? 'Partly done' : 'Not done'}, because ${formatCause(incomplete)}.`];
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

export function formatFinding({ severity, title, detail, where, line }: Finding): string {
  const place = where === undefined ? '' : ` (${where}${line === undefined ? '' : `:${line}`})`;
  return `• ${severity}: ${title}${place}${detail === '' ? '' : `: ${detail}`}`;
}
