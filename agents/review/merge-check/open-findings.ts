import type { MeshEvent, Severity } from '#protocols/events/event.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { Dismissal } from '#protocols/work/dismissal.ts';
import { formatUnreadFiles, isUnjudgedCause } from '#protocols/work/incomplete.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode } from '../../context/markdown/outgoing.ts';
import { loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import { MIN_CHECK_TIMEOUT_MS } from '../check/check-findings.ts';
import { computeCheckDeadline } from '../check/recorded-check.ts';
import { attributeOwnResolutions } from '../dismissals/shared-account.ts';
import { getHeadOverride } from '../overrides/overrides.ts';
import { selectReviewsForHead } from '../publishing/gaps.ts';
import { planReview, type RemarkAtForge } from '../publishing/plan.ts';
import { withForgeState } from '../publishing/posted-comments.ts';
import { buildSummaryFacts, type PublishReviewParts } from '../publishing/publish-review.ts';
import { type PublishedState, readPublished } from '../publishing/published.ts';
import { formatCaveats, formatReviewSummary } from '../publishing/summary.ts';
import { computeWaitDeadline } from '../publishing/wait-deadline.ts';
import { hasAllRecords, isOpening, loadPullRecords, type PullRecords } from '../pull-records.ts';
import type { HeadReview } from '../queries/review-state.ts';
import { isUnpublished } from '../queries/review-tasks.ts';
import { selectAdvice } from '../remarks/advice.ts';
import { type CurrentRemarks, loadRemarks } from '../remarks/current-remarks.ts';
import { collectRemarks, hasId, isFact, isOpenRemark, isSeriousRemark, type Remark } from '../remarks/remarks.ts';
import { getSubjectNumber } from '../tables/pulls.ts';

/** The open findings of a pull request. */
export interface OpenFindings {
  readonly remarks: readonly Pick<Remark, 'severity' | 'isWish'>[];
  readonly dismissed?: readonly DismissedFinding[];
  /** Whether verification may still reject every serious finding. */
  readonly areUnchecked?: boolean;
  /** Whether a general is still working on the pull request. */
  readonly mayGrow?: boolean;
  /** Whether a review found a serious defect that is not among the remarks. */
  readonly hasUnlisted?: boolean;
  /** Whether findings may be missing, because the forge rejected a read of what has expired here. */
  readonly isUnreadable?: boolean;
  /** Number of open serious findings that `reviews.severity` hides. */
  readonly hiddenSerious?: number;
  /** Markdown notes on what the models were not shown. A pull request without findings has no summary for them. */
  readonly caveats?: readonly string[];
  /** Markdown in place of the list of reviewers, where no comment shows the remarks. */
  readonly summary?: string;
}

/** A defect that does not count because of a person's decision. */
export interface DismissedFinding extends Dismissal {
  /** Id of its remark. */
  readonly id: string;
  readonly severity: Severity;
}

export interface HeadFindings extends Omit<OpenFindings, 'remarks'> {
  readonly remarks: readonly Pick<Remark, 'id' | 'severity' | 'isWish'>[];
  /** Most severe first. */
  readonly dismissed: readonly DismissedFinding[];
  /** Number of open serious findings that `reviews.severity` hides. */
  readonly hiddenSerious: number;
  /** Whether findings may be missing: records have expired, and the forge rejected a read of the summary or threads. */
  readonly isUnreadable: boolean;
}

/** After this time, findings count even if they are unverified, unless a check is still in progress. */
export const UNCHECKED_MS = MIN_CHECK_TIMEOUT_MS + MINUTE_MS;

/**
 * Returns the open and the dismissed findings at a head, from the records and, for expired or resolved remarks, from the
 * pull request. Records who resolved a thread.
 * @param event any recent event of the repository
 * @throws MeshError while the forge is unavailable
 */
export async function loadOpenFindings(
  review: HeadReview,
  event: MeshEvent,
  parts: Omit<PublishReviewParts, 'service'> & Partial<Pick<PublishReviewParts, 'service'>>,
  signal: AbortSignal,
): Promise<HeadFindings> {
  const { subject, head } = review.state;
  const { forge, redact, runtime, service } = parts;
  const at = { repository: event.repository, number: getSubjectNumber(subject) };
  const recorded = await loadPullRecords(subject, parts);
  const isNew = recorded.event !== undefined && isOpening(recorded.event);
  const isClean = isNew && recorded.written.length === 0 && collectRemarks(recorded.reviews).length === 0;
  // After the first review, `readPublished` also reads the summary, which has the remarks whose records expired.
  const about = isNew ? recorded.event : ({ ...event, subject, kind: 'pr_updated' } as const);
  const read = isClean ? { threads: [] } : await readPublished(at, about, parts.threads, signal);
  const published = await attributeOwnResolutions(read, { ...at, subject, recorded }, parts);
  const isUnreadable = published.isIncomplete === true && !(await hasAllRecords(subject, parts));
  const eventId = recorded.event?.id ?? review.events[0]?.eventId ?? event.id;
  const current = await loadRemarks({ subject, eventId, head, recorded, published }, parts);
  const found = listUnfixedAt(head, recorded, current);
  const hasUnlisted = findUnlisted(review, recorded, published) || hasLostRemark(review, current, recorded);
  // Generals other than reviewers may add remarks too, such as the deployment general.
  const histories = review.events.flatMap(({ history }) =>
    history && !history.settled
      ? { ...history, tasks: history.tasks.filter(({ general }) => !review.withdrawn?.includes(general)) }
      : [],
  );
  const mayGrow = computeWaitDeadline(histories, { now: runtime.wall(), isOffered: () => true }) > 0;
  const ofHead = selectReviewsForHead(head, recorded.reviews);
  const caveats = [...listUnjudgedFiles(ofHead, redact), ...formatCaveats(ofHead, redact)];
  const isShownElsewhere = service === undefined || service.serves('comment') || service.serves('review');
  const trusted = recorded.reviews.filter(({ note }) => note.onLines);
  const advice = isShownElsewhere ? [] : selectAdvice(trusted, found.filter(isOpenRemark));
  if (found.length === 0 && !advice.some(({ needsNotice }) => needsNotice))
    return { remarks: [], dismissed: [], hiddenSerious: 0, hasUnlisted, isUnreadable, mayGrow, caveats };
  const branch = event.data.defaultBranch;
  const share = parts.reads?.forEvent(event);
  const source = { ...at, ...(branch && { branch }), forge, reviewDefaults: parts.reviewDefaults, share, signal };
  const { settings } = await loadSettingsWithProblems(source);
  const plan = (remarks: readonly RemarkAtForge[]) =>
    planReview({
      remarks,
      settings: settings.reviews,
      allowed: ONLY_CHECKS,
      isReviewed: true,
      hasPublished: true,
      advice,
    });
  const { open, dismissed: all } = plan(found.map((remark) => ({ ...remark, isInChange: false })));
  const dismissed = all.flatMap(({ id, severity, isWish, dismissal }) =>
    isWish ? [] : { id, severity, ...dismissal },
  );
  const serious = open.filter(isSeriousRemark);
  const hiddenSerious = found.filter(isOpenRemark).filter(isSeriousRemark).length - serious.length;
  // A posted finding is not checked again, even if the record of its check was lost with a disk.
  const posted = published.threads.map(({ remark }) => remark);
  const checked = [...recorded.judgements.flatMap(({ remarks }) => remarks), ...posted];
  const isUnchecked = (remark: Remark) =>
    !isFact(remark) && !remark.isRestored && !checked.some((id) => hasId(remark, id));
  const deadline = Math.max(recorded.at + UNCHECKED_MS, computeCheckDeadline(recorded, MINUTE_MS));
  const areUnchecked = runtime.wall() < deadline && serious.every(isUnchecked);
  const findings = {
    remarks: open,
    dismissed,
    hiddenSerious,
    hasUnlisted,
    isUnreadable,
    mayGrow,
    areUnchecked,
    caveats,
  };
  // Untrusted text may contain a prompt injection, and a check looks more official than a comment.
  if (isShownElsewhere || [...open, ...all].some(({ isOnLine }) => !isOnLine)) return findings;
  const pull = await forge.pullRequest(at, signal);
  const located = await withForgeState(found, recorded, { ...parts, pull, threads: published.threads, signal });
  const override = getHeadOverride(subject, { base: pull.base.ref, head }, parts.tables);
  const facts = { ...buildSummaryFacts(pull, plan(located), recorded, redact), override };
  return { ...findings, summary: formatReviewSummary({ ...facts, isUnreviewed: facts.reviews?.length === 0 }) };
}

/** The check names the files that need an override, because comments may be disabled. */
function listUnjudgedFiles(reviews: PullRecords['reviews'], redact: Redact): string[] {
  const lists = reviews.flatMap(({ incomplete }) =>
    incomplete?.unread && !incomplete.waiting && isUnjudgedCause(incomplete.cause)
      ? `A maintainer must check ${formatUnreadFiles(incomplete, (path) => renderCode(path, redact))}.`
      : [],
  );
  return [...new Set(lists)];
}

const ONLY_CHECKS = { comment: false, review: false, check: true, verdicts: false } as const;

/** Returns the defects and suggested tests that are open or dismissed. */
function listUnfixedAt(head: string, { reviews, verdicts }: PullRecords, current: CurrentRemarks): readonly Remark[] {
  const isUnfixed = ({ isSettled, isRejected }: Remark) => !isSettled && !isRejected;
  const unfixed = current.remarks.filter(isUnfixed);
  const later = reviews.findLastIndex(({ note }) => note.head === head) + 1;
  if (later === 0 || later === reviews.length) return unfixed;
  // The pull request is back at an earlier commit, which lacks the fixes of the later ones.
  const isUndone = (remark: Remark) =>
    isUnfixed(remark) && current.remarks.some((each) => each.isSettled && hasId(each, remark.id));
  return [...unfixed, ...current.collect(reviews.slice(0, later), verdicts).filter(isUndone)];
}

/**
 * Whether a serious finding has no remark: its records expired, or the hop limit prevented publishing. compat: 0.1.0
 * also publishes its findings itself.
 */
function findUnlisted({ generals }: HeadReview, { reviews }: PullRecords, published: PublishedState): boolean {
  const isRestorable = published.summary !== undefined || published.threads.length > 0;
  return generals.some(({ end }) => {
    if (end?.isSerious !== true || isUnpublished(end)) return false;
    const isRecorded = reviews.some(({ eventId, slot }) => eventId === end.eventId && slot === end.slot);
    return !isRecorded && (end.head === undefined || !isRestorable);
  });
}

/** Whether a serious remark of an earlier commit was left open, and has since expired without being posted. */
function hasLostRemark({ generals }: HeadReview, { remarks }: CurrentRemarks, { verdicts }: PullRecords): boolean {
  const isKnown = (id: string) =>
    remarks.some((each) => hasId(each, id)) || verdicts.some(({ remark }) => remark === id);
  return generals.some(({ end }) => end?.carried?.every(isKnown) === false);
}
