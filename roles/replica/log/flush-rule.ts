import type { Runtime } from '../../ports/runtime.ts';
import { totalRecordBytes } from './check-batch.ts';
import type { GroupContent } from './group.ts';

/** A start after a crash re-projects at most this many records and bytes, which takes half a second. */
const MAX_UNFLUSHED_RECORDS = 4_096;
const MAX_UNFLUSHED_BYTES = 16 * 1024 * 1024;
/** An idle node flushes its rows after this time. */
const FLUSH_INTERVAL_MS = 5_000;

/** Decides which commit groups also flush the rows buffered in memory (L9). */
export class FlushRule {
  readonly #maxRows: number;
  readonly #runtime: Pick<Runtime, 'after'>;
  readonly #onTimeout: () => void;
  #records = 0;
  #bytes = 0;
  #cancel: (() => void) | undefined;

  /** @param onTimeout called when rows have been buffered long enough */
  constructor(maxRows: number, runtime: Pick<Runtime, 'after'>, onTimeout: () => void) {
    this.#maxRows = maxRows;
    this.#runtime = runtime;
    this.#onTimeout = onTimeout;
  }

  /** Call once for each group. @param rows number of buffered rows, including those of this group */
  isDue({ batches, entries, floors, hasNotes }: GroupContent, rows: number): boolean {
    this.#records += entries.length;
    for (const { records } of batches) this.#bytes += totalRecordBytes(records);
    // No record would restore these rows after a crash, or the records are about to be dropped.
    const isIrreplaceable = hasNotes || floors.length > 0;
    // Cards determine which records are valid (T2), so startup must know them before it projects any.
    const hasCard = entries.some(({ decoded }) => decoded.ok && decoded.record.type === 'card');
    const isOverLimit =
      rows > this.#maxRows ||
      this.#records >= MAX_UNFLUSHED_RECORDS ||
      (rows > 0 && this.#bytes >= MAX_UNFLUSHED_BYTES);
    if (!isIrreplaceable && !hasCard && !isOverLimit) {
      if (rows > 0) this.#cancel ??= this.#runtime.after(FLUSH_INTERVAL_MS, this.#onTimeout);
      return false;
    }
    this.#cancel?.();
    this.#cancel = undefined;
    this.#records = 0;
    this.#bytes = 0;
    return true;
  }
}
