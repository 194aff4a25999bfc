import type { NodeCard } from '#protocols/presence.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';

/**
 * Returns when a node of the org first ran a version that reconciles, in wall-clock milliseconds. Older heads are
 * skipped, or an upgrade would review every open pull request (W12). Removed nodes count too: a new Pod has to recover
 * what was missed while it replaced the old one.
 */
export async function loadReconciliationStart(self: NodeCard, tables: Tables): Promise<number> {
  const cards = (await rangeRows(tables, 'cards')).map(([, { card }]) => card).filter(({ org }) => org === self.org);
  return Math.min(...[self, ...cards].map(({ reconcilesSince }) => reconcilesSince ?? Number.POSITIVE_INFINITY));
}
