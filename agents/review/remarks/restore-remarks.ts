import { isAtLeast } from '#protocols/events/event-constants.ts';
import { GENERALS } from '#protocols/generals.ts';
import type { ReviewThread } from '#roles/ports/forge/review-threads.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { withCurrentTitle } from '../../runtime/rules/legacy.ts';
import { type Dismissed, isWorse, type Weight } from '../dismissals/dismissed.ts';
import { withResolvedThreads } from '../dismissals/resolved-threads.ts';
import type { PublishedState } from '../publishing/published.ts';
import { RULES_SUFFIX } from '../publishing/summary.ts';
import { parseDismissedMarker, parseSummaryMarker } from '../publishing/summary-marker.ts';
import { parseLegacySummary, parseSeverity } from './legacy.ts';
import { collectRemarks, type Decision, type DismissedRemark, hasId, type Remark, type Review } from './remarks.ts';

export interface RestoreRemarksOptions {
  /** Fallback commit for a remark whose text names none. */
  readonly head: string;
  /** General → title, besides those of the shipped generals and of the reviews. */
  readonly titles?: ReadonlyMap<string, string>;
  readonly verdicts?: readonly Decision[];
  /** Set if no record has expired. The summary, which people with write access can edit, then dismisses nothing. */
  readonly hasAllRecords?: boolean;
  readonly redact: Redact;
}

/** The layout of an inline comment, which is the only source for a remark that no summary lists. */
const THREAD = /^\*\*(?<title>.*)\*\*\n\n(?<detail>[\s\S]*?)\n*<sub>(?<severity>\w+) · (?<who>.*)<\/sub>$/;

/**
 * Returns the remarks of the records, and those that only the pull request still has because their records expired,
 * with the current state of their threads.
 */
export function collectAllRemarks(
  reviews: readonly Review[],
  published: PublishedState,
  options: RestoreRemarksOptions,
): readonly Remark[] {
  const names = new Map([
    ...GENERALS.map(({ name, title }) => [title, name] as const),
    ...reviews.map(({ general, note }) => [note.title, general] as const),
    ...[...(options.titles ?? [])].map(([name, title]) => [title, name] as const),
  ]);
  const toGeneralName = (title: string) => names.get(title) ?? title;
  const summary = published.summary?.replaceAll('\r\n', '\n') ?? '';
  const marked = parseSummaryMarker(summary);
  const dismissed = options.hasAllRecords ? [] : parseDismissedMarker(summary);
  const shown = [...(marked ?? []), ...dismissed];
  const verdicts = listDecisions(options.verdicts ?? [], published.threads, { shown, dismissed });
  const recorded = collectRemarks(reviews, [], verdicts);
  const inThreads = published.threads.map((thread) => withCurrentTitle(restoreFromThread(thread, shown)));
  const listed = [...(marked ?? parseLegacySummary(summary, [...recorded, ...inThreads], options)), ...dismissed];
  const isIn = (remarks: readonly Remark[], { id }: Remark) => remarks.some((each) => hasId(each, id));
  const isKnown = (remark: Remark) =>
    isIn(listed, remark) ||
    verdicts.some((each) => each.remark === remark.id && each.outcome === 'dismissed') ||
    reviews.some(({ answer }) => answer.settled?.includes(remark.id));
  // Otherwise it was fixed before its records expired. Without a summary, only our own resolution shows that.
  const isEnded = ({ isResolved, isResolvedByUs }: ReviewThread) => isResolvedByUs || (isResolved && summary !== '');
  const ended = new Set(published.threads.filter(isEnded).map(({ remark }) => remark));
  const threads = inThreads.filter((remark) => !ended.has(remark.id) || isKnown(remark));
  // Only the summary knows whether a remark blocks the merge.
  const withBlocking = (remark: Remark) => ({
    ...remark,
    isBlocking: (listed.find(({ id }) => id === remark.id) ?? remark).isBlocking,
  });
  const restored = [...threads.map(withBlocking), ...listed.filter((item) => !isIn(threads, item))].filter(
    (remark) => !isIn(recorded, remark),
  );
  const named = restored.map((each) => ({ ...withCurrentTitle(each), by: each.by.map(toGeneralName) }));
  return named.length === 0 ? recorded : collectRemarks(reviews, named, verdicts);
}

/** Adds the dismissals that only the pull request has, and how severe it showed their findings to be. */
function listDecisions(
  recorded: readonly Decision[],
  threads: readonly ReviewThread[],
  { shown, dismissed }: { readonly shown: readonly Remark[]; readonly dismissed: readonly DismissedRemark[] },
): readonly Decision[] {
  const restored = dismissed.map(
    ({ id: remark, dismissal, severity, isWish }): Dismissed => ({
      remark,
      outcome: 'dismissed',
      dismissal,
      known: { severity, isWish },
    }),
  );
  const findShown = (id: string): Weight | undefined => {
    const listed = shown.find((each) => hasId(each, id));
    const word = THREAD.exec(threads.find(({ remark }) => remark === id)?.text ?? '')?.groups?.severity;
    const inThread = word === undefined ? undefined : { severity: parseSeverity(word) };
    return listed === undefined || (inThread !== undefined && isWorse(inThread, listed)) ? inThread : listed;
  };
  return withResolvedThreads([...recorded, ...restored], threads).map((each) =>
    each.outcome === 'dismissed' && each.known === undefined ? { ...each, known: findShown(each.remark) } : each,
  );
}

function restoreFromThread({ remark: id, head, path, line, text }: ReviewThread, marked: readonly Remark[]): Remark {
  const { title = text.split('\n')[0] ?? '', detail = text, who = '', ...found } = THREAD.exec(text)?.groups ?? {};
  const severity = parseSeverity(found.severity);
  const isByRules = who.endsWith(RULES_SUFFIX);
  const listed = marked.find((each) => each.id === id);
  if (listed !== undefined) return { ...listed, head, path, line, detail, isOnLine: true };
  return {
    id,
    head,
    path,
    line,
    severity,
    title: title.replace(new RegExp(`^${severity}: `, 'i'), '').slice(0, 500),
    detail,
    by: who === '' ? [] : who.replace(RULES_SUFFIX, '').split(', '),
    isSettled: false,
    isBlocking: !isByRules && isAtLeast(severity, 'high'),
    isOnLine: true,
    isByRules,
    isRestored: true,
  };
}
