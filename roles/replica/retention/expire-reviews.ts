import { DAY_MS } from '../../../protocols/time.ts';
import type { ExpireParts } from '../tables/expire-events.ts';
import { put, remove } from '../tables/projection.ts';
import { getRow, type Row, rangeRows } from '../tables/rows.ts';

/** How long reviewed heads are remembered: longer than most pull requests stay open. */
const REMEMBERED_MS = 90 * DAY_MS;

/** Rows read at a time. */
const PAGE = 512;

/**
 * Forgets old reviews, and those that came to nothing before the cutoff. Must run before their events are forgotten,
 * because a review for a forgotten event counts as done.
 */
export async function expireReviews(cutoff: number, now: number, { tables, replica }: ExpireParts): Promise<void> {
  const since = now - REMEMBERED_MS;
  const diedBefore = (eventId: string) => {
    const settled = getRow(tables, 'settled', eventId);
    return settled?.outcome === 'dead' && settled.at <= cutoff;
  };
  const isKept = ([eventId, { at }]: [string, Row<'reviews'>[keyof Row<'reviews'>]]) =>
    at > since && !diedBefore(eventId);
  for (let after = ''; ; ) {
    const rows = await rangeRows(tables, 'reviews', { after, limit: PAGE });
    const ops = rows.flatMap(([subject, asks]) => {
      const all = Object.entries(asks);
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
    const rows = await rangeRows(tables, 'pull_heads', { after, limit: PAGE });
    const gone = rows.filter(([, { at }]) => at <= since);
    if (gone.length > 0) await replica.note(gone.map(([subject]) => remove('pull_heads', subject)));
    const last = rows.at(-1);
    if (last === undefined) return;
    [after] = last;
  }
}
