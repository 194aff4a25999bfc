import type { MeshEvent } from '#protocols/events/event.ts';
import type { SlotId } from '#protocols/ids.ts';
import { type LentRunEnd, LentRunEndSchema } from '#protocols/records/run-records.ts';
import type { Blobs } from '#roles/ports/store/blobs.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import type { LentTexts } from '#roles/replica/queries/lent-texts.ts';
import { readRecord } from '#roles/replica/queries/stored-records.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

export interface LentRunEndParts {
  readonly journal: Pick<Journal, 'read'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly blobs: Pick<Blobs, 'get'>;
  readonly texts: Pick<LentTexts, 'openValue'>;
}

/**
 * Returns the result of the run of a task for another org; undefined if there was no run or no result.
 * @throws MeshError `org-text-deleted`, `blob-missing`
 */
export async function loadLentRunEnd(
  event: MeshEvent,
  slot: SlotId,
  { journal, tables, blobs, texts }: LentRunEndParts,
): Promise<LentRunEnd | undefined> {
  const { ended } = getRow(tables, 'runs', tableKey(event.id, slot)) ?? {};
  const name = (await readRecord(ended, 'run-ended', { journal }))?.sealed;
  return name && LentRunEndSchema.parse(await texts.openValue(event, await blobs.get(name, event.id)));
}
