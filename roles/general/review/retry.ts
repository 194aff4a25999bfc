import { MAX_REVIEW_RETRIES } from '../../../protocols/incomplete.ts';
import { MAX_HOPS } from '../../../protocols/marker.ts';
import { DAY_MS, MINUTE_MS, timestamp } from '../../../protocols/time.ts';
import { retryIn } from '../../policy/review.ts';
import type { StepContext } from '../context/step-context.ts';
import type { Analysis } from '../workflow/analysis.ts';
import type { Reviewing } from './reviewing.ts';

/** Longest waits before the retries: for a slip, for an incident, and for a person who has to renew a key. */
const WAITS_MS = [MINUTE_MS, 30 * MINUTE_MS, DAY_MS / 2] as const;

/** Causes that may have passed at another time. */
const PASSING: ReadonlySet<string> = new Set(['model', 'answer', 'budget', 'diff', 'settings']);

/** Sets when a review that is not whole is tried again (W10), unless it is given up. */
export function withRetry(analysis: Analysis, { isUnconfirmed }: Reviewing, { task, parts }: StepContext): Analysis {
  const { incomplete } = analysis;
  const retries = retryIn(task.event)?.number ?? 0;
  if (incomplete === undefined || !PASSING.has(incomplete.cause) || retries >= MAX_REVIEW_RETRIES) return analysis;
  // Nothing could be read or written there by a retry either.
  if (isUnconfirmed || task.event.hops + 1 > MAX_HOPS) return analysis;
  const now = timestamp(parts.runtime);
  // Budgets are for one day of UTC.
  const tomorrow = (Math.floor(now / DAY_MS) + 1) * DAY_MS + MINUTE_MS;
  const retryAt = incomplete.cause === 'budget' ? tomorrow : now + (WAITS_MS[retries] ?? DAY_MS);
  return { ...analysis, incomplete: { ...incomplete, retryAt } };
}
