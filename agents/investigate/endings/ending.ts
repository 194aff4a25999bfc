import { nameChange } from '#protocols/display/change-text.ts';
import { compareText } from '#protocols/ids.ts';
import { type AlertEnding, ENDING_LIMITS, type EndingChange } from '#protocols/records/alert-ending.ts';
import { withoutHost } from '#protocols/repositories/repository-name.ts';
import { readRepositoryName } from '#protocols/repositories/repository-pattern.ts';
import type { Result } from '#protocols/work/result.ts';
import { isRevert } from '#roles/replica/tables/listed-change.ts';
import { summarizeDiagnosis } from '../diagnosis.ts';
import { type DiagnosedAlert, findCurrent } from '../incidents/diagnoses.ts';
import { isDeployment } from '../last-deployment.ts';
import { toPlainLine } from '../plain-line.ts';
import { type ChangeEvent, type ChangeParts, loadChangeEvents } from './changes.ts';

/** Times are wall-clock milliseconds. */
type Span = Pick<AlertEnding, 'startedAt' | 'endedAt' | 'hasPauses'>;

export interface EndingOptions {
  /** An earlier part of the same outage. */
  readonly earlier?: Span;
  /** Set for readers who may not see the repositories of `alerts.repositories`. */
  readonly hidesListed?: boolean;
}

const MAX_NAME_CHARS = 160;

/** Says what happened while the alerts of an incident, or some of them, fired; undefined while one still does. */
export async function loadEnding(
  alerts: readonly DiagnosedAlert[],
  parts: ChangeParts,
  { earlier, hidesListed }: EndingOptions = {},
): Promise<AlertEnding | undefined> {
  const spans = alerts.flatMap(({ startedAt, end }) => (end ? { startedAt, endedAt: end.at } : []));
  if (alerts.length === 0 || spans.length < alerts.length) return undefined;
  const span = joinSpans([...spans, ...(earlier ? [earlier] : [])]);
  return describeEnding(span, alerts, parts, hidesListed);
}

function joinSpans(spans: readonly Span[]): Span {
  const ordered = spans.toSorted((a, b) => a.startedAt - b.startedAt);
  const startedAt = ordered[0]?.startedAt ?? 0;
  let [endedAt, hasPauses] = [startedAt, spans.some((each) => each.hasPauses)];
  for (const each of ordered)
    [endedAt, hasPauses] = [Math.max(endedAt, each.endedAt), hasPauses || each.startedAt > endedAt];
  return { startedAt, endedAt, ...(hasPauses && { hasPauses }) };
}

export async function describeEnding(
  span: Span,
  alerts: readonly Pick<DiagnosedAlert, 'labels' | 'diagnosis'>[],
  parts: ChangeParts,
  hidesListed?: boolean,
): Promise<AlertEnding> {
  const current = findCurrent(alerts);
  const result = current.diagnoses[0]?.result;
  const suspect = current.suspect?.result.change?.suspect;
  const named = alerts.map(({ labels }) => readRepositoryName(labels.repository ?? ''));
  const own = new Set([...named, ...named.map(withoutHost), suspect?.repository].map((name) => name?.toLowerCase()));
  const { events, total } = await loadChangeEvents({ ...span, own, hidesListed }, parts);
  const changes = events.flatMap((each) => toChange(each) ?? []);
  return {
    ...span,
    ...(result && { diagnosis: formatDiagnosis(result) }),
    ...(suspect && { suspect: toLink(nameChange(suspect), suspect.url) }),
    changes: changes.sort(compareChanges),
    ...(total > changes.length && { omitted: total - changes.length }),
  };
}

function formatDiagnosis(result: Result): string {
  const { label, sentence } = summarizeDiagnosis(result);
  return `${label}: ${toPlainLine(sentence, ENDING_LIMITS.textChars)}`;
}

function compareChanges(a: EndingChange, b: EndingChange): number {
  return a.at - b.at || compareText(a.name, b.name);
}

/** The label of an alert can name any repository, so it reveals no text of a private one. */
function toChange({ event, isListed }: ChangeEvent): EndingChange | undefined {
  const { repository, data } = event;
  const at = Date.parse(event.time);
  const isReadable = isListed || data.private === false;
  if (isDeployment(event)) {
    const { sha, environment, state, url } = event.data.deployment;
    const name = `${repository}@${sha.slice(0, 7)} to ${environment}${state === 'success' ? '' : ` (${state})`}`;
    return { at, kind: 'deployment', ...toLink(name, isReadable ? url : undefined) };
  }
  if (data.pullRequest === undefined || event.kind !== 'pr_merged') return undefined;
  const { number, title, url } = data.pullRequest;
  const link = toLink(`${repository}#${number}`, url);
  return { at, kind: isRevert(event) ? 'revert' : 'merge', ...link, ...(isReadable && { title: toPlainLine(title) }) };
}

/** A URL that would be masked or truncated leads nowhere. */
function toLink(name: string, url = ''): Pick<EndingChange, 'name' | 'url'> {
  const isIntact = /^https?:\S+$/.test(url) && toPlainLine(url, ENDING_LIMITS.textChars) === url;
  return { name: toPlainLine(name, MAX_NAME_CHARS), ...(isIntact && { url }) };
}
