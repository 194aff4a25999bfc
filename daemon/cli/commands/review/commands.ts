import { SEVERITIES } from '../../../../protocols/events/event-constants.ts';
import type { CommandTable } from '../../command.ts';
import { FORMATS } from '../../output/rendering.ts';

export const REVIEW_COMMANDS: CommandTable = [
  {
    name: 'review',
    summary: 'Review uncommitted changes, a branch or a pull request',
    about:
      'Needs a model’s key (OPENAI_API_KEY) and no daemon; without a key, fixed rules answer. The checkout is only read. Exits with 1 if --fail-on applies, and with 6 if the review is incomplete. See docs/review-command.md.',
    operands: [{ name: 'url', help: 'address of a pull request (default: the changes of this checkout)' }],
    options: [
      { name: 'base', type: 'text', value: 'REF', help: 'review the commits that this branch or commit lacks' },
      { name: 'head', type: 'text', value: 'REF', help: 'last commit to review with --base', fallback: 'HEAD' },
      { name: 'post', type: 'switch', help: 'publish the review at the pull request; needs a token' },
      {
        name: 'fail-on',
        type: 'text',
        value: 'SEVERITY',
        choices: SEVERITIES,
        help: 'exit with 1 for a defect of at least this severity',
      },
      {
        name: 'general',
        type: 'list',
        value: 'NAME',
        help: 'general that reviews',
        fallback: 'those of a new pull request',
      },
      { name: 'model', type: 'text', value: 'NAME', help: 'name of the model' },
      { name: 'model-url', type: 'text', value: 'URL', help: 'OpenAI-compatible server' },
      {
        name: 'output',
        short: 'o',
        type: 'text',
        choices: [...FORMATS, 'sarif'],
        help: 'output format',
        fallback: 'table',
      },
      { name: 'config', type: 'text', value: 'FILE', help: 'configuration file', fallback: 'none' },
    ],
    examples: [
      ['mindmesh review', 'Review what is not committed yet'],
      ['mindmesh review --base main --fail-on high', 'Review this branch, and fail for a serious defect'],
      ['mindmesh review https://github.com/acme/app/pull/7 --post', 'Review a pull request, and publish there'],
    ],
    load: () => import('./review.ts'),
  },
];
