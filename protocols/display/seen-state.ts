import { sumBy } from '#lib/sum.ts';
import type { DeadLetter } from '../api/work.ts';

/** The values of `seen`, with which a decision names the state that the person saw. Loads no schema. */

/** Nobody has decided yet. For callers that have no exact state, such as a typed command. */
export const UNDECIDED = 'open';

export function formatLetterState({ round, dropped }: Pick<DeadLetter, 'round' | 'dropped'>): string {
  return `${dropped ? 'dropped' : 'dead'}-${round}`;
}

/** Many dead letters: those up to a time. They can only become fewer, so their number shows a change. */
export interface SeenLetters {
  readonly until: number;
  readonly count: number;
}

export function formatSeenLetters({ until, count }: SeenLetters): string {
  return `${count}@${until}`;
}

export function parseSeenLetters(seen: string): SeenLetters | undefined {
  const [, count, until] = /^(\d+)@(\d+)$/.exec(seen) ?? [];
  return count === undefined ? undefined : { until: Number(until), count: Number(count) };
}

/** @param letters newest first; each stands for all of its cause, as in a truncated list */
export function formatListState(letters: readonly Pick<DeadLetter, 'at' | 'cause'>[]): string {
  const counts = new Map(letters.map(({ cause }) => [cause.id, cause.count]));
  return formatSeenLetters({ until: letters[0]?.at ?? 0, count: sumBy([...counts.values()], (count) => count) });
}
