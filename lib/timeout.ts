import type { Timers } from './clock.ts';

/**
 * Settles like `work`, unless that takes longer than `ms`: then it returns, or throws, what `onTimeout` does. The work
 * itself is not cancelled.
 */
export async function withTimeout<T, U = never>(
  timers: Timers,
  ms: number,
  work: Promise<T>,
  onTimeout: () => U,
): Promise<T | U> {
  const expired = Promise.withResolvers<void>();
  const cancel = timers.after(ms, expired.resolve);
  try {
    return await Promise.race([work, expired.promise.then(onTimeout)]);
  } finally {
    cancel();
  }
}

/** Settles like `work`, or rejects with the signal's reason as soon as it aborts. The work itself is not cancelled. */
export async function abortable<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  const aborted = Promise.withResolvers<never>();
  const abort = () => aborted.reject(signal.reason);
  if (signal.aborted) abort();
  signal.addEventListener('abort', abort, { once: true });
  try {
    // The race also handles a later rejection of `work`.
    return await Promise.race([aborted.promise, work]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

export interface Deadline {
  readonly ms: number;
  readonly signal?: AbortSignal;
  /** Creates the error for a timeout or a cancel. Default: a plain `Error`. */
  readonly late?: (reason: string) => Error;
}

/** Aborts the work and rejects at the deadline or when the caller cancels, even if the work ignores its signal. */
export async function runWithTimeout<T>(
  work: (signal: AbortSignal) => Promise<T>,
  { ms, signal, late = (reason) => new Error(reason) }: Deadline,
  timers: Timers,
): Promise<T> {
  const controller = new AbortController();
  const cancelTimer = timers.after(ms, () => controller.abort(late(`no answer within ${ms} ms`)));
  const onAbort = () => controller.abort(late('the call was aborted'));
  signal?.addEventListener('abort', onAbort, { once: true });
  if (signal?.aborted) onAbort();
  try {
    return await abortable(work(controller.signal), controller.signal);
  } finally {
    cancelTimer();
    signal?.removeEventListener('abort', onAbort);
    // Work that obeys the signal may have settled first, with a result of its own.
    controller.signal.throwIfAborted();
  }
}
