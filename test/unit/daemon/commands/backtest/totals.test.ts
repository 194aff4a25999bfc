import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeTotals } from '../../../../../daemon/commands/backtest/totals.ts';
import type { BacktestBug, BacktestCommit, BacktestTotals, BugOutcome } from '../../../../../protocols/api/backtest.ts';
import type { ReviewFinding, ReviewUsage } from '../../../../../protocols/api/review.ts';

const usage = (calls: number, models = ['a'], unpriced: string[] = []): ReviewUsage => ({
  calls,
  promptTokens: calls * 100,
  completionTokens: calls * 10,
  costUsd: calls / 4,
  models,
  unpriced,
});
const bug = (outcome: BugOutcome, over: Partial<BacktestBug> = {}): BacktestBug => ({
  fix: { commit: 'f', subject: 'Fix' },
  link: { confidence: 'likely', reason: '' },
  outcome,
  ...over,
});
const caught = (severity: ReviewFinding['severity'], kind: ReviewFinding['kind'] = 'defect') =>
  bug('caught', {
    remark: { id: 'r', severity, kind, title: '', detail: '', isInChange: true, generals: [], engine: 'model' },
  });
const commit = (outcome: BacktestCommit['outcome'], over: Partial<BacktestCommit> = {}): BacktestCommit => ({
  commit: 'c',
  base: 'b',
  subject: 'Add',
  date: '',
  lines: 1,
  outcome,
  bugs: [],
  ...over,
});
const reviewed = (over: Partial<BacktestCommit> = {}) => commit('passed', { findings: [], usage: usage(1), ...over });
const withBugs = (...bugs: BacktestBug[]) => [reviewed({ bugs })];

/** Powers of two, so that a total shows which outcomes it counts. */
const COUNTS: Record<BugOutcome, number> = {
  caught: 1,
  missed: 2,
  unrelated: 4,
  excluded: 8,
  'not-reviewed': 16,
  pending: 32,
  'not-judged': 64,
};
const ALL = Object.entries(COUNTS).flatMap(([outcome, length]) =>
  withBugs(...Array.from({ length }, () => bug(outcome as BugOutcome))),
);
const UNMEASURED = withBugs(bug('unrelated'), bug('not-judged'), bug('excluded'));
const UNREVIEWED = [commit('not-reviewed', { usage: usage(9) }), commit('pending'), commit('excluded')];
const PAID = [
  reviewed({ bugs: [bug('missed', { usage: usage(4) }), bug('not-judged', { usage: usage(2) }), bug('excluded')] }),
  reviewed({ usage: usage(2, ['b'], ['b']) }),
  ...UNREVIEWED,
];
const FLAWED = [
  reviewed(),
  reviewed({ checkFailure: 'timeout' }),
  reviewed({ contextLimits: ['window', 'rate'] }),
  reviewed({ contextLimits: ['window'] }),
];

/** A new total without rows is a type error. */
const ROWS: { [K in keyof Required<BacktestTotals>]: [string, BacktestCommit[], BacktestTotals[K]][] } = {
  bugs: [['every outcome', ALL, 127]],
  caught: [
    ['only caught bugs', ALL, 1],
    ['zero after a miss', withBugs(bug('missed')), 0],
    ['absent without a measurement', UNMEASURED, undefined],
  ],
  missed: [
    ['only missed bugs', ALL, 2],
    ['zero after a catch', withBugs(caught('low')), 0],
    ['absent without a measurement', UNMEASURED, undefined],
  ],
  caughtAsSerious: [
    ['high and critical defects', withBugs(caught('high'), caught('critical'), bug('missed')), 2],
    ['no medium defect', withBugs(caught('medium')), 0],
    ['no suggested test', withBugs(caught('high', 'test')), 0],
    ['absent without a measurement', UNMEASURED, undefined],
  ],
  unrelated: [['only unrelated fixes', ALL, 4]],
  excluded: [['only excluded bugs', ALL, 8]],
  notReviewed: [['failed and pending reviews', ALL, 48]],
  notJudged: [['only failed judgements', ALL, 64]],
  others: [
    [
      'only commits without a bug',
      [
        reviewed({ outcome: 'blocked', bugs: [caught('high')] }),
        reviewed({ outcome: 'blocked' }),
        reviewed(),
        reviewed(),
        ...UNREVIEWED,
      ],
      { commits: 6, reviewed: 3, blocked: 1 },
    ],
    ['zero blocked after a review', [reviewed()], { commits: 1, reviewed: 1, blocked: 0 }],
    ['no blocked without a review', [...UNMEASURED, ...UNREVIEWED], { commits: 3, reviewed: 0, blocked: undefined }],
  ],
  reviews: [['only complete reviews', PAID, 2]],
  perReview: [
    ['the mean of complete reviews', PAID, usage(1.5, ['a', 'b'], ['b'])],
    ['absent without a review', UNREVIEWED, undefined],
  ],
  unchecked: [['reviews whose check failed', FLAWED, 1]],
  contextLimited: [['reviews, not limits', FLAWED, 2]],
  usage: [['complete reviews, and all judgements', PAID, { reviews: usage(3, ['a', 'b'], ['b']), judge: usage(6) }]],
};

for (const total of Object.keys(ROWS) as (keyof BacktestTotals)[])
  for (const [name, commits, expected] of ROWS[total])
    test(`backtest / totals / ${total}: ${name}`, () => assert.deepEqual(computeTotals(commits)[total], expected));
