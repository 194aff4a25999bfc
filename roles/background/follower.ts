import { errorMessage } from '../../protocols/errors.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { CommittedRecord } from '../ports/store/journal.ts';
import { DelayQueue } from './delay-queue.ts';

type Work = () => Promise<void>;

export const RETRY_MS = 30_000;

/**
 * Background work that follows the log. It runs one key at a time, so each run sees the records of the previous one.
 * Work that fails is repeated until it succeeds, and shows in `status` meanwhile, so it must be idempotent.
 */
export abstract class Follower {
  readonly #failure: string;
  readonly #runtime: Runtime;
  readonly #timers: DelayQueue;
  readonly #delayed = new Map<string, Work>();
  readonly #queued = new Set<string>();
  #queue = Promise.resolve();
  #isRunning = false;

  /** @param failure the log message for work that fails */
  constructor(failure: string, runtime: Runtime) {
    this.#failure = failure;
    this.#runtime = runtime;
    this.#timers = new DelayQueue(runtime, (key) => {
      const work = this.#delayed.get(key);
      this.#delayed.delete(key);
      if (work !== undefined) this.#enqueue(key, work);
    });
  }

  /** Schedules the work that a record makes due. */
  abstract onCommit(entry: CommittedRecord): void;

  /** Schedules the work that became due before this start. */
  protected abstract catchUp(): Promise<void>;

  onRosterChange?(): void;

  start(): Promise<void> {
    this.#isRunning = true;
    return this.catchUp();
  }

  /** Drops pending work, and waits for the current one. */
  stop(): Promise<void> {
    this.#isRunning = false;
    this.#timers.stop();
    return this.#queue;
  }

  protected get isRunning(): boolean {
    return this.#isRunning;
  }

  /** A key stands for its work: it is queued only once, and a new delay replaces its earlier one. */
  protected schedule(key: string, work: Work, delayMs = 0): void {
    if (!this.#isRunning) return;
    if (delayMs > 0) {
      this.#delayed.set(key, work);
      this.#timers.set(key, this.#runtime.monotonic() + delayMs);
    } else this.#enqueue(key, work);
  }

  #enqueue(key: string, work: Work): void {
    if (this.#queued.has(key)) return;
    this.#queued.add(key);
    this.#queue = this.#queue.then(async () => {
      this.#queued.delete(key);
      try {
        if (this.#isRunning) await work();
      } catch (error) {
        const facts = { key, problem: errorMessage(error), retryMs: RETRY_MS };
        this.#runtime.log.error(facts, `${this.#failure}; will retry`);
        this.schedule(key, work, RETRY_MS);
      }
    });
  }
}
