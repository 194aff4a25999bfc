/** Returns `base` doubled once for each failure, at most `max`, in the unit of both. */
export function exponentialBackoff(failures: number, base: number, max: number): number {
  return Math.min(max, base * 2 ** failures);
}

/**
 * Spreads a delay over its upper half, so that callers that failed together retry at different times.
 * @param random 0 ≤ x < 1
 */
export function withEqualJitter(delay: number, random: number): number {
  return (delay * (1 + random)) / 2;
}
