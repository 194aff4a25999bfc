import { ulid } from 'ulid';
import { parseEpoch } from '#protocols/ids.ts';
import type { Logger, Runtime } from '#roles/ports/runtime.ts';
import { clock } from './clock.ts';

/** Creates the runtime of a real process: system clock, random numbers and timers. */
export function createRuntime(log: Logger): Runtime {
  return {
    ...clock,
    random: () => Math.random(),
    ulid: () => parseEpoch(ulid()),
    soon: (run) => {
      setImmediate(run);
    },
    log,
  };
}
