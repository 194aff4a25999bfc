import { performance } from 'node:perf_hooks';
import type { Runtime } from '#roles/ports/runtime.ts';

/** The system clock. Its timers do not keep the process alive; its servers do. */
export const clock: Pick<Runtime, 'monotonic' | 'wall' | 'after'> = {
  monotonic: () => performance.now(),
  wall: () => Date.now(),
  after: (ms, run, kind) => {
    const timer = setTimeout(run, kind === 'poll' ? msUntilNextMultiple(ms, performance.now()) : ms);
    timer.unref();
    return () => clearTimeout(timer);
  },
};

/** A timer may fire slightly early; the next one must not be scheduled for the same tick. */
const EARLY_TOLERANCE_MS = 20;

/** Returns the milliseconds until the next multiple of the period. */
export function msUntilNextMultiple(periodMs: number, now: number): number {
  return Math.ceil(periodMs - ((now + EARLY_TOLERANCE_MS) % periodMs) + EARLY_TOLERANCE_MS);
}
