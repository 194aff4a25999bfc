import type { Timers } from '../../lib/clock.ts';

/** The process's timers, for adapters that have no runtime. */
export const SYSTEM_TIMERS: Timers = {
  after(ms, run) {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};
