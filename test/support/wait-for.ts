import { setTimeout as delay } from 'node:timers/promises';

const SHORTEST_PAUSE_MS = 20;
const LONGEST_PAUSE_MS = 2_000;
/** Maximum delay in noticing the result, as a share of the time waited. */
const LATENESS = 0.03;

/**
 * Resolves with the first truthy result of `probe`; one that throws has no result yet. Constant probing would slow down
 * what is awaited, so each pause is at least four times as long as the probe took, and grows with the time that has passed.
 * @throws Error after `deadlineMs`, with what was awaited and the last problem
 */
export async function waitFor<T>(
  what: string,
  probe: () => T | Promise<T>,
  deadlineMs = 20_000,
): Promise<NonNullable<T>> {
  const beganAt = performance.now();
  let problem: unknown;
  for (;;) {
    const askedAt = performance.now();
    try {
      const answer = await probe();
      if (answer) return answer;
      problem = undefined;
    } catch (error) {
      problem = error;
    }
    const now = performance.now();
    const waitedMs = now - beganAt;
    if (waitedMs > deadlineMs) throw new Error(`waited ${deadlineMs} ms for ${what}`, { cause: problem });
    await delay(Math.min(Math.max(SHORTEST_PAUSE_MS, 4 * (now - askedAt), LATENESS * waitedMs), LONGEST_PAUSE_MS));
  }
}
