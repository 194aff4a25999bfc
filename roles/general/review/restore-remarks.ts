import type { Severity } from '../../../protocols/events/event.ts';
import { isAtLeast, SEVERITIES } from '../../../protocols/events/event-constants.ts';
import { GENERALS } from '../../../protocols/generals.ts';
import { computeDigest } from '../../../protocols/ids.ts';
import type { Verdict } from '../../../protocols/work/verdicts.ts';
import type { ReviewThread } from '../../ports/forge/review-threads.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { renderInline } from '../markdown/outgoing.ts';
import { withCurrentTitle } from '../rules/legacy.ts';
import type { PublishedState } from './published.ts';
import { collectRemarks, hasId, type Remark, type Review } from './remarks.ts';
import { RULES_SUFFIX, WISH_PREFIX } from './summary.ts';

export interface RestoreRemarksOptions {
  /** Fallback commit for a remark whose text names none. */
  readonly head: string;
  /** General → title, besides those of the shipped generals and of the reviews. */
  readonly titles?: ReadonlyMap<string, string>;
  readonly verdicts?: readonly Verdict[];
  readonly redact: Redact;
}

/** The formats that `summary.ts` writes, and that released builds wrote. */
const THREAD = /^\*\*(?<title>.*)\*\*\n\n(?<detail>[\s\S]*?)\n*<sub>(?<severity>\w+) · (?<who>.*)<\/sub>$/;
/** Earlier builds listed remarks by general, and named the other finders with `ALSO_SUFFIX`. */
const SECTION = /^\*\*(?!Verdict:)(?<who>.+)\*\*(?<how> \(fixed rules.*)?$/;
const ITEM = new RegExp(`^- (?:\\*\\*(?<severity>${SEVERITIES.join('|')})\\*\\*|${WISH_PREFIX}) (?<rest>.*)$`);
const REMARK_MARKER = / <!-- remark=(?<id>[0-9a-f]{6})(?:(?<blocking> blocking)| test=(?<wish>\w+))? -->$/;
const FINDERS_SUFFIX = / <sub>(?<who>[^<]*)<\/sub>$/;
const ALSO_SUFFIX = / · also (?<who>[^·]*)$/;
const LOCATION_SUFFIX =
  / \(\[?(`+) ?(?<path>[^`]+?)(?::(?<line>\d+))? ?\1(?:\]\(\S*\/blob\/(?<head>[0-9a-f]+)\/\S*\))?\)$/;
/** Failed checks belong to one commit, and are read anew for the next. */
const FAILED_CHECK_ITEM = /^`.*` (failed|timed out|did not start|needs an action|was cancelled|never ended|ended with)/;

/** Returns the remarks of the records, and those that only the pull request still has because their records expired. */
export function collectAllRemarks(
  reviews: readonly Review[],
  published: PublishedState,
  options: RestoreRemarksOptions,
): readonly Remark[] {
  const recorded = collectRemarks(reviews, [], options.verdicts);
  const names = new Map([
    ...GENERALS.map(({ name, title }) => [title, name] as const),
    ...reviews.map(({ general, note }) => [note.title, general] as const),
    ...[...(options.titles ?? [])].map(([name, title]) => [title, name] as const),
  ]);
  const toGeneralName = (title: string) => names.get(title) ?? title;
  const listed = parseSummaryItems(published.summary ?? '', options.head);
  const threads = published.threads.map((thread) => restoreFromThread(thread, listed));
  const isKnown = (item: SummaryItem) =>
    [...recorded, ...threads].some(
      (each) => hasId(each, item.id) || (!item.isMarked && matchesItem(item, each, options)),
    );
  const restored = [
    ...threads.filter(({ id }) => !recorded.some((each) => hasId(each, id))),
    ...listed.filter((item) => !isKnown(item)),
  ];
  const named = restored.map((each) => ({ ...withCurrentTitle(each), by: each.by.map(toGeneralName) }));
  return named.length === 0 ? recorded : collectRemarks(reviews, named, options.verdicts);
}

/** An item of the summary. Released builds did not mark items with the id of their remark. */
type SummaryItem = Remark & { readonly isMarked: boolean; readonly text: string };

