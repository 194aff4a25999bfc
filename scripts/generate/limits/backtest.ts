import { MAX_CHANGE, MAX_COMMITS, MAX_FIX, MAX_FIXES } from '../../../daemon/commands/backtest/history/limits.ts';
import { LIMIT_FACTOR } from '../../../daemon/commands/backtest/spending.ts';
import { BACKTEST_COMMITS } from '../../../protocols/api/backtest.ts';
import { count, type Limits } from './limit.ts';

const formatSize = ({ files, lines }: typeof MAX_FIX | typeof MAX_CHANGE) =>
  `${count(files, 'files')}, ${count(lines, 'lines')}`;

export const BACKTEST_LIMITS: Limits = {
  Backtests: [
    ['`--limit`, `--others`, and named fixes', `${BACKTEST_COMMITS.max} each`, 'The command is rejected.'],
    ['Searched history', `${count(MAX_COMMITS, 'commits')}, ${MAX_FIXES} fixes`, 'Older commits are not examined.'],
    ['Fix that does not name its cause', formatSize(MAX_FIX), 'The fix is skipped.'],
    ['Reviewed commit', formatSize(MAX_CHANGE), 'The commit is skipped.'],
    [
      'Spending without `--max-cost` or `--max-tokens`',
      `${LIMIT_FACTOR} times the estimate`,
      'The backtest stops. Run it again to continue.',
    ],
  ],
};
