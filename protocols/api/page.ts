import * as z from 'zod';

/**
 * Every list that can be truncated is paginated. The response body is the list itself. If there is more, the header
 * `NEXT_CURSOR` has the cursor of the next page, and `Link` (RFC 8288) its URL.
 */
export const NEXT_CURSOR = 'x-mindmesh-next-cursor';

export const MAX_PAGE_ITEMS = 1_000;

export interface Page<T> {
  readonly items: readonly T[];
  /** The cursor of the next page; absent on the last one. */
  readonly next?: string;
}

export interface PageQuery {
  readonly limit: number;
  readonly cursor?: string;
}

/** Returns the fields of a query that select a page. @param limit the default */
export function pageFields(limit = 100) {
  return {
    limit: z.coerce.number().int().min(1).max(MAX_PAGE_ITEMS).default(limit),
    cursor: z.string().max(4_096).optional().describe(`From the header ${NEXT_CURSOR} of the previous page.`),
  };
}
