import type { Runtime } from '#roles/ports/runtime.ts';

const DISK_POLL_MS = 500;

export interface CloneLimits {
  readonly timeMs: number;
  /** Returns the error at the time limit. */
  readonly late: () => Error;
  /** Throws if the clone is too large. */
  readonly checkSize: () => Promise<void>;
}

/** Aborts work on a clone that takes too long or grows too large, and throws the error of that limit. */
export async function withWatchdog<T>(
  { timeMs, late, checkSize }: CloneLimits,
  clock: Pick<Runtime, 'after'>,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const limit = new AbortController();
  const poll = async () => {
    await checkSize().catch((error: unknown) => limit.abort(error));
    if (!limit.signal.aborted) cancelPoll = clock.after(DISK_POLL_MS, () => void poll());
  };
  let cancelPoll = clock.after(DISK_POLL_MS, () => void poll());
  const cancelDeadline = clock.after(timeMs, () => limit.abort(late()));
  try {
    return await work(AbortSignal.any([signal, limit.signal]));
  } catch (error) {
    throw limit.signal.aborted ? limit.signal.reason : error;
  } finally {
    limit.abort();
    cancelPoll();
    cancelDeadline();
  }
}
