import type { Runtime } from '#roles/ports/runtime.ts';

/** Table rows of received records may appear a little later than their commit is reported. */
export const POLL_MS = 5_000;

/** Runs work when triggered and every few seconds, never concurrently. */
export class ReconcileLoop {
  readonly #work: () => Promise<void>;
  readonly #runtime: Pick<Runtime, 'after'>;
  #working: Promise<void> | undefined;
  #isTriggered = false;
  #isStopped = false;
  #cancel: () => void = () => undefined;

  /** @param work must not reject */
  constructor(work: () => Promise<void>, { runtime }: { readonly runtime: Pick<Runtime, 'after'> }) {
    this.#work = work;
    this.#runtime = runtime;
  }

  start(): void {
    this.trigger();
    this.#cancel = this.#runtime.after(POLL_MS, () => this.start(), 'poll');
  }

  /** Resolves when the work in progress has finished. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancel();
    await this.#working;
  }

  /** If the work is in progress, runs it once more afterwards: it may have read stale state. */
  trigger(): void {
    this.#isTriggered = true;
    this.#working ??= this.#repeat().finally(() => {
      this.#working = undefined;
      if (this.#isTriggered && !this.#isStopped) this.trigger();
    });
  }

  async #repeat(): Promise<void> {
    while (this.#isTriggered && !this.#isStopped) {
      this.#isTriggered = false;
      await this.#work();
    }
  }
}
