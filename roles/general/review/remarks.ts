import type { Severity } from '../../../protocols/event.ts';
import { isAtLeast } from '../../../protocols/event-words.ts';
import { digestOf, type EventId, type SlotId } from '../../../protocols/ids.ts';
import type { Answer, Finding, Incomplete, Result, ReviewNote } from '../../../protocols/result.ts';
import { isSameProblem, normalised } from './same-problem.ts';

/** The recorded result of one general about one head of a pull request. */
export interface Review {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly general: string;
  readonly engine: Result['engine'];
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
  /** Whether a model is sure of it and it should stop a merge. */
  readonly isGrave: boolean;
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
 * Returns the id of a finding whose review names none: one without a line, or of an older node, to which all findings on
 * one line are one remark.
 */
export function remarkId({ where = '', line, title }: Finding, { general, note }: Pick<Review, 'general' | 'note'>) {
  // A check is the same at every commit.
  if (note.ofChecks === true) return digestOf(['check', where], 6);
  const place = line === undefined || where === '' ? [general, where, title] : [where, String(line)];
  return digestOf([note.head, ...place], 6);
}

interface Draft {
  readonly remark: Omit<Remark, 'by' | 'isSettled'>;
  /** General → index of its last review with this finding. */
  readonly finders: Map<string, number>;
  readonly settledBy: Set<string>;
}

/**
 * @param reviews oldest first
 * @param restored remarks that are older than all of them
 */
export function remarksOf(reviews: readonly Review[], restored: readonly Remark[] = []): readonly Remark[] {
  const drafts = new Map<string, Draft>(
    restored.map(({ by, isSettled: _, ...remark }) => [
      remark.id,
      { remark, finders: new Map(by.map((general) => [general, -1])), settledBy: new Set() },
    ]),
  );
  const draftOf = (id: string) => drafts.get(id) ?? drafts.values().find(({ remark }) => hasId(remark, id));
  for (const [place, review] of reviews.entries()) {
    const { answer, general, note } = review;
    for (const id of answer.settled ?? []) draftOf(id)?.settledBy.add(general);
    if (note.ofChecks === true) settlePassed(drafts, review);
    for (const [i, finding] of answer.findings.entries()) {
      if (!isAtLeast(finding.severity, note.least)) continue;
      const found = { id: note.repeats?.[i] ?? remarkId(finding, review), ...factsOf(finding, review) };
      // A check that fails again is a new remark, with its new text.
      if (note.ofChecks === true) drafts.delete(found.id);
      const known = draftOf(found.id) ?? drafts.values().find((draft) => isTwin(draft, found));
      const remark = worse(known?.remark, found);
      const finders = new Map([...(known?.finders ?? []), [general, place]]);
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
function isTwin({ remark, settledBy }: Draft, found: Draft['remark']): boolean {
  const isSamePlace = remark.head === found.head && remark.path === found.path && remark.line === found.line;
  return found.line !== undefined && isSamePlace && settledBy.size === 0 && isSameProblem(remark, found);
}

function settlePassed(drafts: ReadonlyMap<string, Draft>, review: Review): void {
  const named = new Set(review.answer.findings.map((finding) => remarkId(finding, review)));
  for (const [id, { remark, settledBy }] of drafts) {
    if (remark.isOfChecks === true && !named.has(id)) settledBy.add(review.general);
  }
}

function factsOf(finding: Finding, { engine, answer, note }: Review) {
  const { severity, title, detail, where, line } = finding;
  const isSure = engine === 'model' && answer.confidence >= 0.5;
  return {
    head: note.head,
    ...(where !== undefined && where !== '' && { path: where, ...(line !== undefined && { line }) }),
    severity,
    title,
    detail,
    isGrave: isSure && note.onLines && isAtLeast(severity, 'high'),
    isOnLine: note.onLines,
    isByRules: engine === 'offline-rules',
    ...(note.ofChecks === true && { isOfChecks: true }),
  };
}

/** Keeps the most severe text of several findings, and the place of the first. */
function worse(known: Draft['remark'] | undefined, next: Draft['remark']): Draft['remark'] {
  if (known === undefined) return next;
  const isGraver = known.severity !== next.severity && isAtLeast(next.severity, known.severity);
  const [{ severity, title, detail }, other] = isGraver ? [next, known] : [known, next];
  const isAlias = !hasId(known, next.id);
  // Words alone made them one, so the other's title stays in case they are two.
  const isReworded = isAlias && normalised(title) !== normalised(other.title);
  return {
    ...known,
    ...(isAlias && { aliases: [...(known.aliases ?? []), next.id] }),
    severity,
    title,
    detail: isReworded ? `${detail}\n\nAlso reported as: ${other.title}` : detail,
    isGrave: known.isGrave || next.isGrave,
    isOnLine: known.isOnLine && next.isOnLine,
    isByRules: known.isByRules && next.isByRules,
  };
}

/** Whether a general that found the problem settled it, and none that found it left it open at a later head. */
function isSettled({ remark, finders, settledBy }: Draft, reviews: readonly Review[]): boolean {
  const isLater = ({ general, note, incomplete }: Review) =>
    note.ofChecks !== true && incomplete === undefined && note.head !== remark.head && !settledBy.has(general);
  const leavesOpen = ([general, place]: readonly [string, number]) =>
    reviews.some((each, i) => i > place && each.general === general && isLater(each));
  return settledBy.size > 0 && (remark.isOfChecks === true || ![...finders].some(leavesOpen));
}
