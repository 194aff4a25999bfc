import { listMergedByOverride } from '#agents/review/overrides/merged.ts';
import { listOverrides } from '#agents/review/overrides/overrides.ts';
import type { ReviewStateParts } from '#agents/review/queries/review-state.ts';
import { loadReviewState } from '#agents/review/queries/review-state.ts';
import type { RepositoryLine } from '#protocols/api/repositories.ts';
import type { HeadOverrideLine } from '#protocols/api/results.ts';
import type { Tables } from '#roles/ports/store/tables.ts';

type MergedOverride = NonNullable<RepositoryLine['overridden']>[number];

/** Returns the overrides of whole commits of a pull request, oldest first. */
export function listHeadOverrides(subject: string, tables: Tables): HeadOverrideLine[] {
  return listOverrides(subject, tables).flatMap(({ eventId: _, ...each }) => ('head' in each ? each : []));
}

/** Returns the override of each pull request that was merged at an overridden commit, newest first. */
export async function loadMergedOverrides(parts: ReviewStateParts): Promise<MergedOverride[]> {
  const merged: MergedOverride[] = [];
  for (const { subject, row, override } of await listMergedByOverride(parts.tables)) {
    const { by, reason, at } = override;
    const review = await loadReviewState(subject, parts);
    const unread = review !== undefined && review.state !== 'reviewed' && { isUnread: true as const };
    merged.push({ subject, head: row.head, base: row.base, by, reason, at, ...unread });
  }
  return merged.sort((a, b) => b.at - a.at);
}
