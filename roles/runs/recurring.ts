import type { Runtime } from '../ports/runtime.ts';

/** Table rows of received records may appear a little later than their commit is reported. */
const LOOK_AGAIN_MS = 5_000;

/** Repeats work on request and every few seconds, never twice at the same time. */
export class Recurring {
  readonly #work: () => Promise<void>;
  readonly #runtime: Pick<Runtime, 'after'>;
  #working: Promise<void> | undefined;
  #isAsked = false;
  #isStopped = false;
  #cancel: () => void = () => undefined;

  /** @param work must not reject */
  constructor(work: () => Promise<void>, { runtime }: { readonly runtime: Pick<Runtime, 'after'> }) {
    this.#work = work;
    this.#runtime = runtime;
  }

  start(): void {
    this.ask();
    this.#cancel = this.#runtime.after(LOOK_AGAIN_MS, () => this.start(), 'poll');
  }

  /** Resolves when the work under way has ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancel();
    await this.#working;
  }

  /** Runs the work once more if it is under way: it may have read before the reason for this request existed. */
  ask(): void {
    this.#isAsked = true;
    this.#working ??= this.#repeat().finally(() => {
      this.#working = undefined;
      if (this.#isAsked && !this.#isStopped) this.ask();
    });
  }

  async #repeat(): Promise<void> {
    while (this.#isAsked && !this.#isStopped) {
      this.#isAsked = false;
      await this.#work();
    }
  }
}
