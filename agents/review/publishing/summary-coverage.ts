import { sharedKey } from '#protocols/effects/effects.ts';
import type { PullRecords } from '../pull-records.ts';
import type { RecordedEffect } from '../queries/history.ts';

type Reviews = Pick<PullRecords, 'at' | 'reviews'> & Partial<Pick<PullRecords, 'judgements' | 'proofs' | 'decided'>>;

export function summaryKey(subject: string) {
  return sharedKey(subject, 'summary');
}

/**
 * Encodes which reviews, verdicts, proofs and decisions of people a summary covers: the time of the newest, and their
 * count. The write time is not enough, because reviews arrive while the request to the forge is in flight.
 */
export function encodeCoverage(recorded: Reviews): string {
  const { at, count } = measureCoverage(recorded);
  return `@${at}/${count}`;
}

function measureCoverage({ at, reviews, judgements = [], proofs = [], decided = [] }: Reviews) {
  // A withdrawal is among the decisions.
  const checks = judgements.filter(({ verdicts }) => verdicts.some(({ outcome }) => outcome !== 'withdrawn'));
  const times = [...checks, ...proofs, ...decided].map((each) => each.at);
  return { at: Math.max(at, ...times), count: reviews.length + times.length };
}

/** Whether a summary covers every review that this node knows. */
export function isUpToDate(subject: string, recorded: Reviews & Pick<PullRecords, 'written'>): boolean {
  const key = summaryKey(subject);
  return (
    measureCoverage(recorded).count === 0 || recorded.written.some((each) => each.key === key && covers(each, recorded))
  );
}

function covers(summary: RecordedEffect, recorded: Reviews): boolean {
  const { at, count: known } = measureCoverage(recorded);
  const [, newest, count] = (/@([\d.]+)\/(\d+)$/.exec(summary.says) ?? []).map(Number);
  // compat: 0.1.0 records only when it wrote the summary.
  if (newest === undefined || count === undefined) return summary.at >= at;
  // Its writer may know more than this node, which may also have dropped old reviews.
  return newest > at || (newest === at && count >= known);
}
