import { sleep } from '#lib/sleep.ts';
import { SYSTEM_TIMERS } from '../../../adapters/network/timers.ts';
import type { OperatorClient } from './client.ts';

/** Minimum time between two refreshes on a busy mesh. */
const MIN_INTERVAL_MS = 200;
/** Delay before reconnecting to the live stream. */
const RETRY_MS = 5_000;

/** Waits until something has changed in the mesh, or for `ms`. Resolves with false on an interrupt. */
export type WaitForChange = (ms: number) => Promise<boolean>;

/** Follows the live stream. While it is down, only the timeout ends a wait. */
export function createChangeWaiter(client: Pick<OperatorClient, 'live'>, signal: AbortSignal): WaitForChange {
  let changed = Promise.withResolvers<void>();
  void follow(client, signal, () => changed.resolve());
  return async (ms) => {
    const ended = new AbortController();
    await Promise.race([sleep(SYSTEM_TIMERS, ms, AbortSignal.any([signal, ended.signal])), changed.promise]);
    ended.abort();
    await sleep(SYSTEM_TIMERS, Math.min(ms, MIN_INTERVAL_MS), signal);
    changed = Promise.withResolvers();
    return !signal.aborted;
  };
}

async function follow(client: Pick<OperatorClient, 'live'>, signal: AbortSignal, onChange: () => void): Promise<void> {
  while (!signal.aborted) {
    try {
      for await (const _ of client.live({}, signal)) onChange();
    } catch {
      // The command reports an unavailable daemon when it fetches its view.
      await sleep(SYSTEM_TIMERS, RETRY_MS, signal);
    }
  }
}
