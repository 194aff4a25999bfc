import { performance } from 'node:perf_hooks';
import type { Runtime } from '../roles/ports/runtime.ts';

/** The system clock. Its timers do not keep the process alive; its servers do. */
export const clock: Pick<Runtime, 'monotonic' | 'wall' | 'after'> = {
  monotonic: () => performance.now(),
  wall: () => Date.now(),
  after: (ms, run, kind) => {
    const timer = setTimeout(run, kind === 'poll' ? untilMultiple(ms, performance.now()) : ms);
    timer.unref();
    return () => clearTimeout(timer);
  },
};

/** A timer may fire a little early, and must not be followed by another one for the same moment. */
const EARLY_MS = 20;

/** Returns the milliseconds until the clock next shows a multiple of the period. */
export function untilMultiple(periodMs: number, now: number): number {
  return Math.ceil(periodMs - ((now + EARLY_MS) % periodMs) + EARLY_MS);
}
