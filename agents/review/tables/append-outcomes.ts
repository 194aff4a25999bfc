import { hasCode } from '#protocols/errors.ts';
import { MAX_REMARKS_PER_RECORD, type RemarkOutcomes } from '#protocols/records/outcome-records.ts';
import type { Journal } from '#roles/ports/store/journal.ts';

/** Appends as many records as these remarks need. */
export async function appendOutcomes(
  remarks: readonly RemarkOutcomes[],
  at: number,
  journal: Pick<Journal, 'append'>,
): Promise<void> {
  try {
    for (let from = 0; from < remarks.length; from += MAX_REMARKS_PER_RECORD) {
      const part = remarks.slice(from, from + MAX_REMARKS_PER_RECORD);
      await journal.append({ type: 'outcomes', at, remarks: part });
    }
  } catch (error) {
    // This node has no valid credential, which is reported as a separate concern.
    if (!hasCode(error, 'record-refused')) throw error;
  }
}
