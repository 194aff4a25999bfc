import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { MINUTE_MS } from '../../../../protocols/time.ts';
import type { HeadReview } from '../../../replica/queries/review-state.ts';
import { getSubjectNumber } from '../../../replica/tables/pulls.ts';
import { loadSettingsWithProblems } from '../../settings/repository-settings.ts';
import { selectAdvice } from '../advice.ts';
import { MIN_CHECK_TIMEOUT_MS } from '../check/check-findings.ts';
import { computeCheckDeadline } from '../check/recorded-check.ts';
import { selectReviewsForHead } from '../gaps.ts';
import { planReview, type RemarkAtForge } from '../plan.ts';
import { withForgeState } from '../posted-comments.ts';
import { buildSummaryFacts, type PublishReviewParts } from '../publish-review.ts';
import { isOpening, type PublishedState, readPublished } from '../published.ts';
import { loadPullRecords, type PullRecords } from '../pull-records.ts';
import { collectRemarks, hasId, isFact, isOpenRemark, type Remark } from '../remarks.ts';
import { collectAllRemarks } from '../restore-remarks.ts';
import { formatCaveats, formatReviewSummary } from '../summary.ts';
import { computeWaitDeadline } from '../wait-deadline.ts';
import { isSerious, type OpenFindings } from './verdict.ts';

/** After this time, findings count even if they are unverified, unless a check is still in progress. */
export const UNCHECKED_MS = MIN_CHECK_TIMEOUT_MS + MINUTE_MS;

/**
 * Returns the open findings at a head, from the records and, for expired or resolved remarks, from the pull request.
 * @param event any recent event of the repository
 * @throws MeshError while the forge is unavailable
 */
export async function loadOpenFindings(
  review: HeadReview,
  event: MeshEvent,
  parts: PublishReviewParts,
  signal: AbortSignal,
): Promise<OpenFindings> {
  const { subject, head } = review.state;
  const { forge, redact, runtime, service } = parts;
  const at = { repository: event.repository, number: getSubjectNumber(subject) };
  const recorded = await loadPullRecords(subject, parts);
  const isNew = recorded.event !== undefined && isOpening(recorded.event);
  const isClean = isNew && recorded.written.length === 0 && collectRemarks(recorded.reviews).length === 0;
  // After the first review, `readPublished` also reads the summary, which has the remarks whose records expired.
  const about = isNew ? recorded.event : ({ ...event, subject, kind: 'pr_updated' } as const);
  const published = isClean ? { threads: [] } : await readPublished(at, about, parts.threads, signal);
  const hasUnlisted = findUnlisted(review, recorded, published);
  const found = listOpenAt(head, recorded, published, parts);
  // Generals other than reviewers may add remarks too, such as the deployment general.
  const histories = review.events.flatMap(({ history }) => (history && !history.settled ? [history] : []));
  const mayGrow = computeWaitDeadline(histories, { now: runtime.wall(), isOffered: () => true }) > 0;
  const caveats = formatCaveats(selectReviewsForHead(head, recorded.reviews), redact);
  const isShownElsewhere = service.serves('comment') || service.serves('review');
  const trusted = recorded.reviews.filter(({ note }) => note.onLines);
  const advice = isShownElsewhere ? [] : selectAdvice(trusted, found);
  if (found.length === 0 && !advice.some(({ needsNotice }) => needsNotice))
    return { remarks: [], hasUnlisted, mayGrow, caveats };
  const branch = event.data.defaultBranch;
  const share = parts.reads?.forEvent(event);
  const { settings } = await loadSettingsWithProblems({ ...at, ...(branch && { branch }), forge, share, signal });
  const plan = (remarks: readonly RemarkAtForge[]) =>
    planReview({
      remarks,
      settings: settings.reviews,
      allowed: ONLY_CHECKS,
      isReviewed: true,
      hasPublished: true,
      advice,
    });
  const { open } = plan(found.map((remark) => ({ ...remark, isInChange: false, isClosed: false })));
  const checked = recorded.judgements.flatMap(({ remarks }) => remarks);
  const isUnchecked = (remark: Remark) =>
    !isFact(remark) && !remark.isRestored && !checked.some((id) => hasId(remark, id));
  const deadline = Math.max(recorded.at + UNCHECKED_MS, computeCheckDeadline(recorded, MINUTE_MS));
  const areUnchecked = runtime.wall() < deadline && open.filter(isSerious).every(isUnchecked);
  const findings = { remarks: open, hasUnlisted, mayGrow, areUnchecked, caveats };
  // Untrusted text may contain a prompt injection, and a check looks more official than a comment.
  if (isShownElsewhere || open.some(({ isOnLine }) => !isOnLine)) return findings;
  const pull = await forge.pullRequest(at, signal);
  const located = await withForgeState(found, recorded, { ...parts, pull, threads: published.threads, signal });
  return { ...findings, summary: formatReviewSummary(buildSummaryFacts(pull, plan(located), recorded, redact)) };
}

const ONLY_CHECKS = { comment: false, review: false, check: true, verdicts: false } as const;

function listOpenAt(
  head: string,
  { reviews, verdicts }: PullRecords,
  published: PublishedState,
  { redact }: PublishReviewParts,
): readonly Remark[] {
  const collect = (some: PullRecords['reviews']) =>
    collectAllRemarks(some, published, { head, redact, verdicts }).filter(({ isOfChecks }) => !isOfChecks);
  const findThread = (remark: Remark) => published.threads.find((thread) => hasId(remark, thread.remark));
  const all = collect(reviews);
  const open = all.filter((remark) => isOpenRemark(remark) && !findThread(remark)?.isResolved);
  const later = reviews.findLastIndex(({ note }) => note.head === head && !note.ofChecks) + 1;
  if (later === 0 || reviews.slice(later).every(({ note }) => note.ofChecks)) return open;
  // The pull request is back at an earlier commit, which lacks the fixes of the later ones.
  const isUndone = (remark: Remark) =>
    isOpenRemark(remark) &&
    !findThread(remark)?.isResolvedByPerson &&
    all.some((each) => each.isSettled && hasId(each, remark.id));
  return [...open, ...collect(reviews.slice(0, later)).filter(isUndone)];
}

/**
 * Whether a serious finding has no remark: its records expired, or the hop limit prevented publishing. compat: 1b75ea3
 * also publishes its findings itself.
 */
function findUnlisted({ generals }: HeadReview, { reviews }: PullRecords, published: PublishedState): boolean {
  const isRestorable = published.summary !== undefined || published.threads.length > 0;
  return generals.some(({ end }) => {
    if (end?.isSerious !== true) return false;
    const isRecorded = reviews.some(({ eventId, slot }) => eventId === end.eventId && slot === end.slot);
    return !isRecorded && (end.head === undefined || !isRestorable);
  });
}
