import type { Runtime } from '../../ports/runtime.ts';
import { bytesOf } from './check-batch.ts';
import type { GroupContent } from './group.ts';

/** A start after a crash projects at most so many records and bytes again, which takes half a second. */
const MOST_RECORDS = 4_096;
const MOST_BYTES = 16 * 1024 * 1024;
/** A node that gets no more records writes its rows after this time. */
const MOST_MS = 5_000;

/** Decides which commit groups also write the rows that wait in memory (L9). */
export class FlushRule {
  readonly #mostRows: number;
  readonly #runtime: Pick<Runtime, 'after'>;
  readonly #onTime: () => void;
  #records = 0;
  #bytes = 0;
  #cancel: (() => void) | undefined;

  /** @param onTime called when rows have waited long enough */
  constructor(mostRows: number, runtime: Pick<Runtime, 'after'>, onTime: () => void) {
    this.#mostRows = mostRows;
    this.#runtime = runtime;
    this.#onTime = onTime;
  }

  /** Call once for each group. @param rows number of rows that wait, with those of this group */
  isDue({ batches, entries, floors, hasNotes }: GroupContent, rows: number): boolean {
    this.#records += entries.length;
    for (const { records } of batches) this.#bytes += bytesOf(records);
    // No record would bring these rows back after a crash, or the records are about to go.
    const isIrreplaceable = hasNotes || floors.length > 0;
    // Cards decide which records count (T2), so a start must know them before it projects any.
    const hasCard = entries.some(({ decoded }) => decoded.ok && decoded.record.type === 'card');
    const isMuch = rows > this.#mostRows || this.#records >= MOST_RECORDS || (rows > 0 && this.#bytes >= MOST_BYTES);
    if (!isIrreplaceable && !hasCard && !isMuch) {
      if (rows > 0) this.#cancel ??= this.#runtime.after(MOST_MS, this.#onTime);
      return false;
    }
    this.#cancel?.();
    this.#cancel = undefined;
    this.#records = 0;
    this.#bytes = 0;
    return true;
  }
}
