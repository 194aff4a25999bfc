import type { PeerId } from '#protocols/ids.ts';
import { TOPICS } from '#protocols/names.ts';
import type { Presence } from '#protocols/presence.ts';
import { type GossipVerdict, validateGossip } from '#protocols/wire/gossip-validation.ts';

/** The two fields that differ between any two presences, as a node writes them. */
const COUNTER_AND_CLOCK = /,"counter":(0|[1-9]\d{0,14}),"clock":(0|[1-9]\d{0,14}),/;

/**
 * Returns a validator for one author's presences. It skips decoding one that equals the last except for counter and
 * clock, as those of an idle node do: the result shares all other fields with the last.
 */
export function createPresenceValidator(author: PeerId): (json: Uint8Array) => GossipVerdict<Presence> {
  let last: { readonly before: string; readonly after: string; readonly presence: Presence } | undefined;
  return (json) => {
    const text = Buffer.from(json.buffer, json.byteOffset, json.byteLength).toString('latin1');
    const match = COUNTER_AND_CLOCK.exec(text);
    if (match === null) return validateGossip(TOPICS.presence, author, json);
    const [before, after] = [text.slice(0, match.index), text.slice(match.index + match[0].length)];
    const [counter, clock] = [Number(match[1]), Number(match[2])];
    if (last?.before === before && last.after === after) {
      return { verdict: 'accept', message: { ...last.presence, counter, clock } };
    }
    const verdict = validateGossip(TOPICS.presence, author, json);
    const isCacheable =
      verdict.verdict === 'accept' && verdict.message.counter === counter && verdict.message.clock === clock;
    last = isCacheable ? { before, after, presence: verdict.message } : undefined;
    return verdict;
  };
}
