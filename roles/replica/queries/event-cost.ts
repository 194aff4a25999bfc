import type { Cost } from '#protocols/api/results.ts';
import { sumCosts, toCost } from '#protocols/work/cost.ts';
import type { Tables } from '../../ports/store/tables.ts';
import type { EventHistory } from '../tables/event-history.ts';
import { getRow } from '../tables/rows.ts';
import { loadTaskUsages } from '../tables/usage.ts';

/**
 * Returns the cost of all model calls for an event, also of failed attempts and of the verification of findings, which
 * belongs to no task. Undefined if there were none.
 */
export async function loadEventCost({ eventId, tasks }: EventHistory, tables: Tables): Promise<Cost | undefined> {
  if (tasks.length === 0) return undefined;
  const booked = await loadTaskUsages(tables, eventId);
  // A task without usage records may still report its usage in its result.
  const reported = tasks.flatMap(({ slot, done }) =>
    done === undefined || booked.some(({ task }) => task.slot === slot) ? [] : [done.result.usage],
  );
  const cost = sumCosts([
    ...booked.map(({ row }) => toCost(row.promptTokens + row.completionTokens, row.costNanoUsd)),
    ...reported.map((usage) => toCost(usage.promptTokens + usage.completionTokens, usage.costUsd * 1e9)),
  ]);
  const isUnpriced = cost.isUnpriced || getRow(tables, 'unpriced_calls', eventId) !== undefined;
  return cost.tokens + cost.nanoUsd > 0 ? { ...cost, isUnpriced } : undefined;
}
