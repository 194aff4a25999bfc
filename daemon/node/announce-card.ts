import { timestamp } from '#protocols/time.ts';
import type { Core } from './core.ts';

/**
 * Publishes the node's card after it was changed in place: in the presence, and in the log, where peers read it while
 * the node is down (W13).
 */
export async function announceCard({ card, announcer, replica, runtime }: Core): Promise<void> {
  announcer.changed();
  await replica.append({ type: 'card', at: timestamp(runtime), card: structuredClone(card) });
}
