import { type LogId, logKey } from '../../../protocols/ids.ts';
import { LIMITS } from '../../../protocols/names.ts';
import type { Batch, Disk } from '../../ports/disk.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { bytesOf } from './check-batch.ts';

export interface BacklogParts {
  readonly disk: Pick<Disk, 'read'>;
  readonly runtime: Pick<Runtime, 'monotonic' | 'after'>;
  /** Returns how many records a log will have once everything checked so far is synced. */
  expectedLengthOf(log: LogId): number;
  /** Writes the rows of a synced batch. Rejects once nothing can be written any more. */
  project(batch: Batch): Promise<void>;
  onFailure(error: unknown): void;
}

/** A bulk has ended once no full batch has arrived for this long. */
const QUIET_MS = 20;
/** A bulk that lasts longer than this is projected while it arrives, which takes the other half of the processor. */
const PATIENCE_MS = 10_000;
/** A batch of at least this size has more behind it. */
const BULK_BYTES = (LIMITS.groupBytes * 3) / 4;
const READ = { records: LIMITS.groupRecords, bytes: LIMITS.groupBytes };

interface Behind {
  readonly log: LogId;
  /** Number of its records that are in the tables. */
  next: number;
}

/**
 * Logs that are synced but not yet in the tables. A node that catches up first writes the records, which others must
 * not lose, and projects them when the bulk has ended: projecting a record costs five times as much as verifying and
 * writing it. Larger commits and fewer copies of each byte are no faster, because both processors are busy. A crash in
 * between loses nothing, because tables know their positions and the next start continues there (L9).
 */
export class Backlog {
  readonly #parts: BacklogParts;
  readonly #behind = new Map<string, Behind>();
  #since = 0;
  /** Defined while a drain is scheduled. */
  #cancel: (() => void) | undefined;
  #draining = false;
  /** True if the bulk goes on and what looked like its end was a pause. */
  #interrupted = false;
  /** True if something was written since the last pass over all logs began. */
  #hasMore = false;
  #stopped = false;

  constructor(parts: BacklogParts) {
    this.#parts = parts;
  }

  get isEmpty(): boolean {
    return this.#behind.size === 0;
  }

  /**
   * Returns whether a batch is only written for now. Must be called in the order in which batches are written, because
   * a log is projected in order.
   */
  defers(batch: Batch): boolean {
    const key = logKey(batch.head);
    if (this.#behind.has(key)) return true;
    if (!isBulk(batch)) return false;
    if (this.isEmpty) this.#since = this.#parts.runtime.monotonic();
    const { origin, epoch } = batch.head;
    this.#behind.set(key, { log: { origin, epoch }, next: batch.from });
    return true;
  }

  /** Call once deferred batches are synced. Only full batches mean that the bulk goes on. */
  written(batches: readonly Batch[]): void {
    this.#hasMore = true;
    const goesOn = batches.some(isBulk);
    if (!this.#draining) this.#drainSoon(goesOn);
    else if (goesOn) this.#interrupted = this.#patience() > 0;
  }

  /** The log now begins after this place: no earlier records will arrive. */
  skip(log: LogId, place: number): void {
    const behind = this.#behind.get(logKey(log));
    if (behind) behind.next = Math.max(behind.next, place);
  }

  /** True if no records of the log wait here. */
  isProjected(log: LogId): boolean {
    return !this.#behind.has(logKey(log));
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
  }

  /** Returns for how many milliseconds the bulk may still go on undisturbed. */
  #patience(): number {
    return Math.max(0, this.#since + PATIENCE_MS - this.#parts.runtime.monotonic());
  }

  /** @param restart postpones a drain that is already scheduled */
  #drainSoon(restart: boolean): void {
    if (this.#stopped || (this.#cancel !== undefined && !restart)) return;
    this.#cancel?.();
    this.#cancel = this.#parts.runtime.after(Math.min(QUIET_MS, this.#patience()), () => void this.#drain());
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
    for (const behind of [...this.#behind.values()]) {
      if (await this.#step(behind)) this.#hasMore = true;
      if (!this.#interrupted) continue;
      this.#hasMore = true;
      return;
    }
  }

  /** Projects one batch of one log. Returns false if there is none. */
  async #step(behind: Behind): Promise<boolean> {
    if (this.#stopped) return false;
    const batch = await this.#parts.disk.read(behind.log, behind.next, READ);
    if (batch !== undefined && batch.from === behind.next) {
      await this.#parts.project(batch);
      behind.next = batch.head.length;
    }
    // There must be no `await` between this check and the next batch of the log: either that batch is deferred, or the
    // log is up to date.
    if (behind.next >= this.#parts.expectedLengthOf(behind.log)) this.#behind.delete(logKey(behind.log));
    return batch !== undefined;
  }
}

function isBulk({ records }: Batch): boolean {
  return records.length >= LIMITS.groupRecords || bytesOf(records) >= BULK_BYTES;
}
