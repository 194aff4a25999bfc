// compat: 0.2.0 and earlier posted summaries without a marker that lists the remarks, so their text is parsed.
import type { Severity } from '#protocols/events/event.ts';
import { isAtLeast, SEVERITIES } from '#protocols/events/event-constants.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderInline } from '../../context/markdown/outgoing.ts';
import { withCurrentTitle } from '../../runtime/rules/legacy.ts';
import { RULES_SUFFIX, SUGGESTED_TEST_PREFIX } from '../publishing/summary.ts';
import { splitItems } from '../publishing/summary-marker.ts';
import type { Remark } from './remarks.ts';

/** compat: 0.1.0 listed remarks by general, and named the other finders with `ALSO_SUFFIX`. */
const SECTION = /^\*\*(?!Verdict:)(?<who>.+)\*\*(?<how> \(fixed rules.*)?$/;
const ITEM = new RegExp(
  `^- (?:\\*\\*(?<severity>${SEVERITIES.join('|')})\\*\\*|${SUGGESTED_TEST_PREFIX}) (?<rest>.*)$`,
);
const REMARK_MARKER = / <!-- remark=(?<id>[0-9a-f]{6})(?:(?<blocking> blocking)| test=(?<wish>\w+))? -->$/;
const FINDERS_SUFFIX = / <sub>(?<who>[^<]*)<\/sub>$/;
/** Precedes the finders. 0.2.0 takes it for one of them, and may write it back. */
const FINDING_ID = /^\W*F-[0-9a-f]{6}\W*$/;
const ALSO_SUFFIX = / · also (?<who>[^·]*)$/;
const LOCATION_SUFFIX =
  / \(\[?(`+) ?(?<path>[^`]+?)(?::(?<line>\d+))? ?\1(?:\]\(\S*\/blob\/(?<head>[0-9a-f]+)\/\S*\))?\)$/;
/** Failed checks belong to one commit, and are read again for the next. */
const FAILED_CHECK_ITEM = /^`.*` (failed|timed out|did not start|needs an action|was cancelled|never ended|ended with)/;

/**
 * Returns the remarks of a summary, with the titles of their generals in `by`.
 * @param known remarks from the records and threads: an item without an id that repeats one of them is omitted
 */
export function parseLegacySummary(
  summary: string,
  known: readonly Remark[],
  { head, redact }: { readonly head: string; readonly redact: Redact },
): readonly Remark[] {
  return parseSummaryItems(summary, head).filter(
    (item) => item.isMarked || !known.some((remark) => matchesItem(item, remark, redact)),
  );
}

/** An item of the summary. compat: 0.1.0 did not mark items with the id of their remark. */
type SummaryItem = Remark & { readonly isMarked: boolean; readonly text: string };

function matchesItem(item: SummaryItem, { title, path }: Remark, redact: Redact): boolean {
  const isSamePath = item.path === undefined || item.path === (path && redact(path));
  if (withCurrentTitle(item).title === title) return isSamePath;
  // Versions differ in where they defuse and escape.
  const toKey = (text: string) => `${text.replaceAll(/[\u200b\\]/g, '')}: `;
  return isSamePath && [title, renderInline(title, redact)].some((each) => toKey(item.text).startsWith(toKey(each)));
}

function parseSummaryItems(summary: string, head: string): SummaryItem[] {
  const items: SummaryItem[] = [];
  let section: Readonly<Record<string, string | undefined>> = {};
  for (const block of splitItems(summary)) {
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
    path: location.path,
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
    const by = named
      .replace(RULES_SUFFIX, '')
      .split(', ')
      .filter((each) => each !== '' && !FINDING_ID.test(each));
    return { by, isByRules: named.endsWith(RULES_SUFFIX), rest: row.replace(FINDERS_SUFFIX, '') };
  }
  const others = ALSO_SUFFIX.exec(row)?.groups?.who?.split(', ') ?? [];
  return { by: who === undefined ? others : [who, ...others], isByRules, rest: row.replace(ALSO_SUFFIX, '') };
}

export function parseSeverity(text: string | undefined): Severity {
  return SEVERITIES.find((each) => each === text) ?? 'medium';
}
