import { MeshError } from '#protocols/errors.ts';

export interface BodyMemoryPoolOptions {
  /** Bytes of all bodies in memory at the same time. */
  readonly bytes: number;
  /** Longest wait for memory; after that the sender gets `overloaded`. */
  readonly waitMs: number;
}

/**
 * Limits the memory used by request bodies. Requests wait in FIFO order, so that small bodies cannot starve a large
 * one.
 */
export class BodyMemoryPool {
  readonly #waitMs: number;
  #free: number;
  readonly #queue: Waiter[] = [];

  constructor({ bytes, waitMs }: BodyMemoryPoolOptions) {
    this.#free = bytes;
    this.#waitMs = waitMs;
  }

  /**
   * Resolves once the bytes are reserved.
   * @returns a function that releases all or part of them
   * @throws MeshError `overloaded`, or the reason of the aborted signal
   */
  acquire(bytes: number, signal: AbortSignal): Promise<(amount?: number) => void> {
    return new Promise((resolve, reject) => {
      const cancel = (reason: unknown) => {
        clearTimeout(timer);
        signal.removeEventListener('abort', onAbort);
        this.#queue.splice(this.#queue.indexOf(waiter), 1);
        reject(reason);
        this.#admitWaiters();
      };
      const onAbort = () => cancel(signal.reason);
      const onTimeout = () =>
        cancel(new MeshError('overloaded', { reason: 'the memory limit for request bodies is reached' }));
      const timer = setTimeout(onTimeout, this.#waitMs);
      const admit = () => {
        clearTimeout(timer);
        signal.removeEventListener('abort', onAbort);
        resolve(this.#lease(bytes));
      };
      const waiter = { bytes, admit };
      this.#queue.push(waiter);
      if (signal.aborted) return onAbort();
      signal.addEventListener('abort', onAbort, { once: true });
      this.#admitWaiters();
    });
  }

  #lease(bytes: number): (amount?: number) => void {
    let held = bytes;
    return (amount = held) => {
      held -= amount;
      this.#free += amount;
      this.#admitWaiters();
    };
  }

  #admitWaiters(): void {
    for (let [first] = this.#queue; first !== undefined && first.bytes <= this.#free; [first] = this.#queue) {
      this.#queue.shift();
      this.#free -= first.bytes;
      first.admit();
    }
  }
}

interface Waiter {
  readonly bytes: number;
  readonly admit: () => void;
}
