import { BACKTEST_COMMITS } from '#protocols/api/backtest.ts';
import type { CommandTable } from '../../command.ts';
import { LIMIT, OUTPUT_OPTIONS } from '../options.ts';
import { REVIEW_CONFIG, REVIEWER_OPTIONS } from '../review/options.ts';

export const BACKTEST_COMMANDS: CommandTable = [
  {
    name: 'backtest',
    summary: 'Measure how many of your past bugs a review would have caught',
    about:
      'Finds fixes in the history of this checkout, reviews the commits that introduced their bugs as they were then, and has a model judge the findings. Requires a model API key (OPENAI_API_KEY) but no daemon. Shows the estimated cost and asks before it spends. Continues where an interrupted run stopped. Never modifies the checkout. Exits with 6 if the result is incomplete. See docs/backtest.md.',
    operands: [{ name: 'fix', many: true, help: 'commit that fixed a bug (default: search the history)' }],
    options: [
      {
        ...LIMIT,
        help: 'maximum number of commits with a bug',
        fallback: `${BACKTEST_COMMITS.culprits}, or all that you name`,
      },
      {
        name: 'others',
        type: 'number',
        value: 'N',
        help: 'number of commits without a known bug',
        fallback: `${BACKTEST_COMMITS.others}, or 0 if you name fixes`,
      },
      { name: 'dry-run', type: 'switch', help: 'show the commits and the estimate without calling a model' },
      { name: 'yes', short: 'y', type: 'switch', help: 'start without asking' },
      {
        name: 'max-cost',
        type: 'text',
        value: 'USD',
        help: 'start no commit that would exceed this cost',
        fallback: 'three times the estimate',
      },
      {
        name: 'max-tokens',
        type: 'text',
        value: 'N',
        help: 'start no commit that would exceed this many tokens in total, like 500k or 2M',
      },
      ...REVIEWER_OPTIONS,
      {
        name: 'judge',
        type: 'text',
        value: 'MODEL',
        help: 'model that judges the findings',
        fallback: 'the model that reviews',
      },
      ...OUTPUT_OPTIONS,
      REVIEW_CONFIG,
    ],
    examples: [
      ['mindmesh backtest --dry-run', 'List the commits and the estimated cost'],
      ['mindmesh backtest', 'Review a sample of the commits that introduced bugs'],
      ['mindmesh backtest 3f2a9c1', 'Check whether a review would have caught the bug that this commit fixed'],
      ['mindmesh backtest --model gpt-6-luna --judge gpt-6.2-sol', 'Measure a cheaper model on the same commits'],
    ],
    load: () => import('./backtest.ts'),
  },
];
