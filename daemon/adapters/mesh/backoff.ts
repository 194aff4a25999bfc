import { exponentialBackoff, withEqualJitter } from '#lib/backoff.ts';

const INITIAL_BACKOFF_MS = 100;
/** A listed peer that comes back is dialled within this time, even if it does not dial this node. */
export const LISTED_MAX_BACKOFF_MS = 2_000;
/** A peer known only from its announcements may never return. */
export const LEARNT_MAX_BACKOFF_MS = 15_000;

/**
 * Returns the backoff before the next dial after `failures` failed ones: it doubles from 100 ms up to the cap, with
 * jitter over its upper half.
 */
export function computeDialBackoffMs(failures: number, random: number, capMs = LISTED_MAX_BACKOFF_MS): number {
  return withEqualJitter(exponentialBackoff(failures, INITIAL_BACKOFF_MS, capMs), random);
}
