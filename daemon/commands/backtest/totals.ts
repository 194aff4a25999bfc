import { isSeriousRemark } from '#agents/review/remarks/remarks.ts';
import type { BacktestCommit, BacktestTotals, BugOutcome } from '#protocols/api/backtest.ts';
import type { ReviewFinding } from '#protocols/api/review.ts';
import { combineUsage } from './spending.ts';

export function isSeriousFinding({ kind, severity }: ReviewFinding): boolean {
  return kind === 'defect' && isSeriousRemark({ severity });
}

/** Omits the figures that nothing was measured for, because a zero would read as a result. */
export function computeTotals(commits: readonly BacktestCommit[]): BacktestTotals {
  const bugs = commits.flatMap((each) => each.bugs);
  const count = (...outcomes: BugOutcome[]) => bugs.filter(({ outcome }) => outcomes.includes(outcome)).length;
  const reviewed = commits.filter(({ findings }) => findings !== undefined);
  const reviews = reviewed.flatMap(({ usage }) => usage ?? []);
  const others = reviewed.filter((each) => each.bugs.length === 0);
  return {
    bugs: bugs.length,
    ...(count('caught', 'missed') > 0 && {
      caught: count('caught'),
      missed: count('missed'),
      caughtAsSerious: bugs.filter(({ remark }) => remark && isSeriousFinding(remark)).length,
    }),
    unrelated: count('unrelated'),
    excluded: count('excluded'),
    notReviewed: count('not-reviewed', 'pending'),
    notJudged: count('not-judged'),
    others: {
      commits: commits.filter((each) => each.bugs.length === 0).length,
      reviewed: others.length,
      blocked: others.length > 0 ? others.filter(({ outcome }) => outcome === 'blocked').length : undefined,
    },
    reviews: reviews.length,
    perReview: reviews.length > 0 ? combineUsage(reviews, reviews.length) : undefined,
    unchecked: reviewed.filter(({ checkFailure }) => checkFailure).length,
    contextLimited: reviewed.filter(({ contextLimits }) => contextLimits).length,
    usage: { reviews: combineUsage(reviews), judge: combineUsage(bugs.flatMap(({ usage }) => usage ?? [])) },
  };
}
