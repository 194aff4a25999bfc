import { OUTCOME_KEY, toSumKey } from '#agents/review/tables/outcomes.ts';
import type { OutcomeGroup, OutcomeLine, OutcomesView } from '#protocols/api/outcomes.ts';
import { compareText } from '#protocols/ids.ts';
import { buildOutcomeCounts, findProofResult, type OutcomeCounts } from '#protocols/records/outcome-records.ts';
import { findFirstDay } from '#protocols/work/period.ts';
import { KEY_SEPARATOR, type Tables } from '#roles/ports/store/tables.ts';
import { eachRow, getRow } from '#roles/replica/tables/rows.ts';
import type { UsageFilter } from './usage-view.ts';

export interface OutcomesFilter extends Omit<UsageFilter, 'by'> {
  readonly by: OutcomeGroup;
}

type Figures = OutcomesView['total'];

const NO_PROOFS = { reproduced: 0, 'not-reproduced': 0, 'not-run': 0 } as const;

/** Returns the outcomes of the org's remarks since a day, as far as this node knows. */
export async function loadOutcomesView({ by, since, now }: OutcomesFilter, tables: Tables): Promise<OutcomesView> {
  const first = since ?? findFirstDay(now);
  const none = buildOutcomeCounts(() => 0);
  const sums = new Map<string, Figures>();
  let total: Figures = none;
  const count = (key: string, add: (sum: Figures) => Figures) => {
    const name = key.split(KEY_SEPARATOR)[OUTCOME_KEY.indexOf(by)] ?? '';
    sums.set(name, add(sums.get(name) ?? none));
    total = add(total);
  };
  for await (const [key, row] of eachRow(tables, 'outcomes', { after: first }))
    count(key, (sum) => addCounts(row, sum));
  for await (const [key] of eachRow(tables, 'proved_remarks')) {
    const remark = getRow(tables, 'remarks', key)?.remark;
    const result = remark && findProofResult(remark);
    if (remark === undefined || result === undefined || toSumKey(remark) < first) continue;
    const isObserved = result === 'not-reproduced' && remark.outcomes.includes('observed');
    count(toSumKey(remark), ({ proofs = NO_PROOFS, ...sum }) => ({
      ...sum,
      proofs: { ...proofs, [result]: proofs[result] + 1 },
      ...(isObserved && { observed: (sum.observed ?? 0) + 1 }),
    }));
  }
  const lines = [...sums].map(([name, figures]) => ({ name, ...withFixedShare(figures) }));
  return { by, since: first, lines: lines.sort(by === 'day' ? newestFirst : mostFirst), total: withFixedShare(total) };
}

function addCounts(row: OutcomeCounts, sum: OutcomeCounts): OutcomeCounts {
  return buildOutcomeCounts((name) => row[name] + sum[name]);
}

function withFixedShare(figures: Figures): Figures {
  return { ...figures, ...(figures.posted > 0 && { fixedShare: figures.fixed / figures.posted }) };
}

function newestFirst(a: OutcomeLine, b: OutcomeLine): number {
  return compareText(b.name, a.name);
}

function mostFirst(a: OutcomeLine, b: OutcomeLine): number {
  return b.posted - a.posted || compareText(a.name, b.name);
}
