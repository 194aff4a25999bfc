interface Timers {
  after(ms: number, run: () => void): () => void;
}

/** Repeats work with a pause before each run. */
export class Repeater {
  readonly #schedule: () => () => void;
  readonly #shutdown = new AbortController();
  #cancel = (): void => {};
  #running: Promise<void> | undefined;

  /** @param onError not called after `stop` */
  constructor(
    timers: Timers,
    pauseMs: number,
    work: (signal: AbortSignal) => Promise<void>,
    onError: (error: unknown) => void,
  ) {
    const { signal } = this.#shutdown;
    this.#schedule = () =>
      timers.after(pauseMs, () => {
        this.#running = work(signal)
          .catch((error: unknown) => (signal.aborted ? undefined : onError(error)))
          .finally(() => this.start());
      });
  }

  start(): void {
    if (!this.#shutdown.signal.aborted) this.#cancel = this.#schedule();
  }

  /** Aborts the current run, and waits for it. */
  async stop(): Promise<void> {
    this.#shutdown.abort();
    this.#cancel();
    await this.#running;
  }
}
