import type { EventId } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { getRecordEventId } from '#roles/replica/tables/event-history.ts';

export interface RecordDebouncerOptions {
  readonly isRelevant: (record: MeshRecord) => boolean;
  readonly onRecords: (records: readonly MeshRecord[]) => void;
}

export interface RecordDebouncerParts {
  readonly journal: Pick<Journal, 'onCommit'>;
  readonly runtime: Pick<Runtime, 'after'>;
}

/** Several generals finish within moments of each other, and rows appear a little later than their records. */
const DEBOUNCE_MS = 400;

type CancelTimer = () => void;

/** Delivers the records of an event together, once no further one has been committed for a moment. */
export class RecordDebouncer {
  readonly #options: RecordDebouncerOptions;
  readonly #runtime: RecordDebouncerParts['runtime'];
  /** One for each commit. */
  readonly #timers = new Set<CancelTimer>();
  /** With the timer of the latest record. A record that belongs to no event is its own key. */
  readonly #pending = new Map<EventId | MeshRecord, { readonly records: MeshRecord[]; readonly timer: CancelTimer }>();
  #isStopped = false;

  constructor(options: RecordDebouncerOptions, { journal, runtime }: RecordDebouncerParts) {
    this.#options = options;
    this.#runtime = runtime;
    journal.onCommit((entries) =>
      this.#add(
        entries.flatMap(({ decoded }) => (decoded.ok && options.isRelevant(decoded.record) ? decoded.record : [])),
      ),
    );
  }

  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#timers) cancel();
  }

  #add(records: readonly MeshRecord[]): void {
    if (records.length === 0 || this.#isStopped) return;
    const groups = Map.groupBy(records, (record) => getRecordEventId(record) ?? record);
    const timer: CancelTimer = this.#runtime.after(DEBOUNCE_MS, () => {
      this.#timers.delete(timer);
      const due = [...groups.keys()].filter((key) => this.#pending.get(key)?.timer === timer);
      const delivered = due.flatMap((key) => this.#pending.get(key)?.records ?? []);
      for (const key of due) this.#pending.delete(key);
      if (delivered.length > 0) this.#options.onRecords(delivered);
    });
    this.#timers.add(timer);
    for (const [key, own] of groups)
      this.#pending.set(key, { records: [...(this.#pending.get(key)?.records ?? []), ...own], timer });
  }
}
