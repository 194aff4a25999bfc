import { statSync } from 'node:fs';

/** File timestamps are coarse, so a file that has just changed may change again without a new timestamp. */
const TIMESTAMP_GRANULARITY_MS = 2_500;
/** Network file systems report stale times for a while, so stamps also expire. */
const STAMP_TTL_MS = 30_000;

/**
 * Returns a fingerprint that changes whenever the files or directories do; undefined if that cannot be determined.
 * Synchronous, because the kernel answers from its cache: a thread pool round trip costs ten times as much.
 */
export function computeFileStamp(paths: readonly string[], now = Date.now()): string | undefined {
  try {
    const all = paths.map((path) => statSync(path, { throwIfNoEntry: false }));
    if (all.some((stats) => stats !== undefined && Math.abs(now - stats.ctimeMs) < TIMESTAMP_GRANULARITY_MS))
      return undefined;
    return [Math.floor(now / STAMP_TTL_MS), ...all.map((stats) => stats && `${stats.ino}:${stats.ctimeMs}`)].join();
  } catch {
    return undefined;
  }
}

/** Returns a reader that caches its last successful result while the stamp is unchanged. */
export function cacheByStamp<T>(stamp: () => string | undefined, read: () => Promise<T>): () => Promise<T> {
  let last: { readonly stamp: string; readonly value: T } | undefined;
  return async () => {
    // Taken first, so that a change during the read is noticed at the next call.
    const current = stamp();
    if (last !== undefined && last.stamp === current) return last.value;
    last = undefined;
    const value = await read();
    if (current !== undefined) last = { stamp: current, value };
    return value;
  };
}
