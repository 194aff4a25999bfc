import { statSync } from 'node:fs';

/** File systems keep times coarsely, so a file that has just changed may change again without a new time. */
const SETTLED_MS = 2_500;
/** Network disks report old times for a while, so stamps also change by themselves. */
const VALID_MS = 30_000;

/**
 * Returns a text that stays the same only while the files or folders do; undefined if that cannot be told. Synchronous,
 * because the kernel answers from memory: waking a thread for it costs ten times as much.
 */
export function stampOf(paths: readonly string[], now = Date.now()): string | undefined {
  try {
    const all = paths.map((path) => statSync(path, { throwIfNoEntry: false }));
    if (all.some((stats) => stats !== undefined && Math.abs(now - stats.ctimeMs) < SETTLED_MS)) return undefined;
    return [Math.floor(now / VALID_MS), ...all.map((stats) => stats && `${stats.ino}:${stats.ctimeMs}`)].join();
  } catch {
    return undefined;
  }
}

/** Returns a reader that repeats its last successful result while the stamp stays the same. */
export function cachedByStamp<T>(stamp: () => string | undefined, read: () => Promise<T>): () => Promise<T> {
  let last: { readonly stamp: string; readonly value: T } | undefined;
  return async () => {
    // Taken first, so that a change during the read is noticed at the next call.
    const now = stamp();
    if (last !== undefined && last.stamp === now) return last.value;
    last = undefined;
    const value = await read();
    if (now !== undefined) last = { stamp: now, value };
    return value;
  };
}
