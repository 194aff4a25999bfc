import type { CommandTable } from '../../command.ts';
import { BY, GENERAL, QUERY_OPTIONS } from '../options.ts';

export const ASK_COMMANDS: CommandTable = [
  {
    name: 'ask',
    summary: 'Ask a general a question, and wait for its answer',
    about:
      'The general looks with the tools of its node, and may ask others. Exits with 6 if one that was meant has not answered. See docs/asking.md.',
    operands: [{ name: 'question', help: 'what you want to know', required: true, many: true }],
    options: [
      {
        name: 'cluster',
        type: 'list',
        value: 'NAME',
        help: 'cluster that answers, or all',
        fallback: 'that of the node, else any',
      },
      { ...GENERAL, help: 'general that answers', fallback: 'triage' },
      { name: 'partner', type: 'text', value: 'ORG', help: 'ask the general of this organisation instead' },
      { name: 'wait', type: 'text', value: 'TIME', help: 'how long to wait for answers', fallback: '10m' },
      BY,
      ...QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh ask "why is checkout slow?"', 'Ask the triage general'],
      ['mindmesh ask "which pods restart?" --cluster all', 'Ask it in every cluster'],
    ],
    load: () => import('./ask.ts'),
  },
];
