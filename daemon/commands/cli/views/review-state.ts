import type { ReviewView } from '#protocols/api/review-view.ts';
import { formatShortDuration, formatTimestamp } from '../output/humanize.ts';
import type { Display } from '../output/rendering.ts';

/** Returns the facts about a pull request's review: its state, each reviewer that is behind, and the fix. */
export function listReviewFacts(review: ReviewView | undefined, { now }: Display): [string, string][] {
  if (review === undefined) return [];
  const { state, head, why, fix } = review;
  const behind = review.generals.filter((each) => each.state === 'pending' || each.state === 'given-up');
  const reason = state === 'reviewed' || behind.length > 0 ? '' : `: ${why}`;
  const lines = [
    `${formatState(state)} at ${head.slice(0, 7)}${reason}`,
    ...behind.flatMap(({ general, state, why, nextAttemptAt: at }) => [
      `${general} ${formatState(state)}: ${why}`,
      ...(at === undefined ? [] : [`  next attempt by ${formatTimestamp(at)}, ${formatDelay(at, now)}`]),
    ]),
  ];
  const rows = lines.map((line): [string, string] => ['review', line]);
  return fix === undefined ? rows : [...rows, ['fix', fix]];
}

/** `in 29m`, or `due`. */
export function formatDelay(at: number, now: number): string {
  return at - now < 1_000 ? 'due' : `in ${formatShortDuration(at - now)}`;
}

function formatState(state: ReviewView['state']): string {
  return state === 'given-up' ? 'failed permanently' : state.replace('-', ' ');
}
