import { exponentialBackoff, withEqualJitter } from '#lib/backoff.ts';

/** Full jitter, doubling from 1 s to 5 min (W4): callers that failed together retry at different times. */
const BACKOFF_BASE_MS = 1_000;
export const BACKOFF_CAP_MS = 300_000;

/**
 * Backoff for a service that did not say when it is available again. A brief failure costs little, an outage at most
 * one attempt in five minutes.
 */
const SERVICE_BASE_MS = 5_000;

/**
 * Returns the milliseconds until the next attempt to reach an unavailable service: exponential backoff with equal
 * jitter.
 */
export function serviceBackoffMs(tries: number, random: number): number {
  return Math.round(withEqualJitter(exponentialBackoff(tries, SERVICE_BASE_MS, BACKOFF_CAP_MS), random));
}

/**
 * Returns the milliseconds to wait before attempt number `tries` + 1.
 * @param tries failed attempts so far, from 0
 * @param random 0 ≤ x < 1
 */
export function backoffMs(tries: number, random: number): number {
  return Math.floor(random * exponentialBackoff(tries, BACKOFF_BASE_MS, BACKOFF_CAP_MS));
}
