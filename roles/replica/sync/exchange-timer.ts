import type { Runtime } from '../../ports/runtime.ts';

const INTERVAL_MS = { min: 5_000, max: 15_000 } as const;
/** A node is idle once no log has grown for this long. */
const IDLE_AFTER_MS = 60_000;
/** Exchanges that find nothing would be a fifth of an idle node's work. */
const IDLE_INTERVAL_FACTOR = 4;

/** Schedules anti-entropy: comparing logs with a random peer, in case every push and every hint was lost (L6). */
export class ExchangeTimer {
  readonly #runtime: Pick<Runtime, 'after' | 'monotonic' | 'random'>;
  readonly #exchange: () => void;
  #lastGrowthAt = 0;
  #isIdle = false;
  #cancel: () => void = () => {};

  constructor(runtime: Pick<Runtime, 'after' | 'monotonic' | 'random'>, exchange: () => void) {
    this.#runtime = runtime;
    this.#exchange = exchange;
  }

  start(): void {
    this.onGrowth();
    this.#schedule();
  }

  stop(): void {
    this.#isIdle = false;
    this.#cancel();
  }

  /** Call when a log has grown. That ends the idle state. */
  onGrowth(): void {
    this.#lastGrowthAt = this.#runtime.monotonic();
    if (this.#isIdle) this.#schedule();
  }

  #schedule(): void {
    const runtime = this.#runtime;
    this.#cancel();
    this.#isIdle = runtime.monotonic() - this.#lastGrowthAt >= IDLE_AFTER_MS;
    const delayMs = INTERVAL_MS.min + runtime.random() * (INTERVAL_MS.max - INTERVAL_MS.min);
    this.#cancel = runtime.after(this.#isIdle ? delayMs * IDLE_INTERVAL_FACTOR : delayMs, () => {
      this.#exchange();
      this.#schedule();
    });
  }
}
