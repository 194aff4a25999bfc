import { sharedKey } from '../../../protocols/effects.ts';
import type { Written } from './history.ts';
import type { Recorded } from './recorded.ts';

type Reviews = Pick<Recorded, 'at' | 'reviews'>;

export function summaryKey(subject: string) {
  return sharedKey(subject, 'summary');
}

/**
 * Returns what is recorded with a summary to tell which reviews it covers: the time of the newest, and their number.
 * The time of writing cannot tell, because reviews arrive while GitHub answers.
 */
export function coveredBy({ at, reviews }: Reviews): string {
  return `@${at}/${reviews.length}`;
}

/** Whether a summary covers every review that this node knows. */
export function isUpToDate(subject: string, recorded: Reviews & Pick<Recorded, 'written'>): boolean {
  const key = summaryKey(subject);
  return recorded.reviews.length === 0 || recorded.written.some((each) => each.key === key && covers(each, recorded));
}

function covers(summary: Written, { at, reviews }: Reviews): boolean {
  const [, newest, count] = (/@([\d.]+)\/(\d+)$/.exec(summary.says) ?? []).map(Number);
  // Earlier versions record only when they wrote.
  if (newest === undefined || count === undefined) return summary.at >= at;
  // Its writer may know more than this node, which may also have dropped old reviews.
  return newest > at || (newest === at && count >= reviews.length);
}
