import { sumBy } from '#lib/sum.ts';
import type { EventLine, SeverityCounts } from '../api/operator.ts';
import { listSeverityCounts } from './results-text.ts';

/** Shared by the CLI and the dashboard. Loads no schema. */

/** Returns the counts of an event's open findings, and labels such as `2 fixed` for the others. */
export function splitFindings(line: Pick<EventLine, 'findings' | 'fixed' | 'resolved'>): {
  readonly open: SeverityCounts;
  readonly closed: readonly string[];
} {
  const open: SeverityCounts = {};
  for (const [severity, count] of listSeverityCounts(line.findings))
    open[severity] = count - (line.fixed?.[severity] ?? 0) - (line.resolved?.[severity] ?? 0);
  const closed = (['fixed', 'resolved'] as const).flatMap((state) => {
    const total = sumBy(listSeverityCounts(line[state]), ([, count]) => count);
    return total === 0 ? [] : [`${total} ${state}`];
  });
  return { open, closed };
}
