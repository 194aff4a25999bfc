import { findGeneralKind, hasTrait } from '#protocols/generals.ts';
import type { Incomplete } from '#protocols/work/result.ts';
import { hasSkippedFiles } from '#protocols/work/review-team.ts';
import { serviceName } from '#roles/policy/failure.ts';
import { findLastFailure, isEnded } from '#roles/replica/tables/event-history.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import {
  formatCancelledNotice,
  formatIncompleteNotice,
  formatIncompleteReason,
} from '../../context/markdown/incomplete.ts';
import { titleOf } from '../../context/prompts/prompt.ts';
import type { PullRecords } from '../pull-records.ts';
import { filterReviewTasks } from '../queries/history.ts';
import type { Review } from '../remarks/remarks.ts';
import { listUnmetRequests } from './awaited-specialists.ts';

/** A general that has not fully reviewed the newest commit. */
export interface ReviewGap {
  readonly title: string;
  /** Public text, in Markdown. */
  readonly text: string;
  readonly isPartial: boolean;
  /** False if it does not justify a comment: the review is in progress, or nobody expects one. */
  readonly needsNotice: boolean;
}

/**
 * Returns the review of each general that counts at a head: its newest. Among several clusters, prefers a complete one.
 */
export function selectReviewsForHead(head: string, reviews: readonly Review[]): readonly Review[] {
  const atHead = reviews.filter(({ note }) => note.head === head);
  return [...Map.groupBy(atHead, ({ general }) => general).values()].flatMap((own) => {
    const last = own.at(-1);
    // A specialist that has read the head skips it when somebody asks the code reviewer again.
    if (last?.passed !== undefined) return own.findLast(isFullyRead) ?? last;
    return own.findLast(({ eventId, incomplete }) => eventId === last?.eventId && !incomplete) ?? last ?? [];
  });
}

export function isFullyRead({ incomplete, passed }: Review): boolean {
  return incomplete === undefined && passed === undefined;
}

function formatStandaloneNotice(incomplete: Incomplete, redact: Redact): string {
  if (incomplete.waiting) return `${formatIncompleteNotice(incomplete, redact)} and run this review again.`;
  return (incomplete.cause === 'size' ? formatIncompleteNotice : formatIncompleteReason)(incomplete, redact);
}

/** @param isStandalone set if no node may be there to retry */
export function findReviewGaps(
  head: string,
  { reviews, open }: Pick<PullRecords, 'reviews' | 'open'>,
  redact: Redact,
  isStandalone = false,
): ReviewGap[] {
  const counted = selectReviewsForHead(head, reviews);
  const hasComplete = counted.some(isFullyRead);
  const ended = counted.flatMap(({ general, note, incomplete, joined, cancelledBy }): ReviewGap[] => {
    if (incomplete === undefined) return [];
    const { state, cause, retryAt } = incomplete;
    // `/mindmesh review` triggers only reviewers, so nobody could close another general's gap.
    const isBystander = findGeneralKind(general) !== undefined && !hasTrait(general, 'reviews-commits');
    if (isBystander && joined === undefined && retryAt === undefined && hasComplete) return [];
    const facts = { isPartial: state === 'partial', needsNotice: cause !== 'no-model' };
    const format = isStandalone ? formatStandaloneNotice : formatIncompleteNotice;
    const text = cancelledBy ? formatCancelledNotice(cancelledBy, redact) : format(incomplete, redact);
    return [{ title: note.title, text, ...facts }];
  });
  const tasks = open.flatMap(filterReviewTasks).filter((task) => !isEnded(task));
  const awaited = [...Map.groupBy(tasks, ({ general }) => general)].flatMap(([general, [task]]): ReviewGap[] => {
    if (task === undefined || counted.some((review) => review.general === general)) return [];
    const unavailableService = task.state === 'failed' ? findLastFailure(task)?.away : undefined;
    const text =
      unavailableService === undefined
        ? 'Not reviewed yet.'
        : `Not reviewed yet: waiting for ${serviceName(unavailableService)}.`;
    return [{ title: titleOf(general), text, isPartial: false, needsNotice: false }];
  });
  const unmet = reviews.flatMap((each) => (each.note.head === head ? listUnmetRequests(each, reviews) : []));
  const requested = [...new Set(unmet.map(({ general }) => general))].flatMap((general): ReviewGap[] => {
    const own = counted.find((review) => review.general === general);
    // These are among the other gaps.
    if (
      own === undefined
        ? tasks.some((task) => task.general === general)
        : own.incomplete !== undefined || !hasSkippedFiles(own, own.note)
    )
      return [];
    const text = own === undefined ? 'Requested by the code reviewer, but not available.' : 'Not reviewed yet.';
    return [{ title: titleOf(general), text, isPartial: false, needsNotice: false }];
  });
  return [...ended, ...awaited, ...requested];
}
