import * as z from 'zod';
import { sumBy } from '#lib/sum.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import {
  formatRequest,
  ifVisible,
  type RestApi,
  type RestParameters,
  toIssueParameters,
  toPullParameters,
} from '../shared/rest.ts';
import { MAX_PAGES, readPageSize, toTooManyPagesError } from './pages.ts';
import { PULL_PATH, REPOSITORY_PATH } from './pulls.ts';
import { ReviewSchema } from './shapes.ts';

interface EntriesQuery<T> {
  readonly ref: IssueRef;
  readonly schema: z.ZodType<T>;
  /** Only entries that were created or edited at this time or later. Milliseconds. */
  readonly since?: number;
}

const ROUTE = `GET ${REPOSITORY_PATH}/issues/{issue_number}/timeline`;
/** For hidden entries that cannot be counted: other people's pending comments, and references from private issues. */
const SPARE_PAGES = 2;

/**
 * Returns the timeline of an issue or pull request, oldest first. Gitea paginates first and then drops hidden entries,
 * including all line comments, and its total counts only the current page. So an empty page marks the end only when
 * the pages have had more gaps than hidden entries can explain.
 */
export async function listTimelineEntries<T>(
  api: RestApi,
  { ref, schema, since }: EntriesQuery<T>,
  signal: AbortSignal,
): Promise<readonly T[]> {
  const filter = { ...toIssueParameters(ref), since: since === undefined ? undefined : new Date(since).toISOString() };
  const list = z.array(schema.nullable()).nullable();
  const read = async (paging: RestParameters) =>
    (await api.fetchOne(ROUTE, { ...filter, ...paging }, list, signal))?.filter((entry) => entry !== null) ?? [];
  // Before 1.26, a request without a page ignores the limit and gets everything.
  const unpaged = await read({ limit: 1 });
  if (unpaged.length > 1) return unpaged;

  const size = await readPageSize(api, signal);
  const entries: T[] = [];
  let lineComments: number | undefined;
  for (let page = 1; page <= MAX_PAGES; page++) {
    const listed = await read({ limit: size, page });
    entries.push(...listed);
    if (listed.length > 0) continue;
    lineComments ??= await countLineComments(api, ref, signal);
    if (page * size - entries.length >= lineComments + SPARE_PAGES * size) return entries;
  }
  throw toTooManyPagesError(formatRequest(ROUTE, filter));
}

/** Returns 0 for an issue, which has no reviews. */
async function countLineComments(api: RestApi, ref: IssueRef, signal: AbortSignal): Promise<number> {
  const pages = { route: `GET ${PULL_PATH}/reviews`, parameters: toPullParameters(ref), schema: ReviewSchema };
  const reviews = await ifVisible(api.fetchAll(pages, signal));
  return sumBy(reviews?.items ?? [], ({ comments_count }) => comments_count);
}
