import { errorMessage } from '#protocols/errors.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { eachPage } from '../tables/rows.ts';

export interface OpenCountParts {
  readonly journal: Pick<Journal, 'onCommit'>;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
}

/** Duplicate events make the running count inexact. */
const RECOUNT_MS = 60_000;
/** Rows read at a time, which takes a few milliseconds. */
const PAGE_SIZE = 1_000;

/** Number of unsettled events. Counted at the start and once a minute, and adjusted record by record in between. */
export class OpenCount {
  readonly #parts: OpenCountParts;
  #value = 0;
  /** Changes committed since the current count began. */
  #delta = 0;
  #cancel: () => void = () => {};
  #stopped = false;

  constructor(parts: OpenCountParts) {
    this.#parts = parts;
    parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) {
        if (!decoded.ok) continue;
        if (decoded.record.type === 'event') this.#delta += 1;
        if (decoded.record.type === 'settled') this.#delta -= 1;
      }
    });
  }

  get value(): number {
    return Math.max(0, this.#value + this.#delta);
  }

  async start(): Promise<void> {
    await this.#recount();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel();
  }

  async #recount(): Promise<void> {
    this.#value = this.value;
    this.#delta = 0;
    try {
      this.#value = await this.#count();
    } catch (error) {
      this.#parts.runtime.log.warn(
        { problem: errorMessage(error), retryMs: RECOUNT_MS },
        'cannot count open events; will retry',
      );
    }
    if (!this.#stopped) this.#cancel = this.#parts.runtime.after(RECOUNT_MS, () => void this.#recount());
  }

  async #count(): Promise<number> {
    let count = 0;
    for await (const rows of eachPage(this.#parts.tables, 'open', { limit: PAGE_SIZE })) {
      count += rows.length;
      if (this.#stopped) break;
    }
    return count;
  }
}
