import { compareText } from '#protocols/ids.ts';
import { ENDING_LIMITS, type KeptEnding } from '#protocols/records/alert-ending.ts';
import { DAY_MS } from '#protocols/time.ts';
import { sortable, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { appendOutcomeItems } from '#roles/replica/retention/append-outcome-items.ts';
import { isValidTime } from '#roles/replica/tables/nodes.ts';
import { byType, type Projection, put, remove, type Sweep } from '#roles/replica/tables/projection.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';

/** How alerts have ended. Of several records with one start, that with the latest end counts, as after a flap. */
export const ALERT_ENDINGS: Projection = {
  name: 'alert-endings',
  version: 1,
  tables: ['alert_endings'],
  // They outlive their records. `retainEndings` removes them.
  keeps: () => true,
  expire: retainEndings,
  project: byType({
    outcomes: ({ record: { endings = [], at } }, rows) =>
      endings.flatMap((ending) => {
        if (!isValidTime(ending.endedAt) || ending.startedAt > ending.endedAt) return [];
        const key = toKey(ending);
        const known = rows.get('alert_endings', key) ?? { ending, at };
        // Two nodes may have recorded it. Every node must make the same choice.
        const order =
          ending.endedAt - known.ending.endedAt || compareText(JSON.stringify(ending), JSON.stringify(known.ending));
        return order > 0 || (order === 0 && at >= known.at) ? [put('alert_endings', key, { ending, at })] : [];
      }),
  }),
};

function toKey({ alert, startedAt }: KeptEnding): string {
  return tableKey(alert, sortable(startedAt));
}

/** Returns the kept endings of an alert, the latest first. */
export async function loadEndings(alert: string, now: number, tables: Tables): Promise<KeptEnding[]> {
  const rows = await rangeRows(tables, 'alert_endings', { prefix: tableKey(alert, '') });
  return selectKept(
    rows.map(([, { ending }]) => ending),
    now,
  );
}

/** Omits an ending that lies within another, which has replaced it. */
function selectKept(endings: readonly KeptEnding[], now: number): KeptEnding[] {
  return endings
    .filter(({ endedAt }) => now - endedAt <= ENDING_LIMITS.days * DAY_MS)
    .filter((a) => !endings.some((b) => b.startedAt < a.startedAt && b.endedAt >= a.endedAt))
    .sort((a, b) => b.endedAt - a.endedAt)
    .slice(0, ENDING_LIMITS.perAlert);
}

/** Deletes the endings beyond the limits, and records the others again when their records are old (L10). */
async function retainEndings({ cutoff, now, tables, replica, journal }: Sweep): Promise<void> {
  const rows = await rangeRows(tables, 'alert_endings');
  const byAlert = Map.groupBy(
    rows.map(([, { ending }]) => ending),
    ({ alert }) => alert,
  );
  const newest = [...byAlert.values()].flatMap((each) => selectKept(each, now)).sort((a, b) => b.endedAt - a.endedAt);
  const kept = new Set(newest.slice(0, ENDING_LIMITS.total));
  const expired = rows.filter(([, { ending }]) => !kept.has(ending));
  if (expired.length > 0) await replica.note(expired.map(([key]) => remove('alert_endings', key)));
  const due = rows.flatMap(([, { ending, at }]) => (at <= cutoff && kept.has(ending) ? [ending] : []));
  if (journal !== undefined) await appendOutcomeItems('endings', due, now, journal);
}
