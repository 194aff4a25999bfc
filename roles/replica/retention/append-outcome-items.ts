import { hasCode } from '#protocols/errors.ts';
import { LIMITS } from '#protocols/names.ts';
import type { OutcomesRecord } from '#protocols/records/outcome-records.ts';
import type { Journal } from '../../ports/store/journal.ts';

/** Appends as many records as these items need. */
export async function appendOutcomeItems<F extends 'decisions' | 'endings' | 'actions'>(
  field: F,
  items: readonly NonNullable<OutcomesRecord[F]>[number][],
  at: number,
  journal: Pick<Journal, 'append'>,
): Promise<void> {
  try {
    for (const part of splitIntoRecords(items))
      await journal.append({ type: 'outcomes', at, remarks: [], [field]: part });
  } catch (error) {
    // This node has no valid credential, which is reported as a separate concern.
    if (!hasCode(error, 'record-refused')) throw error;
  }
}

function* splitIntoRecords<T>(items: readonly T[]): Generator<T[]> {
  const part: T[] = [];
  let bytes = 0;
  for (const item of items) {
    part.push(item);
    bytes += Buffer.byteLength(JSON.stringify(item));
    // The other half leaves room for the item that crossed the mark.
    if (bytes < LIMITS.recordBytes / 2) continue;
    yield part.splice(0);
    bytes = 0;
  }
  if (part.length > 0) yield part;
}
