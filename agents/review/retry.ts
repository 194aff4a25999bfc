import { MAX_HOPS } from '#protocols/effects/marker.ts';
import { DAY_MS, MINUTE_MS, timestamp } from '#protocols/time.ts';
import { MAX_REVIEW_RETRIES } from '#protocols/work/incomplete.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { isResumedReview, parseReviewRetry } from '#roles/policy/review.ts';
import type { StepContext } from '../context/task/step-context.ts';
import type { ReviewSession } from './reviewing.ts';

/** Maximum retry delays: for a glitch, for an incident, and for somebody to renew a key. */
export const RETRY_DELAYS_MS = [MINUTE_MS, 30 * MINUTE_MS, DAY_MS / 2] as const;

/** Causes that end at midnight UTC. */
const DAILY_CAUSES: ReadonlySet<string> = new Set(['budget', 'allowance']);
/** Causes that may be transient. */
const TRANSIENT_CAUSES: ReadonlySet<string> = new Set(['model', 'answer', 'diff', 'settings', ...DAILY_CAUSES]);

/** Schedules the retry of an incomplete review (W10), unless the failure is permanent. */
export function withRetry(
  analysis: Analysis,
  { isUnconfirmed }: Pick<ReviewSession, 'isUnconfirmed'>,
  { task, parts }: StepContext,
): Analysis {
  const { incomplete } = analysis;
  const retries = parseReviewRetry(task.event)?.number ?? 0;
  if (incomplete === undefined || !TRANSIENT_CAUSES.has(incomplete.cause) || retries >= MAX_REVIEW_RETRIES)
    return analysis;
  // Reconciliation requests the next attempt.
  if (isResumedReview(task.event)) return analysis;
  // A retry could not read or post there either.
  if (isUnconfirmed || task.event.hops + 1 > MAX_HOPS) return analysis;
  const now = timestamp(parts.runtime);
  const tomorrow = (Math.floor(now / DAY_MS) + 1) * DAY_MS + MINUTE_MS;
  const retryAt = DAILY_CAUSES.has(incomplete.cause) ? tomorrow : now + (RETRY_DELAYS_MS[retries] ?? DAY_MS);
  return { ...analysis, incomplete: { ...incomplete, retryAt } };
}
