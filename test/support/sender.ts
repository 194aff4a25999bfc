import { setTimeout as delay } from 'node:timers/promises';
import { postWebhook, type Webhook } from './github.ts';
import { nextUuid } from './seeded-data.ts';

/** Pause between two posts. Events are always in flight, and a mesh on two cores can keep up. */
const INTERVAL_MS = 25;

export interface Sender {
  /** Ids of the deliveries answered with 202, in order: these must not be lost. */
  readonly acknowledged: readonly string[];
  /** Number of posts with another answer or none. */
  readonly failed: number;
  stop(): Promise<void>;
}

export interface SenderOptions {
  readonly url: string;
  readonly secret: string;
  readonly webhooks: readonly Webhook[];
  /** Milliseconds between two posts. Default: 25. */
  readonly pauseMs?: number;
  /** Holds the next post back while it returns true. */
  isHeld?(acknowledged: readonly string[]): boolean;
}

/** Posts one webhook after another in a loop until stopped. Like GitHub, does not repeat failed ones. */
export function startSender({ url, secret, webhooks, pauseMs = INTERVAL_MS, isHeld }: SenderOptions): Sender {
  const acknowledged: string[] = [];
  let failed = 0;
  let running = true;
  const send = async (webhook: Webhook) => {
    const delivery = nextUuid();
    // GitHub signs only the body, so the same body again would be a duplicate, whatever its delivery id (I2).
    const fresh = { ...webhook, payload: { ...Object(webhook.payload), sent_as: delivery } };
    const answer = await postWebhook(url, secret, fresh, delivery).catch(() => undefined);
    if (answer?.status === 202) acknowledged.push(delivery);
    else failed += 1;
  };
  const loop = (async () => {
    let sent = 0;
    while (running) {
      const webhook = isHeld?.(acknowledged) ? undefined : webhooks[sent++ % webhooks.length];
      if (webhook !== undefined) await send(webhook);
      await delay(pauseMs);
    }
  })();
  return {
    acknowledged,
    get failed() {
      return failed;
    },
    stop: async () => {
      running = false;
      await loop;
    },
  };
}
