import type { Runtime } from '#roles/ports/runtime.ts';

export interface Deadline {
  /** Monotonic milliseconds. */
  readonly at: number;
  readonly missed: (ms: number) => void;
}

/**
 * Deadlines of equal length that share one timer. There are thousands a second and nearly all are met, so a timer for
 * each would cost more than checking the oldest.
 */
export class Deadlines {
  readonly #ms: number;
  readonly #runtime: Pick<Runtime, 'monotonic' | 'after'>;
  /** In the order they were set, which is the order in which they expire. */
  readonly #pending = new Set<Deadline>();
  #isScheduled = false;

  /** @param ms from the call of `set` */
  constructor(ms: number, runtime: Pick<Runtime, 'monotonic' | 'after'>) {
    this.#ms = ms;
    this.#runtime = runtime;
  }

  set(missed: (ms: number) => void): Deadline {
    const deadline = { at: this.#runtime.monotonic() + this.#ms, missed };
    this.#pending.add(deadline);
    if (!this.#isScheduled) this.#schedule(this.#ms);
    return deadline;
  }

  clear(deadline: Deadline): void {
    this.#pending.delete(deadline);
  }

  #schedule(ms: number): void {
    this.#isScheduled = true;
    this.#runtime.after(ms, () => this.#expire());
  }

  #expire(): void {
    this.#isScheduled = false;
    const now = this.#runtime.monotonic();
    for (const deadline of this.#pending) {
      // A timer may fire up to a millisecond early.
      const remainingMs = deadline.at - now;
      if (remainingMs >= 1) {
        this.#schedule(remainingMs);
        return;
      }
      this.#pending.delete(deadline);
      deadline.missed(this.#ms);
    }
  }
}
