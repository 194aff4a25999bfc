import type { ThreadCommand } from '#protocols/work/thread-command.ts';
import type { Command, CommandTable } from '../../command.ts';
import { BY, GENERAL, QUERY_OPTIONS } from '../options.ts';

const INCIDENT = {
  about:
    'Waits for the outcome, and exits with 6 if nothing was done. See docs/alerts.md#commands-in-an-incidents-thread.',
  operands: [
    { name: 'event', help: 'id of the incident or of one of its alerts, or a unique prefix or suffix', required: true },
  ],
  options: [
    { name: 'wait', type: 'text', value: 'TIME', help: 'how long to wait for the outcome', fallback: '10m' },
    BY,
    ...QUERY_OPTIONS,
  ],
  listedBy: 'incidents',
} as const;

function defineIncidentCommand(name: ThreadCommand, summary: string): Command {
  const load = async () => ({ run: (await import('./incident.ts')).createIncidentHandler(name) });
  return { name: `incident ${name}`, summary, ...INCIDENT, load };
}

export const ASK_COMMANDS: CommandTable = [
  {
    name: 'ask',
    summary: 'Ask a general a question, and wait for its answer',
    about:
      'The general uses its node’s tools, and may ask other generals. Exits with 6 if any of the selected generals has not answered. See docs/asking.md.',
    operands: [{ name: 'question', help: 'the question to ask', required: true, many: true }],
    options: [
      {
        name: 'cluster',
        type: 'list',
        value: 'NAME',
        help: 'cluster to ask, or all',
        fallback: 'the node’s cluster, otherwise any',
      },
      { ...GENERAL, help: 'general to ask', fallback: 'triage' },
      { name: 'partner', type: 'text', value: 'ORG', help: 'ask the general of a partner organisation instead' },
      { name: 'wait', type: 'text', value: 'TIME', help: 'how long to wait for answers', fallback: '10m' },
      BY,
      ...QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh ask "why is checkout slow?"', 'Ask the triage general'],
      ['mindmesh ask "which pods are restarting?" --cluster all', 'Ask the triage general of every cluster'],
    ],
    load: () => import('./ask.ts'),
  },
  { name: 'incident', summary: 'Act on the diagnosis of an incident' },
  defineIncidentCommand('revert', 'Open a pull request that reverts the suspect change'),
  defineIncidentCommand('issue', 'Open an issue with the latest diagnosis'),
  defineIncidentCommand('investigate', 'Investigate an alert again, within the hourly limit'),
];
