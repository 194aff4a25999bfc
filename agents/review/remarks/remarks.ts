import type { Severity } from '#protocols/events/event.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { computeDigest, type EventId, type SlotId } from '#protocols/ids.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Dismissal } from '#protocols/work/dismissal.ts';
import {
  type Answer,
  type Finding,
  type Incomplete,
  isTestSuggestion,
  type Result,
  type ReviewNote,
} from '#protocols/work/result.ts';
import type { Verdict } from '#protocols/work/verdicts.ts';
import { withCurrentTitle } from '../../runtime/rules/legacy.ts';
import { type Dismissed, exceedsDismissal, findDismissal } from '../dismissals/dismissed.ts';
import { isSameProblem, normalizeText } from './same-problem.ts';

/** The recorded result of one general about one head of a pull request. */
export interface Review {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly general: string;
  readonly engine: Result['engine'];
  readonly model?: string;
  readonly endpoint?: string;
  /** Set if the general belongs to another org. */
  readonly isByPartner?: true;
  readonly answer: Answer;
  readonly note: ReviewNote;
  readonly incomplete?: Incomplete;
  /** What the model was not shown of the texts around the change. */
  readonly caveats?: Result['caveats'];
  /** Generated, vendored and binary files. */
  readonly skipped?: Result['skipped'];
  /** Set if a maintainer has accepted some of its files since it was recorded. */
  readonly hasLaterAcceptance?: true;
  /** Set if rules answered. */
  readonly degraded?: string;
  /** Set if the general skipped the change because it was not needed. */
  readonly passed?: string;
  /** Why a specialist read the change. */
  readonly joined?: string;
  readonly read?: Result['read'];
  /** Set if it represents a task that failed permanently. With `hasCheck`, that task left a check in progress. */
  readonly isDead?: true;
  /** Of such a task: the login of the person who cancelled it. */
  readonly cancelledBy?: string;
  /** Whether its task wrote a check. */
  readonly hasCheck?: boolean;
}

/** One problem in a pull request, however many generals found it, and however often. */
export interface Remark {
  /** Six hex digits, the same on every node. */
  readonly id: string;
  /** Ids of duplicates that were merged into this remark. A thread may have any of them. */
  readonly aliases?: readonly string[];
  /** Commit at which the problem was found first. */
  readonly head: string;
  readonly path?: string;
  /** Line in the file at `head`. */
  readonly line?: number;
  /** Code for the lines from `line` to `endLine`, as the model wrote it. */
  readonly fix?: { readonly endLine: number; readonly replacement: string };
  readonly severity: Severity;
  readonly title: string;
  readonly detail: string;
  /** Generals that found it, in order. */
  readonly by: readonly string[];
  readonly isSettled: boolean;
  /** Set if the check found it wrong before it was published. It is then not settled. */
  readonly isRejected?: true;
  /** Set if a person dismissed it. It is then neither settled nor rejected. */
  readonly dismissal?: Dismissal;
  /** Set if it only asks for a test. */
  readonly isWish?: true;
  /** Whether a model is confident of it and it should block a merge. */
  readonly isBlocking: boolean;
  /** Whether it may be shown on its line. */
  readonly isOnLine: boolean;
  readonly isByRules: boolean;
  /** Set if a service found it, or rules did as well as a model. No model may then reject it. */
  readonly isByProgram?: true;
  /** Whether it was read from the pull request, because its records have expired. */
  readonly isRestored?: boolean;
}

export type DismissedRemark<T extends Remark = Remark> = T & { readonly dismissal: Dismissal };

/** The check has compared a remark with others, so their wording no longer decides whether they are one problem. */
interface Comparison {
  readonly remark: string;
  readonly outcome: 'compared';
  readonly others: readonly string[];
}

/** What was decided about a remark after it was found. */
export type Decision = Verdict | Comparison | Dismissed;

export function listIds({ id, aliases = [] }: Pick<Remark, 'id' | 'aliases'>): readonly string[] {
  return [id, ...aliases];
}

export function hasId({ id, aliases }: Pick<Remark, 'id' | 'aliases'>, wanted: string): boolean {
  return id === wanted || aliases?.includes(wanted) === true;
}

