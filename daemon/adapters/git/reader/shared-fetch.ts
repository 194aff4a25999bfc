import { MeshError } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';

/** Counted from the start of the fetch, so that a task with many calls waits only once. */
export const MAX_WAIT_MS = 30_000;

/**
 * One fetch shared by all callers that need its commit. It outlives their timeouts, and is aborted only if all cancel.
 */
export class SharedFetch {
  /** Never rejects. */
  readonly settled: Promise<void>;
  readonly #clock: Pick<Runtime, 'after' | 'monotonic'>;
  readonly #startedAt: number;
  readonly #controller = new AbortController();
  readonly #sha: Promise<string>;
  #state: 'running' | 'done' | 'failed' = 'running';
  #waiters = 0;

  constructor(clock: Pick<Runtime, 'after' | 'monotonic'>, fetch: (signal: AbortSignal) => Promise<string>) {
    this.#clock = clock;
    this.#startedAt = clock.monotonic();
    this.#sha = fetch(this.#controller.signal);
    this.settled = this.#sha.then(
      () => {
        this.#state = 'done';
      },
      () => {
        this.#state = 'failed';
      },
    );
  }

  isUsable(maxAgeMs: number): boolean {
    if (this.#state === 'running') return !this.#controller.signal.aborted;
    return this.#state === 'done' && this.#clock.monotonic() - this.#startedAt < maxAgeMs;
  }

  /** Returns the sha. @throws MeshError `git-failed`, `workspace-full` */
  async wait(signal: AbortSignal, isPatient: boolean): Promise<string> {
    if (this.#state !== 'running') return this.#sha;
    const givenUp = Promise.withResolvers<never>();
    const giveUp = (problem: string) =>
      givenUp.reject(
        new MeshError(
          'git-failed',
          { what: 'fetch', problem },
          { fix: 'No action is needed: the repository is fetched when it is read again.' },
        ),
      );
    const leave = () => {
      giveUp('the fetch was cancelled');
      this.#waiters -= 1;
      if (this.#waiters === 0) this.#controller.abort();
    };
    this.#waiters += 1;
    if (signal.aborted) leave();
    else signal.addEventListener('abort', leave, { once: true });
    void this.settled.then(() => signal.removeEventListener('abort', leave));
    const remainingMs = Math.max(0, this.#startedAt + MAX_WAIT_MS - this.#clock.monotonic());
    const cancel = isPatient
      ? undefined
      : this.#clock.after(remainingMs, () => giveUp('the fetch is still in progress, try again later'));
    try {
      return await Promise.race([this.#sha, givenUp.promise]);
    } finally {
      cancel?.();
    }
  }
}
