import type { Runtime } from '../../ports/runtime.ts';

const PAUSE_MS = { least: 5_000, most: 15_000 } as const;
/** A node rests once no log has grown for this long. */
const REST_AFTER_MS = 60_000;
/** Exchanges that find nothing would be a fifth of what a node at rest does. */
const LONGER_AT_REST = 4;

/** Says when to compare logs with a random peer, in case every push and every hint was lost (L6). */
export class ExchangeTimer {
  readonly #runtime: Pick<Runtime, 'after' | 'monotonic' | 'random'>;
  readonly #exchange: () => void;
  #grownAt = 0;
  #isResting = false;
  #cancel: () => void = () => {};

  constructor(runtime: Pick<Runtime, 'after' | 'monotonic' | 'random'>, exchange: () => void) {
    this.#runtime = runtime;
    this.#exchange = exchange;
  }

  start(): void {
    this.grown();
    this.#schedule();
  }

  stop(): void {
    this.#isResting = false;
    this.#cancel();
  }

  /** Call when a log has grown. That ends a rest. */
  grown(): void {
    this.#grownAt = this.#runtime.monotonic();
    if (this.#isResting) this.#schedule();
  }

  #schedule(): void {
    const runtime = this.#runtime;
    this.#cancel();
    this.#isResting = runtime.monotonic() - this.#grownAt >= REST_AFTER_MS;
    const pauseMs = PAUSE_MS.least + runtime.random() * (PAUSE_MS.most - PAUSE_MS.least);
    this.#cancel = runtime.after(this.#isResting ? pauseMs * LONGER_AT_REST : pauseMs, () => {
      this.#exchange();
      this.#schedule();
    });
  }
}
