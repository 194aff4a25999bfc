import type { CommittedRecord } from '../ports/store/journal.ts';
import { type QueueRuntime, type Work, WorkQueue } from './work-queue.ts';

/** Background work that follows the log. It runs one key at a time, and repeats work that fails. */
export abstract class Follower {
  readonly #queue: WorkQueue;
  #isStarted = false;

  /** @param failure the log message for work that fails */
  constructor(failure: string, runtime: QueueRuntime) {
    this.#queue = new WorkQueue(failure, runtime);
  }

  /** Schedules the work that a record makes due. It sees the records of all nodes, whose logs arrive in any order. */
  abstract onCommit(entry: CommittedRecord): void;

  /** Schedules the work that became due before this start. */
  protected abstract catchUp(): Promise<void>;

  onRosterChange?(): void;

  start(): Promise<void> {
    this.#isStarted = true;
    return this.catchUp();
  }

  stop(): Promise<void> {
    return this.#queue.stop();
  }

  protected get isRunning(): boolean {
    return this.#isStarted && !this.#queue.isStopped;
  }

  /** A key stands for its work: it is queued only once, and a new delay replaces its earlier one. */
  protected schedule(key: string, work: Work, delayMs = 0): void {
    if (this.isRunning) this.#queue.schedule(key, work, delayMs > 0 ? { delayMs } : {});
  }
}
