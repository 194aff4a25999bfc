import { DAY_MS, formatUtcDay } from '#protocols/time.ts';
import { KEY_SEPARATOR, tableKey } from '../../ports/store/tables.ts';
import type { ExpireParts } from '../tables/projection.ts';
import { remove } from '../tables/projection.ts';
import { USAGE_BY_CHANGE, USAGE_RECORDED, USAGE_SECTIONS } from '../tables/usage.ts';

/**
 * A year and a month, so that the same month of last year can be compared. Longer only if the records themselves are
 * kept longer.
 */
export const USAGE_TTL_MS = 400 * DAY_MS;
const PAGE_SIZE = 512;

export function computeFirstKeptDay(cutoff: number, now: number): string {
  return formatUtcDay(Math.max(0, Math.min(cutoff, now - USAGE_TTL_MS)));
}

/** Expires the model usage of the days before `first`. */
export async function expireUsage(first: string, { tables, replica }: ExpireParts): Promise<void> {
  for (const table of ['usage', 'usage_totals', 'spent'] as const) {
    for (const section of [...USAGE_SECTIONS, USAGE_BY_CHANGE, USAGE_RECORDED]) {
      for (let hasMore = true; hasMore;) {
        const rows = await tables.range(table, { prefix: tableKey(section, ''), limit: PAGE_SIZE });
        const expired = rows.filter(([key]) => (key.split(KEY_SEPARATOR)[1] ?? '') < first);
        if (expired.length > 0) await replica.note(expired.map(([key]) => remove(table, key)));
        hasMore = expired.length === PAGE_SIZE;
      }
    }
  }
}
