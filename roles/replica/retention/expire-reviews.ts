import { DAY_MS } from '../../../protocols/time.ts';
import type { ExpireParts } from '../tables/expire-events.ts';
import { put, remove } from '../tables/projection.ts';
import { getRow, type Row, rangeRows } from '../tables/rows.ts';

/** How long reviewed heads are remembered: longer than most pull requests stay open. */
const REVIEW_TTL_MS = 90 * DAY_MS;

/** Rows read at a time. */
const PAGE_SIZE = 512;

/**
 * Expires old reviews, and those that were dead-lettered before the cutoff. Must run before their events expire,
 * because a review for an expired event counts as done.
 */
export async function expireReviews(cutoff: number, now: number, { tables, replica }: ExpireParts): Promise<void> {
  const since = now - REVIEW_TTL_MS;
  const isDeadBeforeCutoff = (eventId: string) => {
    const settled = getRow(tables, 'settled', eventId);
    return settled?.outcome === 'dead' && settled.at <= cutoff;
  };
  const isKept = ([eventId, { at }]: [string, Row<'reviews'>[keyof Row<'reviews'>]]) =>
    at > since && !isDeadBeforeCutoff(eventId);
  for (let after = ''; ; ) {
    const rows = await rangeRows(tables, 'reviews', { after, limit: PAGE_SIZE });
    const ops = rows.flatMap(([subject, requests]) => {
      const all = Object.entries(requests);
      const kept = all.filter(isKept);
      if (kept.length === all.length) return [];
      return [kept.length === 0 ? remove('reviews', subject) : put('reviews', subject, Object.fromEntries(kept))];
    });
    if (ops.length > 0) await replica.note(ops);
    const last = rows.at(-1);
    if (last === undefined) break;
    [after] = last;
  }
  for (let after = ''; ; ) {
    const rows = await rangeRows(tables, 'pull_heads', { after, limit: PAGE_SIZE });
    const expired = rows.filter(([, { at }]) => at <= since);
    if (expired.length > 0) await replica.note(expired.map(([subject]) => remove('pull_heads', subject)));
    const last = rows.at(-1);
    if (last === undefined) return;
    [after] = last;
  }
}
