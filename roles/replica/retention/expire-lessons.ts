import { DAY_MS } from '../../../protocols/time.ts';
import type { ExpireParts } from '../tables/expire-events.ts';
import { remove } from '../tables/projection.ts';
import { rangeRows } from '../tables/rows.ts';

/** A node that was offline for less than this still receives a lesson's tombstone, and does not restore the lesson. */
const FORGOTTEN_KEEP_MS = 365 * DAY_MS;

/** Expires the tombstones of lessons. Lessons themselves never expire. */
export async function expireLessons(cutoff: number, { tables, replica }: ExpireParts): Promise<void> {
  const expired = (await rangeRows(tables, 'lessons')).filter(
    ([, { forgotten }]) => forgotten !== undefined && forgotten.at <= cutoff - FORGOTTEN_KEEP_MS,
  );
  if (expired.length > 0) await replica.note(expired.map(([key]) => remove('lessons', key)));
}
