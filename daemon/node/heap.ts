import { totalmem } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import type { Runtime } from '#roles/ports/runtime.ts';
import { collectGarbage } from '../adapters/runtime/garbage.ts';

/**
 * Heap growth in percent that triggers the next full garbage collection. V8 picks only a few percent for a program that
 * allocates few objects, and counts buffers too: a node that sent a 100 MB log with 22 MB of objects ran 45 full
 * collections, for 40 % of its CPU time. Neither 1 000 % nor other young generation sizes (1 to 16 MB) are faster.
 * The value is low enough to keep an orchestrator with 20 000 open events below 600 MiB.
 */
const GROWTH_PERCENT = 140;
/**
 * V8 would fill a heap of half the Pod with garbage. In a small Pod or machine, a general needs that memory for the texts of its
 * search indexes and for git.
 */
const SMALL_POD = { belowBytes: 2 ** 30, growthPercent: 30 } as const;

/** Interval of the idle check. */
const IDLE_POLL_MS = 20_000;
/** Highest event loop utilization that counts as idle. */
const MAX_IDLE_UTILIZATION = 0.02;
/** V8's default: the number of collections after which it drops code that did not run. */
const DEFAULT_BYTECODE_OLD_AGE = 6;

/** Applies to every thread of this process from its next collection on. */
export function tuneHeap(isGeneral: boolean): void {
  const isTight = isGeneral && Math.min(process.constrainedMemory() || totalmem(), totalmem()) < SMALL_POD.belowBytes;
  setFlagsFromString(`--heap-growing-percent=${isTight ? SMALL_POD.growthPercent : GROWTH_PERCENT}`);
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
    setFlagsFromString('--bytecode-old-age=1');
    collectGarbage('last-resort');
    setFlagsFromString(`--bytecode-old-age=${DEFAULT_BYTECODE_OLD_AGE}`);
  });
}
