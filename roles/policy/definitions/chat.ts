import type { NodeCard } from '#protocols/presence.ts';
import { matchesGlob } from '../../text/patterns/glob.ts';

/** Whether a channel with these `schedules` gets the answers of a general whose output is `chat`. */
export function takesChatOf(general: string, schedules: readonly string[]): boolean {
  return schedules.some((glob) => matchesGlob(glob, general));
}

/** Whether one of these nodes would post the answers of a general whose output is `chat`. */
export function reachesChat(general: string, cards: readonly Pick<NodeCard, 'chat'>[]): boolean {
  return cards.some(({ chat = [] }) => takesChatOf(general, chat));
}
