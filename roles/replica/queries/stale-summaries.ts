import type { Tables } from '../../ports/store/tables.ts';
import type { StaleTable } from '../tables/summaries.ts';

/** Summarising this many events takes about half a second. With more, queries look only at the events that they need. */
const MAX_STALE_KEYS = 1_000;

export interface StaleKeys {
  readonly keys: readonly string[];
  /** False if there are more. */
  readonly isAll: boolean;
}

/** Returns the events or subjects whose summaries are missing or outdated. */
export async function loadStaleKeys(table: StaleTable, tables: Tables): Promise<StaleKeys> {
  const rows = await tables.range(table, { limit: MAX_STALE_KEYS });
  return { keys: rows.map(([key]) => key), isAll: rows.length < MAX_STALE_KEYS };
}
