import type { Severity } from '../../../protocols/event.ts';
import { isAtLeast, SEVERITIES } from '../../../protocols/event-words.ts';
import { GENERALS } from '../../../protocols/generals.ts';
import { digestOf } from '../../../protocols/ids.ts';
import type { ReviewThread } from '../../ports/review-threads.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { oneLine } from '../markdown/outgoing.ts';
import type { Published } from './published.ts';
import { hasId, type Remark, type Review, remarksOf } from './remarks.ts';
import { BY_RULES } from './summary.ts';

export interface RestoreOptions {
  /** Stands in for the commit of a remark whose text names none. */
  readonly head: string;
  /** General → title, besides those of the shipped generals and of the reviews. */
  readonly titles?: ReadonlyMap<string, string>;
  readonly redact: Redact;
}

/** The forms that `summary.ts` writes, and that released builds wrote. */
const THREAD = /^\*\*(?<title>.*)\*\*\n\n(?<detail>[\s\S]*?)\n*<sub>(?<severity>\w+) · (?<who>.*)<\/sub>$/;
const SECTION = /^\*\*(?<who>.+)\*\*(?<how> \(fixed rules.*)?$/;
const ITEM = /^- \*\*(?<severity>info|low|medium|high|critical)\*\* (?<rest>.*)$/;
const MARK = / <!-- remark=(?<id>[0-9a-f]{6})(?<grave> blocking)? -->$/;
const ALSO = / · also (?<who>[^·]*)$/;
const PLACE = / \(\[?(`+) ?(?<path>[^`]+?)(?::(?<line>\d+))? ?\1(?:\]\(\S*\/blob\/(?<head>[0-9a-f]+)\/\S*\))?\)$/;
/** Failed checks belong to one commit, and are read anew for the next. */
const OF_CHECK = /^`.*` (failed|timed out|did not start|needs an action|was cancelled|never ended|ended with)/;

/** Returns the remarks of the records, and those that only the pull request still has because their records expired. */
export function allRemarks(
  reviews: readonly Review[],
  published: Published,
  options: RestoreOptions,
): readonly Remark[] {
  const recorded = remarksOf(reviews);
  const names = new Map([
    ...GENERALS.map(({ name, title }) => [title, name] as const),
    ...reviews.map(({ general, note }) => [note.title, general] as const),
    ...[...(options.titles ?? [])].map(([name, title]) => [title, name] as const),
  ]);
  const nameOf = (title: string) => names.get(title) ?? title;
  const listed = listedIn(published.summary ?? '', options.head);
  const threads = published.threads.map((thread) => fromThread(thread, listed));
  const isKnown = (item: Listed) =>
    [...recorded, ...threads].some((each) => hasId(each, item.id) || (!item.isMarked && reads(item, each, options)));
  const restored = [
    ...threads.filter(({ id }) => !recorded.some((each) => hasId(each, id))),
    ...listed.filter((item) => !isKnown(item)),
  ];
  const named = restored.map((each) => ({ ...each, by: each.by.map(nameOf) }));
  return named.length === 0 ? recorded : remarksOf(reviews, named);
}

/** An item of the summary. Released builds did not mark items with the id of their remark. */
type Listed = Remark & { readonly isMarked: boolean; readonly text: string };

function reads(item: Listed, { title, path }: Remark, { redact }: RestoreOptions): boolean {
  const isPlace = item.path === undefined || item.path === (path && redact(path));
  return isPlace && [title, oneLine(title, redact)].some((each) => `${item.text}: `.startsWith(`${each}: `));
}

function fromThread({ remark: id, head, path, line, text }: ReviewThread, listed: readonly Listed[]): Remark {
  const { title = text.split('\n')[0] ?? '', detail = text, who = '', ...found } = THREAD.exec(text)?.groups ?? {};
  const severity = severityOf(found.severity);
  const isByRules = who.endsWith(BY_RULES);
  return {
    id,
    head,
    path,
    ...(line !== undefined && { line }),
    severity,
    title: title.slice(0, 500),
    detail,
    by: who === '' ? [] : who.replace(BY_RULES, '').split(', '),
    isSettled: false,
    isGrave: listed.find((each) => each.id === id)?.isGrave ?? (!isByRules && isAtLeast(severity, 'high')),
    isOnLine: true,
    isByRules,
    isRestored: true,
  };
}

function listedIn(summary: string, head: string): Listed[] {
  const items: Listed[] = [];
  let section: Readonly<Record<string, string | undefined>> = {};
  // A detail with code stands indented below its item.
  for (const block of summary.replaceAll('\r\n', '\n').split(/\n(?![ \n])/)) {
    const [first = '', ...below] = block.trimEnd().split('\n');
    section = SECTION.exec(first)?.groups ?? section;
    const { severity, rest } = ITEM.exec(first)?.groups ?? {};
    if (rest === undefined) continue;
    const item = itemOf(rest, severityOf(severity), { who: section.who, isByRules: section.how !== undefined, head });
    const detail = below.length > 0 ? below.map((line) => line.slice(2)).join('\n') : item.detail;
    if (item.isMarked || !OF_CHECK.test(rest)) items.push({ ...item, detail: detail.trim() });
  }
  return items;
}

interface Section {
  readonly who: string | undefined;
  readonly isByRules: boolean;
  readonly head: string;
}

function itemOf(row: string, severity: Severity, { who, isByRules, head }: Section): Listed {
  const mark = MARK.exec(row)?.groups;
  const unmarked = row.replace(MARK, '');
  const others = ALSO.exec(unmarked)?.groups?.who?.split(', ') ?? [];
  const placed = unmarked.replace(ALSO, '');
  const place = PLACE.exec(placed)?.groups ?? {};
  const text = placed.replace(PLACE, '');
  const [title = '', ...detail] = text.split(': ');
  return {
    id: mark?.id ?? digestOf([place.path ?? '', place.line ?? '', text], 6),
    head: place.head ?? head,
    ...(place.path !== undefined && { path: place.path }),
    ...(place.line !== undefined && Number(place.line) > 0 && { line: Number(place.line) }),
    severity,
    title,
    detail: detail.join(': '),
    by: who === undefined ? others : [who, ...others],
    isSettled: false,
    isGrave: mark === undefined ? !isByRules && isAtLeast(severity, 'high') : mark.grave !== undefined,
    isOnLine: false,
    isByRules,
    isRestored: true,
    isMarked: mark !== undefined,
    text,
  };
}

function severityOf(word: string | undefined): Severity {
  return SEVERITIES.find((each) => each === word) ?? 'medium';
}
