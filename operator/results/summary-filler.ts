import { exponentialBackoff } from '#lib/backoff.ts';
import { sleep } from '#lib/sleep.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Summaries } from './summaries.ts';

export interface SummaryFillerParts {
  readonly summaries: Pick<Summaries, 'fill'>;
  readonly journal: Pick<Journal, 'onCommit'>;
  readonly runtime: Pick<Runtime, 'after' | 'monotonic' | 'log'>;
}

/** Most events settle within this time, and so are summarised once. It is also the pause of a busy node. */
const DELAY_MS = 3_000;
const MAX_RETRY_MS = 600_000;
/** Above this rate, summaries would take processor time from ingest and dispatch. */
const BUSY_RECORDS_PER_SECOND = 500;

/** Stores summaries in the background, so that queries need not. An idle node has a timer only after a failure. */
export class SummaryFiller {
  readonly #parts: SummaryFillerParts;
  readonly #stopping = new AbortController();
  #running: Promise<void> | undefined;
  /** Whether marks may have appeared since the last pass started. */
  #isDue = false;
  /** Records that were committed since a time. */
  #load = { records: 0, since: 0 };
  /** Retries since the last pass without a failure. */
  #retries = 0;
  #cancelRetry: (() => void) | undefined;

  constructor(parts: SummaryFillerParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#parts.journal.onCommit((entries) => {
      this.#load.records += entries.length;
      this.#wake();
    });
    this.#wake();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
    this.#cancelRetry?.();
  }

  #wake(): void {
    this.#isDue = true;
    if (!this.#stopping.signal.aborted) this.#running ??= this.#run();
  }

  async #run(): Promise<void> {
    while (this.#isDue && (await this.#pause())) {
      this.#isDue = false;
      try {
        await this.#fill();
        this.#retries = 0;
      } catch (error) {
        this.#retryLater(error);
      }
    }
    this.#running = undefined;
  }

  /** New records still start a pass meanwhile, so one event does not delay the others. */
  #retryLater(error: unknown): void {
    if (this.#cancelRetry !== undefined) return;
    const { runtime } = this.#parts;
    const retryMs = exponentialBackoff(this.#retries++, DELAY_MS, MAX_RETRY_MS);
    runtime.log.warn({ problem: errorMessage(error), retryMs }, 'cannot store summaries of events; will retry');
    this.#cancelRetry = runtime.after(retryMs, () => {
      this.#cancelRetry = undefined;
      this.#wake();
    });
  }

  async #fill(): Promise<void> {
    for await (const _ of this.#parts.summaries.fill()) {
      // Only a pass without work shows that nothing remains.
      this.#isDue = true;
      if (this.#stopping.signal.aborted || (this.#isBusy() && !(await this.#pause()))) return;
    }
  }

  #isBusy(): boolean {
    const [{ records, since }, now] = [this.#load, this.#parts.runtime.monotonic()];
    if (now - since >= DELAY_MS) this.#load = { records: 0, since: now };
    return records * 1_000 > BUSY_RECORDS_PER_SECOND * (now - since);
  }

  /** Returns false if the node stops. */
  async #pause(): Promise<boolean> {
    const { runtime } = this.#parts;
    this.#load = { records: 0, since: runtime.monotonic() };
    await sleep(runtime, DELAY_MS, this.#stopping.signal);
    return !this.#stopping.signal.aborted;
  }
}
