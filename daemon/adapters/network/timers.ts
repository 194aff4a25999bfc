import type { Timers } from '#lib/clock.ts';

/** The process's timers, for adapters that have no runtime. */
export const SYSTEM_TIMERS: Timers = {
  after(ms, run) {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};

/**
 * Returns the signal for one wait for something outside the process. It aborts after `ms` with a `TimeoutError`, or
 * when the caller cancels. It must cover the whole transfer, not only the headers of a response.
 */
export function deadlineSignal(ms: number, cancel?: AbortSignal | null): AbortSignal {
  const deadline = AbortSignal.timeout(ms);
  return cancel ? AbortSignal.any([cancel, deadline]) : deadline;
}
