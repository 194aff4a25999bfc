import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage } from '../../protocols/errors.ts';

const POLL_MS = 2_000;

/**
 * Polls until nothing is pending, and prints each reason for waiting once. A poll that throws is retried.
 * @param failure start of the error message after a timeout
 */
export async function waitUntil(listPending: () => readonly string[], minutes: number, failure: string): Promise<void> {
  const deadline = performance.now() + minutes * 60_000;
  const printed = new Set<string>();
  for (;;) {
    let pending: readonly string[];
    try {
      pending = listPending();
    } catch (error) {
      pending = [errorMessage(error)];
    }
    if (pending.length === 0) return;
    if (performance.now() > deadline)
      throw new Error([`after ${minutes} minutes, ${failure}`, ...pending].join('\n- '));
    for (const reason of pending) {
      if (!printed.has(reason)) console.log(`  waiting: ${reason}`);
      printed.add(reason);
    }
    await delay(POLL_MS);
  }
}
