import { compareText, type EventId, EventIdSchema } from '#protocols/ids.ts';
import { DAY_MS } from '#protocols/time.ts';
import { KEY_SEPARATOR, type Tables } from '../../ports/store/tables.ts';
import { isPendingDeadLetter } from '../tables/ends.ts';
import { eachRow } from '../tables/rows.ts';

/** How long, and how many, unhandled dead letters are kept beyond the retention. */
export const DEAD_LETTER_RETENTION = { ms: 90 * DAY_MS, maxCount: 10_000 } as const;

export interface RetainedDeadLetters {
  /** Events that stay because a dead letter of theirs waits for an operator. */
  readonly events: ReadonlySet<string>;
  /** Events whose dead letters exceed the age or count limit. */
  readonly expired: readonly EventId[];
}

/** @param now wall-clock milliseconds */
export async function findRetainedDeadLetters(tables: Tables, now: number): Promise<RetainedDeadLetters> {
  const letters: { readonly eventId: EventId; readonly at: number }[] = [];
  for await (const [key, row] of eachRow(tables, 'dead')) {
    if (isPendingDeadLetter(row))
      letters.push({ eventId: EventIdSchema.parse(key.split(KEY_SEPARATOR)[0]), at: row.letter?.at ?? 0 });
  }
  letters.sort((a, b) => b.at - a.at || compareText(a.eventId, b.eventId));
  const kept = letters.slice(0, DEAD_LETTER_RETENTION.maxCount).filter(({ at }) => at > now - DEAD_LETTER_RETENTION.ms);
  const events = new Set(kept.map(({ eventId }) => eventId));
  return { events, expired: [...new Set(letters.map(({ eventId }) => eventId)).difference(events)] };
}
