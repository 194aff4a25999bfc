import type { ExplainView } from '../../protocols/api/operator.ts';
import { parseEffectKey } from '../../protocols/effects/marker.ts';
import { buildEventId } from '../../protocols/ids.ts';
import type { OutsideComment } from './outside.ts';

/** Violations of the promises. */
export interface Verdict {
  /** Acknowledged deliveries that are unknown or did not end as done; a dead letter is work that was not done. */
  readonly lost: readonly string[];
  /** Keys that occur more than once in the outside world. */
  readonly doubled: readonly string[];
  /** Deliveries with a completed task whose write is missing outside, whether or not it is recorded. */
  readonly unwritten: readonly string[];
}

export interface Evidence {
  readonly acknowledged: readonly string[];
  /** Stories as a node reports them at the end; unknown ones are missing. */
  readonly stories: ReadonlyMap<string, ExplainView>;
  readonly comments: readonly OutsideComment[];
  /** Whether every completed task writes to the outside world. */
  readonly effects: boolean;
}

export function judge({ acknowledged, stories, comments, effects }: Evidence): Verdict {
  const written = countKeys(comments);
  const storyOf = (delivery: string) => stories.get(buildEventId('github', delivery));
  return {
    lost: acknowledged.filter((delivery) => storyOf(delivery)?.settled?.outcome !== 'done'),
    doubled: [...written].filter(([, count]) => count > 1).map(([key]) => key),
    unwritten: effects ? acknowledged.filter((delivery) => !isWritten(storyOf(delivery), written)) : [],
  };
}

/** Promised time. */
export const CATCH_UP_MS = 5_000;

interface Figures {
  readonly lost: number;
  readonly doubled: number;
  readonly caughtUpMs: number;
}

/** @param full times are judged only at full size, because a short run shares its machine with others */
export function isBroken({ lost, doubled, caughtUpMs }: Figures, { full }: { readonly full: boolean }): boolean {
  return lost > 0 || doubled > 0 || (full && caughtUpMs > CATCH_UP_MS);
}

/** Counts how often each effect exists. A comment without a marker belongs to none. */
export function countKeys(comments: readonly OutsideComment[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { body } of comments) {
    const key = parseEffectKey(body) ?? 'no marker';
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return counts;
}

function isWritten(story: ExplainView | undefined, written: ReadonlyMap<string, number>): boolean {
  const done = story?.tasks.filter(({ state }) => state === 'done') ?? [];
  return done.every(({ effects = [] }) => effects.length > 0 && effects.every(({ key }) => written.has(key)));
}
