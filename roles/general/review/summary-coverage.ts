import { sharedKey } from '../../../protocols/effects.ts';
import type { RecordedEffect } from './history.ts';
import type { PullRecords } from './pull-records.ts';

type Reviews = Pick<PullRecords, 'at' | 'reviews'>;

export function summaryKey(subject: string) {
  return sharedKey(subject, 'summary');
}

/**
 * Encodes which reviews a summary covers, to be recorded with it: the time of the newest, and their number. The write
 * time is not enough, because reviews arrive while the request to GitHub is in flight.
 */
export function encodeCoverage({ at, reviews }: Reviews): string {
  return `@${at}/${reviews.length}`;
}

/** Whether a summary covers every review that this node knows. */
export function isUpToDate(subject: string, recorded: Reviews & Pick<PullRecords, 'written'>): boolean {
  const key = summaryKey(subject);
  return recorded.reviews.length === 0 || recorded.written.some((each) => each.key === key && covers(each, recorded));
}

function covers(summary: RecordedEffect, { at, reviews }: Reviews): boolean {
  const [, newest, count] = (/@([\d.]+)\/(\d+)$/.exec(summary.says) ?? []).map(Number);
  // Earlier versions record only when they wrote.
  if (newest === undefined || count === undefined) return summary.at >= at;
  // Its writer may know more than this node, which may also have dropped old reviews.
  return newest > at || (newest === at && count >= reviews.length);
}
