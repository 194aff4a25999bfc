import { APPROVAL_GENERAL } from '#protocols/reserved-names.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';

/** Whoever decides sooner has noticed the task anyway. */
const UNNOTICED_MS = MINUTE_MS;

/** Counts the tasks of partners that have been waiting for a person of this org. @param now wall-clock milliseconds */
export async function countUnapprovedTasks(now: number, tables: Tables): Promise<number> {
  const waiting = (await rangeRows(tables, 'approvals_asked')).filter(
    ([, { general, eventId, at }]) =>
      general === APPROVAL_GENERAL && now - at >= UNNOTICED_MS && getRow(tables, 'open', eventId) !== undefined,
  );
  return waiting.length;
}
