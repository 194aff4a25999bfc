import * as z from 'zod';
import type { Listing } from '#roles/ports/forge/forge.ts';
import { formatRequest, type PaginationOptions } from '../shared/rest.ts';
import type { GitHub } from './client.ts';
import { decodeResponse } from './decode-response.ts';

/** The maximum page size. https://docs.github.com/rest/using-the-rest-api/using-pagination-in-the-rest-api */
export const PER_PAGE = 100;

/**
 * Fetches a list page by page. A page that is not full need not be the last one, because GitHub omits items that the
 * account may not see.
 */
export async function fetchAllPages<T>(
  github: GitHub,
  { route, parameters, schema, limit = Number.POSITIVE_INFINITY, listField }: PaginationOptions<T>,
  signal: AbortSignal,
): Promise<Listing<T>> {
  const list = z.array(schema);
  const request = formatRequest(route, parameters);
  const items: T[] = [];
  for (let page = 1; ; page++) {
    const reply = await github.request(route, { ...parameters, per_page: PER_PAGE, page }, signal);
    const data = listField === undefined ? reply.data : decodeResponse(z.looseObject({}), reply, request)[listField];
    const pageItems = decodeResponse(list, { data }, request);
    for (const each of pageItems) items.push(each);
    const hasNext = /rel="next"/.test(String(reply.headers.link ?? ''));
    if (pageItems.length < PER_PAGE && !hasNext) return { items, cut: false };
    if (items.length >= limit) return { items, cut: true };
  }
}
