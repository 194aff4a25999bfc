import type { Timers } from './clock.ts';

export interface Attempt {
  /** Aborts when the search has ended. */
  readonly signal: AbortSignal;
  /** Restarts the time after which the next candidate is tried. */
  readonly onProgress: () => void;
}

/**
 * Returns the first result of trying the candidates in order; undefined if none has one. An attempt that makes no
 * progress for `patienceMs` continues, but the next one starts beside it. Rejects if an attempt does.
 */
export async function findFirst<C, T>(
  timers: Timers,
  patienceMs: number,
  candidates: readonly C[],
  attempt: (candidate: C, context: Attempt) => Promise<T | undefined>,
): Promise<T | undefined> {
  const ended = new AbortController();
  const found = Promise.withResolvers<T>();
  const attempts: Promise<void>[] = [];
  const tryAll = async () => {
    for (const candidate of candidates) {
      const stalled = Promise.withResolvers<void>();
      let cancel = timers.after(patienceMs, stalled.resolve);
      const onProgress = () => {
        cancel();
        cancel = timers.after(patienceMs, stalled.resolve);
      };
      const running = attempt(candidate, { signal: ended.signal, onProgress })
        .then((result) => {
          if (result === undefined) return;
          found.resolve(result);
          ended.abort();
        })
        .finally(() => cancel());
      attempts.push(running);
      await Promise.race([running, stalled.promise]);
      if (ended.signal.aborted) break;
    }
    await Promise.all(attempts);
    return undefined;
  };
  return Promise.race([found.promise, tryAll()]).finally(() => ended.abort());
}
