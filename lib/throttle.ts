import type { Clock } from './clock.ts';

export interface Throttler {
  /** Runs immediately if the gap since the last run has passed, otherwise once when it has. */
  request(): void;
  stop(): void;
}

/**
 * Runs immediately, then at most once per gap; requests in between become one run at the end of the gap.
 * @param gapMs is called before each run, because the gap may grow with the mesh
 */
export function createThrottler(clock: Clock, gapMs: () => number, run: () => void): Throttler {
  let lastRunAt: number | undefined;
  let cancel: (() => void) | undefined;
  const fire = () => {
    cancel = undefined;
    lastRunAt = clock.monotonic();
    run();
  };
  return {
    request: () => {
      if (cancel !== undefined) return;
      const waitMs = lastRunAt === undefined ? 0 : lastRunAt + gapMs() - clock.monotonic();
      if (waitMs <= 0) fire();
      else cancel = clock.after(waitMs, fire);
    },
    stop: () => {
      cancel?.();
      cancel = undefined;
    },
  };
}
