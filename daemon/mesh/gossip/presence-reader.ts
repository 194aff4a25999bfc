import type { PeerId } from '../../../protocols/ids.ts';
import { TOPICS } from '../../../protocols/names.ts';
import type { Presence } from '../../../protocols/presence.ts';
import { judge, type Verdict } from '../../../protocols/wire/verdicts.ts';

/** The two fields that differ between any two presences, as a node writes them. */
const TICK = /,"counter":(0|[1-9]\d{0,14}),"clock":(0|[1-9]\d{0,14}),/;

/**
 * Returns a judge of one author's presences. It does not decode one that repeats the last but for counter and clock, as
 * those of a node at rest do: the result shares all other fields with the last.
 */
export function presenceReader(author: PeerId): (json: Uint8Array) => Verdict<Presence> {
  let last: { readonly before: string; readonly after: string; readonly presence: Presence } | undefined;
  return (json) => {
    const text = Buffer.from(json.buffer, json.byteOffset, json.byteLength).toString('latin1');
    const tick = TICK.exec(text);
    if (tick === null) return judge(TOPICS.presence, author, json);
    const [before, after] = [text.slice(0, tick.index), text.slice(tick.index + tick[0].length)];
    const [counter, clock] = [Number(tick[1]), Number(tick[2])];
    if (last?.before === before && last.after === after) {
      return { verdict: 'accept', message: { ...last.presence, counter, clock } };
    }
    const verdict = judge(TOPICS.presence, author, json);
    const isOwnTick =
      verdict.verdict === 'accept' && verdict.message.counter === counter && verdict.message.clock === clock;
    last = isOwnTick ? { before, after, presence: verdict.message } : undefined;
    return verdict;
  };
}
