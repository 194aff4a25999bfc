import type { OutcomeGroup, OutcomeLine, OutcomesView } from '../../protocols/api/outcomes.ts';
import { compareText } from '../../protocols/ids.ts';
import { buildOutcomeCounts, type OutcomeCounts } from '../../protocols/records/outcome-records.ts';
import { KEY_SEPARATOR, type Tables } from '../ports/store/tables.ts';
import { OUTCOME_KEY } from '../replica/tables/outcomes.ts';
import { eachRow } from '../replica/tables/rows.ts';
import { computeDefaultSince, type UsageFilter } from './usage-view.ts';

export interface OutcomesFilter extends Omit<UsageFilter, 'by'> {
  readonly by: OutcomeGroup;
}

/** Returns the outcomes of the org's remarks since a day, as far as this node knows. */
export async function loadOutcomesView({ by, since, now }: OutcomesFilter, tables: Tables): Promise<OutcomesView> {
  const first = since ?? computeDefaultSince(now);
  const sums = new Map<string, OutcomeCounts>();
  let total = buildOutcomeCounts(() => 0);
  for await (const [key, row] of eachRow(tables, 'outcomes', { after: first })) {
    const name = key.split(KEY_SEPARATOR)[OUTCOME_KEY.indexOf(by)] ?? '';
    sums.set(name, addCounts(row, sums.get(name)));
    total = addCounts(row, total);
  }
  const lines = [...sums].map(([name, counts]) => ({ name, ...withFixedShare(counts) }));
  return { by, since: first, lines: lines.sort(by === 'day' ? newestFirst : mostFirst), total: withFixedShare(total) };
}

function addCounts(row: OutcomeCounts, sum: OutcomeCounts | undefined): OutcomeCounts {
  return buildOutcomeCounts((name) => row[name] + (sum?.[name] ?? 0));
}

function withFixedShare(counts: OutcomeCounts): OutcomesView['total'] {
  return { ...counts, ...(counts.posted > 0 && { fixedShare: counts.fixed / counts.posted }) };
}

function newestFirst(a: OutcomeLine, b: OutcomeLine): number {
  return compareText(b.name, a.name);
}

function mostFirst(a: OutcomeLine, b: OutcomeLine): number {
  return b.posted - a.posted || compareText(a.name, b.name);
}
