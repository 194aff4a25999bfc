import { SEVERITIES } from '#protocols/events/event-constants.ts';
import type { CommandTable } from '../../command.ts';
import { FORMATS } from '../../output/rendering.ts';
import { REVIEW_CONFIG, REVIEWER_OPTIONS } from './options.ts';

export const REVIEW_COMMANDS: CommandTable = [
  {
    name: 'review',
    summary: 'Review uncommitted changes, a branch or a pull request',
    featured: 'start',
    about:
      'Requires a model API key (OPENAI_API_KEY) but no daemon. Without a key, only the fixed rules run, and --fail-on and --pre-commit exit with 2. If the context window of the model is unknown, a small one is assumed: set AI_CONTEXT_TOKENS. Never modifies the checkout. Exits with 1 if a defect meets --fail-on, and with 6 if the review is incomplete. See docs/review-command.md.',
    operands: [
      {
        name: 'url',
        help: 'URL of a pull request (default: the changes in this checkout), or for --check-tests a file, or a repository as URL[#FILE]',
      },
    ],
    options: [
      { name: 'staged', type: 'switch', help: 'review only what is staged for the next commit' },
      {
        name: 'pre-commit',
        type: 'switch',
        help: 'run as a hook of pre-commit: review its range of commits or what is staged, and ignore mindmesh.yaml',
      },
      { name: 'base', type: 'text', value: 'REF', help: 'review the commits that are not in this branch or commit' },
      {
        name: 'head',
        type: 'text',
        value: 'REF',
        help: 'last commit to review with --base, the hash that the head of the pull request must have, or the branch for --check-tests URL',
        fallback: 'HEAD',
      },
      { name: 'prove', type: 'switch', help: 'try to reproduce the most severe defects with tests, in the sandbox' },
      {
        name: 'check-tests',
        type: 'switch',
        help: 'run one existing test as a proof would, without a review or a model',
      },
      { name: 'post', type: 'switch', help: 'post the review on the pull request; requires a token' },
      {
        name: 'fail-on',
        type: 'text',
        value: 'SEVERITY',
        choices: SEVERITIES,
        help: 'exit with 1 if a defect has at least this severity',
      },
      {
        name: 'require-model',
        type: 'switch',
        help: 'exit with 2 if no model is configured, as with an empty API key',
      },
      {
        name: 'allow-no-model',
        type: 'switch',
        help: 'let --fail-on and --pre-commit rely on the fixed rules if no model is configured',
      },
      {
        name: 'results-dir',
        type: 'text',
        value: 'DIR',
        help: 'save the review in this directory, and reuse it while the diff stays the same',
      },
      ...REVIEWER_OPTIONS.map((option) =>
        option.name === 'general' ? { ...option, help: 'general to review with, or a Markdown file to try' } : option,
      ),
      {
        name: 'output',
        short: 'o',
        type: 'text',
        choices: [...FORMATS, 'sarif', 'rdjson', 'codequality'],
        help: 'output format',
        fallback: 'table',
      },
      REVIEW_CONFIG,
    ],
    examples: [
      ['mindmesh review', 'Review uncommitted changes'],
      ['mindmesh review --base main --fail-on high', 'Review this branch, and fail on a high-severity defect'],
      ['mindmesh review --general generals/billing.md', 'Try the Markdown file of a general on uncommitted changes'],
      ['mindmesh review --prove', 'Review uncommitted changes, and write a failing test for each defect'],
      ['mindmesh review --check-tests src/cart.js', 'Check that the tests of a file run in the sandbox'],
      ['mindmesh review https://github.com/acme/app/pull/7 --post', 'Review a pull request, and post the review'],
    ],
    load: () => import('./review.ts'),
  },
];
