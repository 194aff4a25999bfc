import { type LogId, logKey } from '#protocols/ids.ts';
import { LIMITS } from '#protocols/names.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Batch, Disk } from '../../ports/store/disk.ts';
import { BATCH_LIMITS, totalRecordBytes } from './check-batch.ts';

export interface BacklogParts {
  readonly disk: Pick<Disk, 'read'>;
  readonly runtime: Pick<Runtime, 'monotonic' | 'after'>;
  /** Returns how many records a log will have once everything verified so far is synced. */
  expectedLengthOf(log: LogId): number;
  /** Writes the rows of a synced batch. Rejects once nothing can be written any more. */
  project(batch: Batch): Promise<void>;
  onFailure(error: unknown): void;
}

/** A bulk transfer has ended once no full batch has arrived for this long. */
const QUIET_MS = 20;
/** A longer bulk transfer is projected while it arrives, which halves its share of the CPU. */
const MAX_DEFER_MS = 10_000;
/** A batch of at least this size is likely followed by more. */
const BULK_BYTES = (LIMITS.groupBytes * 3) / 4;

interface DeferredLog {
  readonly log: LogId;
  /** Number of its records that are in the tables. */
  next: number;
}

/**
 * Logs that are synced but not yet in the tables. A node that catches up first writes the records, which others must
 * not lose, and projects them when the bulk transfer has ended: projecting a record costs five times as much as
 * verifying and writing it. Larger commits and fewer copies of each byte are no faster, because both processors are
 * busy. A crash in between loses nothing, because tables know their positions and the next start continues there (L9).
 */
export class Backlog {
  readonly #parts: BacklogParts;
  readonly #deferred = new Map<string, DeferredLog>();
  #since = 0;
  /** Defined while a drain is scheduled. */
  #cancel: (() => void) | undefined;
  #draining = false;
  /** True if the bulk transfer continues and what looked like its end was a pause. */
  #interrupted = false;
  /** True if something was written since the last pass over all logs began. */
  #hasMore = false;
  #stopped = false;

  constructor(parts: BacklogParts) {
    this.#parts = parts;
  }

  get isEmpty(): boolean {
    return this.#deferred.size === 0;
  }

  /**
   * Returns whether projection of a batch is deferred. Must be called in the order in which batches are written,
   * because a log is projected in order.
   */
  defers(batch: Batch): boolean {
    const key = logKey(batch.head);
    if (this.#deferred.has(key)) return true;
    if (!isBulk(batch)) return false;
    if (this.isEmpty) this.#since = this.#parts.runtime.monotonic();
    const { origin, epoch } = batch.head;
    this.#deferred.set(key, { log: { origin, epoch }, next: batch.from });
    return true;
  }

  /** Call once deferred batches are synced. Only full batches mean that the bulk transfer continues. */
  written(batches: readonly Batch[]): void {
    this.#hasMore = true;
    const continues = batches.some(isBulk);
    if (!this.#draining) this.#drainSoon(continues);
    else if (continues) this.#interrupted = this.#remainingDeferMs() > 0;
  }

  /** The log now starts at this position: no earlier records will arrive. */
  skip(log: LogId, seq: number): void {
    const deferred = this.#deferred.get(logKey(log));
    if (deferred) deferred.next = Math.max(deferred.next, seq);
  }

  /** True if no records of the log are deferred. */
  isProjected(log: LogId): boolean {
    return !this.#deferred.has(logKey(log));
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
  }

  /** Returns for how many more milliseconds projection may be deferred. */
  #remainingDeferMs(): number {
    return Math.max(0, this.#since + MAX_DEFER_MS - this.#parts.runtime.monotonic());
  }

  /** @param restart postpones a drain that is already scheduled */
  #drainSoon(restart: boolean): void {
    if (this.#stopped || (this.#cancel !== undefined && !restart)) return;
    this.#cancel?.();
    this.#cancel = this.#parts.runtime.after(Math.min(QUIET_MS, this.#remainingDeferMs()), () => void this.#drain());
  }

  /** Never rejects. */
  async #drain(): Promise<void> {
    this.#draining = true;
    this.#cancel = undefined;
    try {
      while (this.#hasMore && !this.#interrupted) await this.#stepAll();
    } catch (error) {
      this.#parts.onFailure(error);
    }
    this.#draining = false;
    if (this.#interrupted) this.#drainSoon(true);
    this.#interrupted = false;
  }

  async #stepAll(): Promise<void> {
    this.#hasMore = false;
    for (const deferred of [...this.#deferred.values()]) {
      if (await this.#step(deferred)) this.#hasMore = true;
      if (!this.#interrupted) continue;
      this.#hasMore = true;
      return;
    }
  }

  /** Projects one batch of one log. Returns false if there is none. */
  async #step(deferred: DeferredLog): Promise<boolean> {
    if (this.#stopped) return false;
    const batch = await this.#parts.disk.read(deferred.log, deferred.next, BATCH_LIMITS);
    if (batch !== undefined && batch.from === deferred.next) {
      await this.#parts.project(batch);
      deferred.next = batch.head.length;
    }
    // There must be no `await` between this check and the next batch of the log: either that batch is deferred, or the
    // log is up to date.
    if (deferred.next >= this.#parts.expectedLengthOf(deferred.log)) this.#deferred.delete(logKey(deferred.log));
    return batch !== undefined;
  }
}

function isBulk({ records }: Batch): boolean {
  return records.length >= LIMITS.groupRecords || totalRecordBytes(records) >= BULK_BYTES;
}