export function isOpenRemark({ isSettled, isRejected, dismissal }: Remark): boolean {
  return !isSettled && !isRejected && dismissal === undefined;
}

export function isDismissedRemark<T extends Remark>(remark: T): remark is DismissedRemark<T> {
  return remark.dismissal !== undefined;
}

/** Whether it fails the check while it is open. */
export function isSeriousRemark({ severity, isWish }: Pick<Remark, 'severity' | 'isWish'>): boolean {
  return !isWish && isAtLeast(severity, 'high');
}

/** Returns the id that the remark of each finding has, or has as an alias. */
export function listRemarkIds(review: Review): readonly string[] {
  return review.answer.findings.map((finding, i) => review.note.repeats?.[i] ?? deriveRemarkId(finding, review));
}

export function isFoundIn(review: Review, remark: Remark): boolean {
  return listRemarkIds(review).some((id) => hasId(remark, id));
}

/**
 * Derives the id of a finding whose review records none, such as one without a line. compat: 0.1.0 records no ids for
 * new findings, and treats all findings on one line as one remark.
 */
export function deriveRemarkId(
  { where = '', line, title }: Finding,
  { general, note }: { readonly general: string; readonly note: Pick<ReviewNote, 'head'> },
) {
  const location = line === undefined || where === '' ? [general, where, title] : [where, String(line)];
  return computeDigest([note.head, ...location], 6);
}

type DraftRemark = Omit<Remark, 'by' | 'isSettled'>;

interface RemarkDraft {
  readonly remark: DraftRemark;
  /** General → index of its last review with this finding. */
  readonly finders: Map<string, number>;
  readonly settledBy: Set<string>;
}

/** How many lines apart models may locate the same problem. */
const MAX_LINE_DISTANCE = 2;

/**
 * @param reviews oldest first
 * @param restored remarks that are older than all of them
 */
export function collectRemarks(
  reviews: readonly Review[],
  restored: readonly Remark[] = [],
  verdicts: readonly Decision[] = [],
): readonly Remark[] {
  const drafts = new Map<string, RemarkDraft>(
    restored.map(({ by, isSettled: _, dismissal: _dismissal, ...remark }) => [
      remark.id,
      { remark, finders: new Map(by.map((general) => [general, -1])), settledBy: new Set() },
    ]),
  );
  const findDraft = (id: string) => drafts.get(id) ?? drafts.values().find(({ remark }) => hasId(remark, id));
  const dismissed = verdicts.filter((each) => each.outcome === 'dismissed');
  // Neither wording nor a model may make a dismissal cover more than the person knew.
  const widens = (a: DraftRemark, b: DraftRemark) =>
    exceedsDismissal(listIds(a), b, dismissed) || exceedsDismissal(listIds(b), a, dismissed);
  for (const [reviewIndex, review] of reviews.entries()) {
    const { answer, general, note } = review;
    for (const id of answer.settled ?? []) findDraft(id)?.settledBy.add(general);
    for (const [i, finding] of answer.findings.entries()) {
      if (!isAtLeast(finding.severity, note.least)) continue;
      const named = { id: note.repeats?.[i] ?? deriveRemarkId(finding, review), ...toRemarkFields(finding, review) };
      const isWorse = exceedsDismissal(listIds(findDraft(named.id)?.remark ?? named), named, dismissed);
      const found = isWorse ? { ...named, id: computeDigest([named.id, note.head, named.severity], 6) } : named;
      const isMatch = (draft: RemarkDraft) =>
        looksAlike(draft, found) && !isLeftToCheck(draft.remark, found, verdicts) && !widens(draft.remark, found);
      const known = findDraft(found.id) ?? drafts.values().find(isMatch);
      const remark = known === undefined ? found : mergeMatches(known.remark, found);
      const finders = new Map([...(known?.finders ?? []), [general, reviewIndex]]);
      drafts.set(remark.id, { remark, finders, settledBy: known?.settledBy ?? new Set() });
    }
  }
  // Before the merges: the wrong fix of a duplicate says nothing about the fix of the remark that remains.
  for (const { remark, outcome } of verdicts) {
    const draft = outcome === 'wrong-fix' ? findDraft(remark) : undefined;
    if (draft !== undefined) drafts.set(draft.remark.id, { ...draft, remark: { ...draft.remark, fix: undefined } });
  }
  for (const each of verdicts) {
    const [from, into] = each.outcome === 'merged' ? [findDraft(each.remark), findDraft(each.into ?? '')] : [];
    if (from && into && from !== into && !widens(from.remark, into.remark)) mergeDrafts(drafts, from, into);
  }
  return [...drafts.values()].map((draft) => {
    const remark = { ...draft.remark, by: [...draft.finders.keys()], isSettled: isSettled(draft, reviews) };
    return applyDecisions(remark, verdicts, dismissed);
  });
}

