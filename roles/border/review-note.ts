import { MAX_HOPS } from '#protocols/effects/marker.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import type { ReviewNote } from '#protocols/work/result.ts';
import type { PartnerReview, RemarkLinks } from '../ports/orgs/partner-review.ts';

export interface ReviewNoteParts {
  /** Absent: every finding is a new remark, and none is settled. */
  readonly linkRemarks?: (review: PartnerReview) => Promise<RemarkLinks>;
}

interface PublishedAnswer extends Omit<PartnerReview, 'note'> {
  readonly org: string;
  /** The name of the general at the partner. */
  readonly general: string;
  /** The commit whose diff was sent. */
  readonly head?: string;
}

/**
 * Returns the note that the review publisher needs to show the findings. They are never put on lines and never request
 * changes, because another org wrote them.
 * @throws MeshError while the forge is unavailable
 */
export async function buildReviewNote(
  { org, general, event, head = event.data.pullRequest?.head.sha, result, signal }: PublishedAnswer,
  { linkRemarks }: ReviewNoteParts,
): Promise<ReviewNote | undefined> {
  const { hops, data } = event;
  if (head === undefined || (data.pullRequest ?? data.issue)?.state !== 'open' || hops + 1 > MAX_HOPS) return undefined;
  const title = `${findGeneralKind(general)?.title ?? general} at ${org}`;
  const note: ReviewNote = { title, head, least: 'low', onLines: false };
  return { ...note, ...(await linkRemarks?.({ event, general: borrowedName(general, org), note, result, signal })) };
}
