import type { BacktestProblem, Spending, SpendingLimit } from '#protocols/api/backtest.ts';
import type { ReviewOptions } from '../review/review.ts';
import type { CommitReview } from './commit-review.ts';
import { describeOverLimit, isAffordable, sumSpending } from './spending.ts';
import type { Steps } from './steps.ts';

const CONCURRENT_COMMITS = 3;
const MAX_FAILURES_IN_A_ROW = 3;

const INTERRUPTED = { problem: 'the backtest was interrupted', fix: 'Run the same command again to continue.' };

/**
 * Runs the unfinished reviews in order, a few at a time, until the signal aborts, the limit is reached or the model keeps
 * failing. Returns why some were not started or not finished.
 * @param listReviews grows when a commit needs a replacement
 * @throws MeshError for settings that no commit can be reviewed with
 */
export async function runReviews(
  listReviews: () => readonly CommitReview[],
  limit: SpendingLimit,
  steps: Pick<Steps, 'spent'>,
  { signal, onProgress }: Pick<ReviewOptions, 'signal' | 'onProgress'>,
): Promise<BacktestProblem | undefined> {
  const reviews = listReviews();
  // A gap before the last reviewed commit failed in an earlier run. It comes last, so that it cannot stop every run.
  const lastReviewed = reviews.findLastIndex(({ isReviewed }) => isReviewed);
  const retried = reviews.filter(({ isReviewed }, at) => !isReviewed && at < lastReviewed);
  const started = new Set<CommitReview>();
  const listQueued = () =>
    [...listReviews().filter((review) => !retried.includes(review)), ...retried].filter(
      (review) => !started.has(review) && review.estimate.tokens > 0,
    );
  const running = new Map<CommitReview, { readonly expected: Spending; readonly ended: Promise<void> }>();
  const errors: unknown[] = [];
  let failures: BacktestProblem[] = [];
  let done = reviews.length - listQueued().length;

  const run = async (review: CommitReview) => {
    try {
      const failure = await review.run();
      failures = failure ? [...failures, failure] : [];
      const { outcome, bugs } = review.toRow();
      const outcomes = bugs.length > 0 ? bugs.map((bug) => bug.outcome) : [outcome];
      onProgress(`[${++done}/${listReviews().length}] ${review.name} ${outcomes.join(', ').replaceAll('-', ' ')}`);
    } catch (error) {
      if (!signal.aborted) errors.push(error);
    }
    running.delete(review);
  };
  const findObstacle = (review: CommitReview): BacktestProblem | undefined => {
    if (signal.aborted || errors.length > 0) return INTERRUPTED;
    const last = failures.at(-1);
    // After a failure, the reviews in progress may be the next ones to fail.
    if (last && failures.length + running.size >= MAX_FAILURES_IN_A_ROW)
      return { ...last, problem: `stopped after ${failures.length} failures in a row: ${last.problem}` };
    const expected = sumSpending([review.estimate, ...running.values().map((each) => each.expected)]);
    if (isAffordable(limit, steps.spent, expected)) return undefined;
    const rest = listQueued().map(({ estimate }) => estimate);
    return describeOverLimit(limit, review.estimate, rest);
  };

  let stop: BacktestProblem | undefined;
  for (;;) {
    const [next] = listQueued();
    stop = next && findObstacle(next);
    if (next && !stop && running.size < CONCURRENT_COMMITS) {
      started.add(next);
      running.set(next, { expected: next.estimate, ended: run(next) });
    } else if (running.size > 0) await Promise.race(running.values().map(({ ended }) => ended));
    else break;
  }
  if (errors.length > 0) throw errors[0];
  return signal.aborted ? INTERRUPTED : stop;
}
