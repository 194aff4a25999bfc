import { LARGE_RESPONSE_BYTES, SMALL_RESPONSE_BYTES } from './limited-client.ts';

export interface PageSize {
  readonly limit: number;
  readonly isLarge: boolean;
  /** The number of coming objects among which some are known to be large. */
  readonly suspects?: number;
}

/** Most lists end with this page. For the others, it reveals the size of their objects. */
export const FIRST_PAGE: PageSize = { limit: 100, isLarge: false };
/** As in kubectl. A long list takes about a third less time than with pages of 100, even without network latency. */
const MAX_PAGE_OBJECTS = 500;
/** Steep, because each response that is too large is wasted. */
const SHRINK_FACTOR = 20;
/** A page is planned to fill this share of its response, because objects differ in size. */
const PLANNED_SHARE = 0.5;

/**
 * Returns the size with which to repeat a page that was too large, or undefined if there is none. It allows a large
 * response, because some servers, such as the metrics API, ignore `limit`.
 */
export function shrinkPage({ limit, isLarge }: PageSize): PageSize | undefined {
  if (limit === 1 && isLarge) return undefined;
  return { limit: Math.ceil(limit / SHRINK_FACTOR), isLarge: true, suspects: isLarge ? limit : 0 };
}

/** Returns the size of the page after one that arrived with `count` objects. */
export function planPage(
  previous: PageSize,
  { count, bytes }: { readonly count: number; readonly bytes: number },
  missingObjects: number,
): PageSize {
  const objectBytes = bytes / count;
  const fitting = Math.ceil((LARGE_RESPONSE_BYTES * PLANNED_SHARE) / objectBytes);
  const suspects = (previous.suspects ?? 0) - count;
  // A page that grew before the large objects have passed would be wasted again.
  if (suspects > 0) return { limit: Math.min(previous.limit, fitting), isLarge: true, suspects };
  // If `keep` drops most objects, a page of only the missing ones would hardly advance.
  const limit = Math.min(MAX_PAGE_OBJECTS, fitting, Math.max(missingObjects, FIRST_PAGE.limit));
  return { limit, isLarge: limit * objectBytes > SMALL_RESPONSE_BYTES * PLANNED_SHARE };
}
