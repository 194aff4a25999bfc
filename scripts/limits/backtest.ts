import {
  GIT_TIMEOUT_MS,
  MAX_BUGS_PER_COMMIT,
  MAX_CHANGE,
  MAX_COMMITS,
  MAX_FIX,
  MAX_FIXES,
} from '../../daemon/backtest/history/limits.ts';
import { MAX_JUDGE_TOKENS } from '../../daemon/backtest/judge.ts';
import { CONCURRENT_COMMITS, MAX_FAILURES_IN_A_ROW } from '../../daemon/backtest/run-reviews.ts';
import { LIMIT_FACTOR } from '../../daemon/backtest/spending.ts';
import { BACKTEST_COMMITS } from '../../protocols/api/backtest.ts';
import { count, duration, type LimitTopic } from './limit.ts';

const formatSize = ({ files, lines }: typeof MAX_FIX | typeof MAX_CHANGE) =>
  `${count(files, 'files')}, ${count(lines, 'lines')}`;

export const BACKTEST_LIMITS: readonly LimitTopic[] = [
  {
    title: 'Backtests',
    limits: [
      ['`--limit`, `--others`, and named fixes', `${BACKTEST_COMMITS.max} each`, 'The command is rejected.'],
      [
        'History that is searched',
        `${count(MAX_COMMITS, 'commits')}, ${count(MAX_FIXES, 'fixes')}`,
        'Older ones are not examined, and the report says so.',
      ],
      ['Source code in a fix that does not name its cause', formatSize(MAX_FIX), 'The fix is skipped.'],
      ['Reviewed commit', formatSize(MAX_CHANGE), 'The commit is skipped.'],
      ['One diff or blame', duration(GIT_TIMEOUT_MS), 'The fix is skipped.'],
      ['Bugs of one commit, unless you name the fixes', count(MAX_BUGS_PER_COMMIT), 'The other fixes are skipped.'],
      ['Prompt of the judge', count(MAX_JUDGE_TOKENS, 'tokens'), 'Messages, diffs and remarks are truncated.'],
      ['Commits in progress', count(CONCURRENT_COMMITS), 'The others are queued.'],
      ['Failures of the model in a row', count(MAX_FAILURES_IN_A_ROW, 'commits'), 'The backtest stops.'],
      [
        'Spending without `--max-cost` and `--max-tokens`',
        `${LIMIT_FACTOR} times the estimate`,
        'The backtest stops. Run it again to continue.',
      ],
    ],
  },
];