function mergeDrafts(drafts: Map<string, RemarkDraft>, from: RemarkDraft, into: RemarkDraft): void {
  drafts.delete(from.remark.id);
  drafts.set(into.remark.id, {
    remark: absorb(into.remark, from.remark),
    finders: new Map([...into.finders, ...from.finders]),
    settledBy: into.settledBy.union(from.settledBy),
  });
}

function applyDecisions(remark: Remark, verdicts: readonly Decision[], dismissed: readonly Dismissed[]): Remark {
  // A finding that was fixed needed no dismissal, but a withdrawn one needed no fix.
  const counting = dismissed.filter(({ dismissal }) => !remark.isSettled || dismissal.how === 'withdrawn');
  const dismissal = findDismissal(listIds(remark), remark, counting);
  if (dismissal !== undefined) return { ...remark, isSettled: false, dismissal };
  const isRejected = hasOutcome(remark, 'rejected', verdicts) && !isFact(remark);
  return isRejected ? { ...remark, isSettled: false, isRejected } : remark;
}

function hasOutcome(remark: DraftRemark, wanted: Decision['outcome'], verdicts: readonly Decision[]): boolean {
  return verdicts.some((each) => each.outcome === wanted && hasId(remark, each.remark));
}

/** A model cannot reject what rules or a program found. */
export function isFact({ isByRules, isByProgram }: DraftRemark): boolean {
  return isByRules || isByProgram === true;
}

/**
 * Whether two findings about one commit read like one problem: on the same line in other words, or under the same title
 * on a neighbouring line. Rules report each line on purpose.
 */
function looksAlike({ remark, settledBy }: RemarkDraft, found: DraftRemark): boolean {
  if (remark.line === undefined || found.line === undefined || settledBy.size > 0) return false;
  if (remark.head !== found.head || remark.path !== found.path || remark.isWish !== found.isWish) return false;
  if (remark.line === found.line) return isSameProblem(remark, found);
  const isNear = Math.abs(remark.line - found.line) <= MAX_LINE_DISTANCE && !isFact(remark) && !isFact(found);
  return isNear && normalizeText(remark.title) === normalizeText(found.title);
}

/** Whether the check has compared the two, or has rejected one, which must not take the other with it. */
function isLeftToCheck(a: DraftRemark, b: DraftRemark, verdicts: readonly Decision[]): boolean {
  const decides = (remark: DraftRemark, other: DraftRemark) =>
    verdicts.some(
      (each) =>
        each.outcome === 'compared' &&
        hasId(remark, each.remark) &&
        (each.others.some((id) => hasId(other, id)) || hasOutcome(remark, 'rejected', verdicts)),
    );
  return !isFact(a) && !isFact(b) && (decides(a, b) || decides(b, a));
}

function toRemarkFields(finding: Finding, review: Review): Omit<DraftRemark, 'id'> {
  const { answer, note } = review;
  const { judges, isFinal } = getAnswerer(review);
  const isByRules = !judges || finding.isByRules === true;
  const { severity, title, detail, where, line } = isByRules ? withCurrentTitle(finding) : finding;
  const fix = toFix(finding);
  const isConfident = !isByRules && answer.confidence >= 0.5;
  return {
    head: note.head,
    ...(where !== undefined && where !== '' && { path: where, line }),
    ...(fix && { fix }),
    severity,
    title,
    detail,
    ...(isTestSuggestion(finding) && { isWish: true }),
    isBlocking: isConfident && note.onLines && !isTestSuggestion(finding) && isAtLeast(severity, 'high'),
    isOnLine: note.onLines,
    isByRules,
    ...(judges && isFinal && { isByProgram: true }),
  };
}

