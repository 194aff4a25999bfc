import { sleep } from '#lib/sleep.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { backoffMs } from '#roles/policy/backoff.ts';
import type { Runtime } from '#roles/ports/runtime.ts';

export interface RetryParts {
  readonly runtime: Pick<Runtime, 'after' | 'random' | 'log'>;
  readonly signal: AbortSignal;
}

/** Retries transient errors with exponential backoff. Throws final errors, and the reason of an aborted signal. */
export async function retryTransient<T>(work: () => Promise<T>, { runtime, signal }: RetryParts): Promise<T> {
  for (let tries = 0; ; tries++) {
    try {
      return await work();
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof MeshError && error.retryable)) throw error;
      const retryMs = backoffMs(tries, runtime.random());
      runtime.log.warn({ problem: errorMessage(error), fix: error.fix, tries, retryMs }, 'run step failed; will retry');
      await sleep(runtime, retryMs, signal);
      signal.throwIfAborted();
    }
  }
}
