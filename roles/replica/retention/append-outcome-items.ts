import { hasCode } from '#protocols/errors.ts';
import { LIMITS } from '#protocols/names.ts';
import type { OutcomeField, OutcomeItem } from '#protocols/records/outcome-records.ts';
import type { Journal } from '../../ports/store/journal.ts';

type Items<T> = Iterable<T> | AsyncIterable<T>;

/** Appends as many records as these items need, and holds only one of them in memory. */
export async function appendOutcomeItems<F extends OutcomeField>(
  field: F,
  items: Items<OutcomeItem<F>>,
  at: number,
  journal: Pick<Journal, 'append'>,
): Promise<void> {
  for await (const part of splitIntoRecords(items)) {
    try {
      await journal.append({ type: 'outcomes', at, remarks: [], [field]: part });
    } catch (error) {
      // This node has no valid credential, which is reported as a separate concern.
      if (!hasCode(error, 'record-refused')) throw error;
    }
  }
}

async function* splitIntoRecords<T>(items: Items<T>): AsyncGenerator<T[]> {
  const part: T[] = [];
  let bytes = 0;
  for await (const item of items) {
    part.push(item);
    bytes += Buffer.byteLength(JSON.stringify(item));
    // The other half leaves room for the item that crossed the mark.
    if (bytes < LIMITS.recordBytes / 2) continue;
    yield part.splice(0);
    bytes = 0;
  }
  if (part.length > 0) yield part;
}
