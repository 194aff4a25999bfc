import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';

const POLL_MS = 5;

/**
 * Counts the reads in progress, so that the store can wait for them before it closes. LevelDB would fail them, and
 * their callers would log an error during a normal stop.
 */
export class PendingReads {
  #count = 0;

  async track<T>(read: Promise<T>): Promise<T> {
    this.#count++;
    try {
      return await read;
    } finally {
      this.#count--;
    }
  }

  /** Resolves when no read is in progress, including those that directly follow one, or after `timeoutMs`. */
  async drain(timeoutMs: number): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    await nextTurn();
    while (this.#count > 0 && performance.now() < deadline) await delay(POLL_MS);
  }
}
