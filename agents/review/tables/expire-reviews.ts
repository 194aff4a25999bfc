import type { EventId } from '#protocols/ids.ts';
import type { TableName } from '#protocols/tables/tables.ts';
import { DAY_MS } from '#protocols/time.ts';
import { COMPARED, type TableOp } from '#roles/ports/store/tables.ts';
import { isEventKnown } from '#roles/replica/tables/closed.ts';
import type { ExpireParts, Sweep } from '#roles/replica/tables/projection.ts';
import { put, remove } from '#roles/replica/tables/projection.ts';
import { decodeRows, eachPage, getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import { isAboutReview } from './review-ends.ts';

/** How long reviewed heads are remembered: longer than most pull requests stay open. */
export const REVIEW_TTL_MS = 90 * DAY_MS;

/** So that a repository that is never compared again does not keep all reviews for ever. */
const MAX_HOLD_MS = 730 * DAY_MS;

/** Rows read at a time. */
const PAGE_SIZE = 512;

/**
 * Expires old reviews, and those that were dead-lettered before the cutoff. Must run before their events expire,
 * because a review for an expired event counts as done.
 */
export async function expireReviews({ cutoff, now, tables, replica }: Sweep): Promise<void> {
  // Reconciliation looks back to a repository's last comparison, and would take a forgotten review for a missing one.
  const holds = (await rangeRows(tables, 'coverage', { prefix: COMPARED })).map(([, at]) => at - DAY_MS);
  const since = Math.min(now - REVIEW_TTL_MS, ...holds.filter((at) => at > now - MAX_HOLD_MS));
  const isDeadBeforeCutoff = (eventId: string) => {
    const settled = getRow(tables, 'settled', eventId);
    // With recorded ends, the review still shows as failed after its event expires.
    const hasEnds = Object.keys(getRow(tables, 'review_ends', eventId)?.ends ?? {}).length > 0;
    return settled?.outcome === 'dead' && settled.at <= cutoff && !hasEnds;
  };
  const parts = { tables, replica };
  await rewriteRows('pulls', parts, (subject, { at }) =>
    at <= since ? [remove('pulls', subject), remove('open_pulls', subject)] : [],
  );
  // An open finding may be in the oldest review of an open pull request.
  const ofOpenPulls = new Set<string>();
  await rewriteRows('reviews', parts, (subject, requests) => {
    const all = Object.entries(requests);
    if (getRow(tables, 'open_pulls', subject) !== undefined) for (const [id] of all) ofOpenPulls.add(id);
    const kept = all.filter(([id, { at }]) => (at > since || ofOpenPulls.has(id)) && !isDeadBeforeCutoff(id));
    if (kept.length === all.length) return [];
    return [kept.length === 0 ? remove('reviews', subject) : put('reviews', subject, Object.fromEntries(kept))];
  });
  await rewriteRows('pull_heads', parts, (key, { at }) => (at <= since ? [remove('pull_heads', key)] : []));
  await rewriteRows('pull_commits', parts, (key, { at, requests }) =>
    at <= since && !Object.keys(requests).some((id) => ofOpenPulls.has(id)) ? [remove('pull_commits', key)] : [],
  );
  await rewriteRows('overrides', parts, (subject, overrides) => {
    const isOpen = getRow(tables, 'open_pulls', subject) !== undefined;
    return isOpen || overrides.some(({ decidedAt }) => decidedAt > since) ? [] : [remove('overrides', subject)];
  });
  await rewriteRows('review_ends', parts, (id, row) => {
    const isExpired = isAboutReview(row) ? row.at <= since : row.at <= cutoff && !isEventKnown(id as EventId, tables);
    return isExpired && !ofOpenPulls.has(id) ? [remove('review_ends', id)] : [];
  });
}

async function rewriteRows<T extends TableName>(
  table: T,
  { tables, replica }: ExpireParts,
  rewrite: (key: string, row: Row<T>) => readonly TableOp[],
): Promise<void> {
  for await (const page of eachPage(tables, table, { limit: PAGE_SIZE })) {
    const ops = decodeRows(table, page).flatMap(([key, row]) => rewrite(key, row));
    if (ops.length > 0) await replica.note(ops);
  }
}
