import { setTimeout as delay } from 'node:timers/promises';
import type { OperatorClient } from './client.ts';

/** Shortest time between two looks at a mesh where something happens all the time. */
const LEAST_MS = 200;
/** How long a daemon without a live stream is left alone. */
const RETRY_MS = 5_000;

/** Waits until something has changed in the mesh, or for `ms`. Resolves with false on an interrupt. */
export type Wait = (ms: number) => Promise<boolean>;

/** Follows the live stream. While there is none, only the time counts. */
export function waitForNews(client: Pick<OperatorClient, 'live'>, signal: AbortSignal): Wait {
  let news = Promise.withResolvers<void>();
  void follow(client, signal, () => news.resolve());
  return async (ms) => {
    const ended = new AbortController();
    const limits = { signal: AbortSignal.any([signal, ended.signal]) };
    await Promise.race([delay(ms, undefined, limits).catch(() => undefined), news.promise]);
    ended.abort();
    await delay(Math.min(ms, LEAST_MS), undefined, { signal }).catch(() => undefined);
    news = Promise.withResolvers();
    return !signal.aborted;
  };
}

async function follow(client: Pick<OperatorClient, 'live'>, signal: AbortSignal, tell: () => void): Promise<void> {
  while (!signal.aborted) {
    try {
      for await (const _ of client.live({}, signal)) tell();
    } catch {
      // The command reports a daemon that is away when it asks for its view.
      await delay(RETRY_MS, undefined, { signal }).catch(() => undefined);
    }
  }
}
