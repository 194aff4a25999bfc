import { compareText, type EventId, EventIdSchema } from '../../../protocols/ids.ts';
import { DAY_MS } from '../../../protocols/time.ts';
import { KEY_SEPARATOR, type Tables } from '../../ports/tables.ts';
import { isListed } from '../tables/ends.ts';
import { eachRow } from '../tables/rows.ts';

/** A dead letter that nobody answers outlives the retention for so long, and only so many do. */
export const LETTERS_KEPT = { ms: 90 * DAY_MS, most: 10_000 } as const;

export interface KeptLetters {
  /** Events that stay because a dead letter of theirs waits for an operator. */
  readonly events: ReadonlySet<string>;
  /** Events whose letters are too old or too many for that. */
  readonly expired: readonly EventId[];
}

/** @param now wall-clock milliseconds */
export async function keptLetters(tables: Tables, now: number): Promise<KeptLetters> {
  const letters: { readonly eventId: EventId; readonly at: number }[] = [];
  for await (const [key, row] of eachRow(tables, 'dead')) {
    if (isListed(row))
      letters.push({ eventId: EventIdSchema.parse(key.split(KEY_SEPARATOR)[0]), at: row.letter?.at ?? 0 });
  }
  letters.sort((a, b) => b.at - a.at || compareText(a.eventId, b.eventId));
  const kept = letters.slice(0, LETTERS_KEPT.most).filter(({ at }) => at > now - LETTERS_KEPT.ms);
  const events = new Set(kept.map(({ eventId }) => eventId));
  return { events, expired: [...new Set(letters.map(({ eventId }) => eventId)).difference(events)] };
}
