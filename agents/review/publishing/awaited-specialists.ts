import type { OpenRequest, SpecialistRequest } from '#protocols/work/review-team.ts';
import { hasSkippedFiles } from '#protocols/work/review-team.ts';
import type { Review } from '../remarks/remarks.ts';

/** A request stays open for as many pushes as its specialist is unavailable. */
const MAX_HEADS = 20;

/** Returns the requests of one review that the specialists have not met in `all` reviews of the pull request. */
export function listUnmetRequests({ note }: Review, all: readonly Review[]): OpenRequest[] {
  const reads = all.filter((each) => each.incomplete === undefined && !hasSkippedFiles(each, each.note));
  return (note.awaits ?? []).filter(
    ({ general, heads }) => !reads.some((each) => each.general === general && heads.includes(each.note.head)),
  );
}

/**
 * Returns the requests that the review of a head records. It repeats the unmet ones of the review that it builds on,
 * because its model has not seen the lines that caused them.
 */
export function listAwaited(
  head: string,
  requested: readonly SpecialistRequest[] = [],
  unmet: readonly OpenRequest[] = [],
): OpenRequest[] | undefined {
  const earlier = unmet.filter(({ general }) => !requested.some((each) => each.general === general));
  const all = [
    ...requested.map((each) => ({ ...each, heads: [head] })),
    ...earlier.map((each) => ({ ...each, heads: [...new Set([...each.heads, head])].slice(-MAX_HEADS) })),
  ];
  return all.length === 0 ? undefined : all;
}
