import type { Severity } from '../../../protocols/event.ts';
import { isAtLeast } from '../../../protocols/event-constants.ts';
import { computeDigest, type EventId, type SlotId } from '../../../protocols/ids.ts';
import type { Answer, Finding, Incomplete, Result, ReviewNote } from '../../../protocols/result.ts';
import { isSameProblem, normalizeText } from './same-problem.ts';

/** The recorded result of one general about one head of a pull request. */
export interface Review {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly general: string;
  readonly engine: Result['engine'];
  readonly model?: string | undefined;
  readonly answer: Answer;
  readonly note: ReviewNote;
  readonly incomplete?: Incomplete | undefined;
  /** Set if rules answered. */
  readonly degraded?: string | undefined;
  /** Set if it stands for a task that was given up without a result. `hasCheck`: that left a check in progress. */
  readonly isDead?: true;
  readonly hasCheck?: boolean;
}

/** One problem in a pull request, however many generals found it, and however often. */
export interface Remark {
  /** Six hex digits, the same on every node. */
  readonly id: string;
  /** Ids of the same problem in other words. A thread may have any of them. */
  readonly aliases?: readonly string[];
  /** Commit at which the problem was found first. */
  readonly head: string;
  readonly path?: string;
  /** Line in the file at `head`. */
  readonly line?: number;
  readonly severity: Severity;
  readonly title: string;
  readonly detail: string;
  /** Generals that found it, in order. */
  readonly by: readonly string[];
  readonly isSettled: boolean;
  /** Whether a model is confident of it and it should block a merge. */
  readonly isBlocking: boolean;
  /** Whether it may be shown on its line. */
  readonly isOnLine: boolean;
  readonly isByRules: boolean;
  /**
   * Whether it is a failed check of another tool, and not a general's judgement: `path` is then the name of the check.
   */
  readonly isOfChecks?: boolean;
  /** Whether it was read from the pull request, because its records have expired. */
  readonly isRestored?: boolean;
}

export function hasId({ id, aliases }: Pick<Remark, 'id' | 'aliases'>, wanted: string): boolean {
  return id === wanted || aliases?.includes(wanted) === true;
}

/**
 * Derives the id of a finding whose review records none: one without a line, or from an older node, which treats all
 * findings on one line as one remark.
 */
export function deriveRemarkId(
  { where = '', line, title }: Finding,
  { general, note }: Pick<Review, 'general' | 'note'>,
) {
  // A check is the same at every commit.
  if (note.ofChecks === true) return computeDigest(['check', where], 6);
  const location = line === undefined || where === '' ? [general, where, title] : [where, String(line)];
  return computeDigest([note.head, ...location], 6);
}

interface RemarkDraft {
  readonly remark: Omit<Remark, 'by' | 'isSettled'>;
  /** General → index of its last review with this finding. */
  readonly finders: Map<string, number>;
  readonly settledBy: Set<string>;
}

/**
 * @param reviews oldest first
 * @param restored remarks that are older than all of them
 */
export function collectRemarks(reviews: readonly Review[], restored: readonly Remark[] = []): readonly Remark[] {
  const drafts = new Map<string, RemarkDraft>(
    restored.map(({ by, isSettled: _, ...remark }) => [
      remark.id,
      { remark, finders: new Map(by.map((general) => [general, -1])), settledBy: new Set() },
    ]),
  );
  const findDraft = (id: string) => drafts.get(id) ?? drafts.values().find(({ remark }) => hasId(remark, id));
  for (const [reviewIndex, review] of reviews.entries()) {
    const { answer, general, note } = review;
    for (const id of answer.settled ?? []) findDraft(id)?.settledBy.add(general);
    if (note.ofChecks === true) settlePassedChecks(drafts, review);
    for (const [i, finding] of answer.findings.entries()) {
      if (!isAtLeast(finding.severity, note.least)) continue;
      const found = { id: note.repeats?.[i] ?? deriveRemarkId(finding, review), ...toRemarkFields(finding, review) };
      // A check that fails again is a new remark, with its new text.
      if (note.ofChecks === true) drafts.delete(found.id);
      const known = findDraft(found.id) ?? drafts.values().find((draft) => isDuplicate(draft, found));
      const remark = mergeRemarks(known?.remark, found);
      const finders = new Map([...(known?.finders ?? []), [general, reviewIndex]]);
      drafts.set(remark.id, { remark, finders, settledBy: known?.settledBy ?? new Set() });
    }
  }
  return [...drafts.values()].map((draft) => ({
    ...draft.remark,
    by: [...draft.finders.keys()],
    isSettled: isSettled(draft, reviews),
  }));
}

/** Whether a general found the same problem on the same line at the same time, in other words. */
function isDuplicate({ remark, settledBy }: RemarkDraft, found: RemarkDraft['remark']): boolean {
  const isSameLocation = remark.head === found.head && remark.path === found.path && remark.line === found.line;
  return found.line !== undefined && isSameLocation && settledBy.size === 0 && isSameProblem(remark, found);
}

function settlePassedChecks(drafts: ReadonlyMap<string, RemarkDraft>, review: Review): void {
  const named = new Set(review.answer.findings.map((finding) => deriveRemarkId(finding, review)));
  for (const [id, { remark, settledBy }] of drafts) {
    if (remark.isOfChecks === true && !named.has(id)) settledBy.add(review.general);
  }
}

function toRemarkFields(finding: Finding, { engine, answer, note }: Review) {
  const { severity, title, detail, where, line } = finding;
  const isConfident = engine === 'model' && answer.confidence >= 0.5;
  return {
    head: note.head,
    ...(where !== undefined && where !== '' && { path: where, ...(line !== undefined && { line }) }),
    severity,
    title,
    detail,
    isBlocking: isConfident && note.onLines && isAtLeast(severity, 'high'),
    isOnLine: note.onLines,
    isByRules: engine === 'offline-rules',
    ...(note.ofChecks === true && { isOfChecks: true }),
  };
}

/** Keeps the most severe text of several findings, and the location of the first. */
function mergeRemarks(known: RemarkDraft['remark'] | undefined, next: RemarkDraft['remark']): RemarkDraft['remark'] {
  if (known === undefined) return next;
  const isMoreSevere = known.severity !== next.severity && isAtLeast(next.severity, known.severity);
  const [{ severity, title, detail }, other] = isMoreSevere ? [next, known] : [known, next];
  const isAlias = !hasId(known, next.id);
  // They were merged by text similarity alone, so the other title is kept in case they are distinct.
  const isReworded = isAlias && normalizeText(title) !== normalizeText(other.title);
  return {
    ...known,
    ...(isAlias && { aliases: [...(known.aliases ?? []), next.id] }),
    severity,
    title,
    detail: isReworded ? `${detail}\n\nAlso reported as: ${other.title}` : detail,
    isBlocking: known.isBlocking || next.isBlocking,
    isOnLine: known.isOnLine && next.isOnLine,
    isByRules: known.isByRules && next.isByRules,
  };
}

/** Whether a general that found the problem settled it, and none that found it left it open at a later head. */
function isSettled({ remark, finders, settledBy }: RemarkDraft, reviews: readonly Review[]): boolean {
  const isLater = ({ general, note, incomplete }: Review) =>
    note.ofChecks !== true && incomplete === undefined && note.head !== remark.head && !settledBy.has(general);
  const keepsOpen = ([general, reviewIndex]: readonly [string, number]) =>
    reviews.some((each, i) => i > reviewIndex && each.general === general && isLater(each));
  return settledBy.size > 0 && (remark.isOfChecks === true || ![...finders].some(keepsOpen));
}
