import type { PeerId } from '#protocols/ids.ts';
import { deriveRunId, type RunId } from '#protocols/work/run.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadOpenRunRows } from '#roles/replica/queries/open-runs.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

/**
 * Whether `mindmesh task` requested a run from this node. Agents without a sandbox do nothing else: neither a webhook
 * nor another node can put such an event into this node's log.
 */
export async function isRequestedHere(
  run: RunId,
  { self, tables }: { readonly self: PeerId; readonly tables: Tables },
): Promise<boolean> {
  const row = (await loadOpenRunRows(tables)).find(({ eventId, slot }) => deriveRunId(eventId, slot) === run);
  return row?.eventId.startsWith('run:') === true && getRow(tables, 'ids', row.eventId)?.origin === self;
}
