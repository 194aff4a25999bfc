import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Runtime } from '../../roles/ports/runtime.ts';

/**
 * Heap growth since the last collection that makes V8 mark the whole heap again, percent. V8's own choice is a few
 * percent in a program that creates few objects, and counts the bytes of buffers: a node that sent its log of 100 MB,
 * with 22 MB of objects, marked its whole heap 45 times and spent 40 % of its processor time on it. For a program that
 * creates many objects V8 chooses about 150 %. Neither 1 000 % nor other sizes of the young generation (1 to 16 MB) are
 * faster.
 */
const GROWTH_PERCENT = 200;

/** Interval of the idle check. */
const IDLE_POLL_MS = 20_000;
/** Highest event loop utilization that counts as idle. */
const MAX_IDLE_UTILIZATION = 0.02;
/** V8's default: the number of collections after which it drops code that did not run. */
const DEFAULT_BYTECODE_OLD_AGE = 6;

/** Applies to every thread of this process from its next collection on. */
export function tuneHeap(): void {
  setFlagsFromString(`--heap-growing-percent=${GROWTH_PERCENT}`);
  // Otherwise code that was hot during startup is kept for ever.
  setFlagsFromString('--flush-baseline-code');
}

/**
 * Frees the code and garbage of startup, some 10 MB, once the node is idle. V8 would do so only after many collections,
 * which an idle node never needs. Code that is needed again is recompiled.
 */
export function releaseMemoryWhenIdle(runtime: Pick<Runtime, 'after'>): void {
  const before = performance.eventLoopUtilization();
  runtime.after(IDLE_POLL_MS, () => {
    if (performance.eventLoopUtilization(before).utilization > MAX_IDLE_UTILIZATION)
      return releaseMemoryWhenIdle(runtime);
    setFlagsFromString('--expose-gc');
    const collect: (options: object) => void = runInNewContext('gc');
    setFlagsFromString('--no-expose-gc');
    setFlagsFromString('--bytecode-old-age=1');
    collect({ type: 'major', flavor: 'last-resort' });
    setFlagsFromString(`--bytecode-old-age=${DEFAULT_BYTECODE_OLD_AGE}`);
  });
}
