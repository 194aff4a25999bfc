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

/** How often a node that has started is asked whether it rests. */
const LOOK_MS = 20_000;
/** Share of that time in which a node at rest works, at most. */
const RESTING = 0.02;
/** V8's default: the number of collections after which it drops code that did not run. */
const OLD_AGE = 6;

/** Applies to every thread of this process from its next collection on. */
export function tuneHeap(): void {
  setFlagsFromString(`--heap-growing-percent=${GROWTH_PERCENT}`);
  // Otherwise whatever ran often during the start is kept for ever.
  setFlagsFromString('--flush-baseline-code');
}

/**
 * Drops the code and the garbage of the start, some 10 MB, once the node rests. V8 would do so only after many
 * collections, which a node at rest never needs. What is needed again is compiled again.
 */
export function shedAtRest(runtime: Pick<Runtime, 'after'>): void {
  const before = performance.eventLoopUtilization();
  runtime.after(LOOK_MS, () => {
    if (performance.eventLoopUtilization(before).utilization > RESTING) return shedAtRest(runtime);
    setFlagsFromString('--expose-gc');
    const collect: (options: object) => void = runInNewContext('gc');
    setFlagsFromString('--no-expose-gc');
    setFlagsFromString('--bytecode-old-age=1');
    collect({ type: 'major', flavor: 'last-resort' });
    setFlagsFromString(`--bytecode-old-age=${OLD_AGE}`);
  });
}