function matchesItem(item: SummaryItem, { title, path }: Remark, { redact }: RestoreRemarksOptions): boolean {
  const isSamePath = item.path === undefined || item.path === (path && redact(path));
  return isSamePath && [title, renderInline(title, redact)].some((each) => `${item.text}: `.startsWith(`${each}: `));
}

function restoreFromThread(
  { remark: id, head, path, line, text }: ReviewThread,
  listed: readonly SummaryItem[],
): Remark {
  const { title = text.split('\n')[0] ?? '', detail = text, who = '', ...found } = THREAD.exec(text)?.groups ?? {};
  const severity = parseSeverity(found.severity);
  const isByRules = who.endsWith(RULES_SUFFIX);
  return {
    id,
    head,
    path,
    ...(line !== undefined && { line }),
    severity,
    title: title.slice(0, 500),
    detail,
    by: who === '' ? [] : who.replace(RULES_SUFFIX, '').split(', '),
    isSettled: false,
    isBlocking: listed.find((each) => each.id === id)?.isBlocking ?? (!isByRules && isAtLeast(severity, 'high')),
    isOnLine: true,
    isByRules,
    isRestored: true,
  };
}

function parseSummaryItems(summary: string, head: string): SummaryItem[] {
  const items: SummaryItem[] = [];
  let section: Readonly<Record<string, string | undefined>> = {};
  // A detail with code is indented below its item.
  for (const block of summary.replaceAll('\r\n', '\n').split(/\n(?![ \n])/)) {
    const [first = '', ...below] = block.trimEnd().split('\n');
    section = SECTION.exec(first)?.groups ?? section;
    const { severity, rest } = ITEM.exec(first)?.groups ?? {};
    if (rest === undefined) continue;
    const item = parseItem(rest, parseSeverity(severity), {
      who: section.who,
      isByRules: section.how !== undefined,
      head,
    });
    const detail = below.length > 0 ? below.map((line) => line.slice(2)).join('\n') : item.detail;
    if (item.isMarked || !FAILED_CHECK_ITEM.test(rest)) items.push({ ...item, detail: detail.trim() });
  }
  return items;
}

interface Section {
  readonly who: string | undefined;
  readonly isByRules: boolean;
  readonly head: string;
}

function parseItem(row: string, severity: Severity, section: Section): SummaryItem {
  const { head } = section;
  const mark = REMARK_MARKER.exec(row)?.groups;
  const unmarked = row.replace(REMARK_MARKER, '');
  const { by, isByRules, rest: withLocation } = parseFinders(unmarked, section);
  const location = LOCATION_SUFFIX.exec(withLocation)?.groups ?? {};
  const text = withLocation.replace(LOCATION_SUFFIX, '');
  const [title = '', ...detail] = text.split(': ');
  return {
    id: mark?.id ?? computeDigest([location.path ?? '', location.line ?? '', text], 6),
    head: location.head ?? head,
    ...(location.path !== undefined && { path: location.path }),
    ...(location.line !== undefined && Number(location.line) > 0 && { line: Number(location.line) }),
    ...(mark?.wish === undefined ? { severity } : { severity: parseSeverity(mark.wish), isWish: true }),
    title,
    detail: detail.join(': '),
    by,
    isSettled: false,
    isBlocking: mark === undefined ? !isByRules && isAtLeast(severity, 'high') : mark.blocking !== undefined,
    isOnLine: false,
    isByRules,
    isRestored: true,
    isMarked: mark !== undefined,
    text,
  };
}

function parseFinders(row: string, { who, isByRules }: Section) {
  const named = FINDERS_SUFFIX.exec(row)?.groups?.who;
  if (named !== undefined) {
    const by = named.replace(RULES_SUFFIX, '').split(', ').filter(Boolean);
    return { by, isByRules: named.endsWith(RULES_SUFFIX), rest: row.replace(FINDERS_SUFFIX, '') };
  }
  const others = ALSO_SUFFIX.exec(row)?.groups?.who?.split(', ') ?? [];
  return { by: who === undefined ? others : [who, ...others], isByRules, rest: row.replace(ALSO_SUFFIX, '') };
}

function parseSeverity(text: string | undefined): Severity {
  return SEVERITIES.find((each) => each === text) ?? 'medium';
}
