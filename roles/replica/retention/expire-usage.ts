import { DAY_MS } from '../../../protocols/time.ts';
import { KEY_SEPARATOR, tableKey } from '../../ports/tables.ts';
import type { ExpireParts } from '../tables/expire-events.ts';
import { remove } from '../tables/projection.ts';
import { dayOf, OF_CHANGE, RECORDED, USAGE_PARTS } from '../tables/usage.ts';

/**
 * A year and a month, so that the same month of last year can be compared. Longer only if the records themselves are
 * kept longer.
 */
const KEPT_MS = 400 * DAY_MS;
const PAGE = 512;

/** Forgets the model usage of old days. @param cutoff wall-clock milliseconds before which events are old */
export async function expireUsage(cutoff: number, now: number, { tables, replica }: ExpireParts): Promise<void> {
  const first = dayOf(Math.max(0, Math.min(cutoff, now - KEPT_MS)));
  for (const table of ['usage', 'usage_totals', 'spent'] as const) {
    for (const where of [...USAGE_PARTS, OF_CHANGE, RECORDED]) {
      for (let isMore = true; isMore; ) {
        const rows = await tables.range(table, { prefix: tableKey(where, ''), limit: PAGE });
        const gone = rows.filter(([key]) => (key.split(KEY_SEPARATOR)[1] ?? '') < first);
        if (gone.length > 0) await replica.note(gone.map(([key]) => remove(table, key)));
        isMore = gone.length === PAGE;
      }
    }
  }
}
