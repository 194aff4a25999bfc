import type { Runtime } from '../../ports/runtime.ts';

/** A catch-up without progress for this long loses its turn. */
const STALL_TIMEOUT_MS = 2_000;

/**
 * Lets one link catch up at a time. Otherwise a node that returns would fetch everything from every peer at once; this
 * way later links only fetch what the first did not have.
 */
export class CatchUpQueue<T extends object> {
  readonly #runtime: Pick<Runtime, 'after'>;
  readonly #waiting = new Map<T, () => void>();
  #holder: T | undefined;
  #cancel: () => void = () => {};

  constructor(runtime: Pick<Runtime, 'after'>) {
    this.#runtime = runtime;
  }

  /** Calls `begin` when it is the turn of `requester`: now, or once those before it are released. */
  request(requester: T, begin: () => void): void {
    this.#waiting.set(requester, begin);
    this.#next();
  }

  /** Call when `requester` makes progress, so that it keeps its turn. */
  progress(requester: T): void {
    if (requester === this.#holder) this.#resetStallTimer();
  }

  release(requester: T): void {
    this.#waiting.delete(requester);
    if (requester !== this.#holder) return;
    this.#cancel();
    this.#holder = undefined;
    this.#next();
  }

  stop(): void {
    this.#waiting.clear();
    this.#cancel();
  }

  #next(): void {
    const [first] = this.#waiting;
    if (this.#holder !== undefined || first === undefined) return;
    const [requester, begin] = first;
    this.#waiting.delete(requester);
    this.#holder = requester;
    this.#resetStallTimer();
    begin();
  }

  #resetStallTimer(): void {
    this.#cancel();
    this.#cancel = this.#runtime.after(STALL_TIMEOUT_MS, () => {
      this.#holder = undefined;
      this.#next();
    });
  }
}