/** Models fill unused fields with an empty string, so an empty replacement deletes only with an explicit `endLine`. */
function toFix({ line, endLine, replacement }: Finding): Remark['fix'] {
  if (line === undefined || replacement === undefined || (replacement === '' && endLine === undefined))
    return undefined;
  return (endLine ?? line) < line ? undefined : { endLine: endLine ?? line, replacement };
}

/** Merges findings that match by id or wording. The more severe one provides the text, the line and the fix. */
function mergeMatches(known: DraftRemark, next: DraftRemark): DraftRemark {
  // A defect replaces a suggested test with the same id.
  if (known.isWish && !next.isWish) return { ...next, id: known.id, aliases: listAliases(known, next) };
  if (next.isWish && !known.isWish) return { ...known, aliases: listAliases(known, next) };
  const isSameHead = known.head === next.head;
  const isBetter =
    known.severity === next.severity
      ? isSameHead && known.fix === undefined && next.fix !== undefined
      : isAtLeast(next.severity, known.severity);
  const [{ title, detail, line, fix }, other] = isBetter ? [next, known] : [known, next];
  // The other title is kept in case they are distinct after all.
  const isReworded = !hasId(known, next.id) && normalizeText(title) !== normalizeText(other.title);
  return {
    ...absorb(known, next),
    title,
    detail: isReworded ? `${detail}\n\nAlso reported as: ${other.title}` : detail,
    // A remark stays at its first commit, to which the line numbers of a later one do not apply.
    ...(isBetter && (isSameHead ? { line, fix } : { fix: undefined })),
  };
}

/** Keeps the text, location and fix of a remark, with the higher of the two severities. */
function absorb(remark: DraftRemark, duplicate: DraftRemark): DraftRemark {
  return {
    ...remark,
    ...(!hasId(remark, duplicate.id) && { aliases: listAliases(remark, duplicate) }),
    ...((remark.isByRules !== duplicate.isByRules || duplicate.isByProgram) && { isByProgram: true }),
    severity: isAtLeast(remark.severity, duplicate.severity) ? remark.severity : duplicate.severity,
    isBlocking: remark.isBlocking || duplicate.isBlocking,
    isOnLine: remark.isOnLine && duplicate.isOnLine,
    isByRules: remark.isByRules && duplicate.isByRules,
  };
}

function listAliases(known: DraftRemark, next: DraftRemark): readonly string[] {
  return [...new Set([...listIds(known), ...listIds(next)])].filter((id) => id !== known.id);
}

/**
 * Whether a general settled the problem, and none that found it left it open at a later head. A partner cannot settle
 * what this org found. It is shown no earlier remark, so it leaves one open only by reporting it again.
 */
function isSettled({ remark, finders, settledBy }: RemarkDraft, reviews: readonly Review[]): boolean {
  if (settledBy.size === 0) return false;
  const partners = new Set(reviews.flatMap(({ general, isByPartner }) => (isByPartner ? general : [])));
  if (settledBy.isSubsetOf(partners) && !partners.isSupersetOf(finders)) return false;
  const settledAt = reviews.findLastIndex(({ answer }) => answer.settled?.some((id) => hasId(remark, id)));
  const isLater = ({ general, note, incomplete }: Review) =>
    incomplete === undefined && note.head !== remark.head && !settledBy.has(general);
  const keepsOpen = ([general, reviewIndex]: readonly [string, number]) =>
    partners.has(general)
      ? reviewIndex > settledAt || reviews[reviewIndex]?.note.head === reviews[settledAt]?.note.head
      : reviews.some((each, i) => i > reviewIndex && each.general === general && isLater(each));
  return ![...finders].some(keepsOpen);
}
