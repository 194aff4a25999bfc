import { compareText } from '#protocols/ids.ts';
import { ENDING_LIMITS, type KeptEnding } from '#protocols/records/alert-ending.ts';
import { DAY_MS } from '#protocols/time.ts';
import { sortable, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { isValidTime } from '#roles/replica/tables/nodes.ts';
import { byType, type Projection, put, remove } from '#roles/replica/tables/projection.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';

/** How alerts have ended. Of several records with one start, that with the latest end counts, and then the latest diagnosis. */
export const ALERT_ENDINGS: Projection = {
  name: 'alert-endings',
  version: 2,
  tables: ['alert_endings'],
  keeps: () => true,
  lasting: {
    field: 'endings',
    async *iterate({ now, tables }) {
      const rows = await rangeRows(tables, 'alert_endings');
      const kept = selectKeptOfAllAlerts(
        rows.map(([, { ending }]) => ending),
        now,
      );
      for (const [key, { ending, at }] of rows)
        yield kept.has(ending) ? { item: ending, recordedAt: at } : { deletions: [remove('alert_endings', key)] };
    },
  },
  project: byType({
    outcomes: ({ record: { endings = [], at } }, rows) =>
      endings.flatMap((ending) => {
        if (!isValidTime(ending.endedAt) || ending.startedAt > ending.endedAt) return [];
        const key = toKey(ending);
        const known = rows.get('alert_endings', key) ?? { ending, at };
        // Two nodes may have recorded it. Every node must make the same choice.
        const order =
          ending.endedAt - known.ending.endedAt ||
          (ending.diagnosedAt ?? 0) - (known.ending.diagnosedAt ?? 0) ||
          compareText(JSON.stringify(ending), JSON.stringify(known.ending));
        return order > 0 || (order === 0 && at >= known.at) ? [put('alert_endings', key, { ending, at })] : [];
      }),
  }),
};

/** Names the alert that an ending is recalled for. */
export type EndingKey = Pick<KeptEnding, 'alert' | 'labelsDigest'>;

/** The alerts of two tenants may start in the same millisecond. */
function toKey({ alert, startedAt, labelsDigest }: KeptEnding): string {
  return tableKey(alert, sortable(startedAt), ...(labelsDigest ? [labelsDigest] : []));
}

/** Returns the kept endings of an alert, the latest first. */
export async function loadEndings(
  { alert, labelsDigest }: EndingKey,
  now: number,
  tables: Tables,
): Promise<KeptEnding[]> {
  const rows = await rangeRows(tables, 'alert_endings', { prefix: tableKey(alert, '') });
  return selectKept(
    rows.flatMap(([, { ending }]) => (ending.labelsDigest === labelsDigest ? ending : [])),
    now,
  );
}

/** Returns the time of the latest end that can be recalled, or 0. */
export async function findLastEnd(now: number, tables: Tables): Promise<number> {
  const endings = (await rangeRows(tables, 'alert_endings')).map(([, { ending }]) => ending);
  return endings.reduce(
    (last, { endedAt, labelsDigest }) => (labelsDigest && endedAt <= now ? Math.max(last, endedAt) : last),
    0,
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

function selectKeptOfAllAlerts(endings: readonly KeptEnding[], now: number): ReadonlySet<KeptEnding> {
  const byAlert = Map.groupBy(endings, ({ alert, labelsDigest = '' }) => alert + labelsDigest);
  const newest = [...byAlert.values()].flatMap((each) => selectKept(each, now)).sort((a, b) => b.endedAt - a.endedAt);
  return new Set(newest.slice(0, ENDING_LIMITS.total));
}
