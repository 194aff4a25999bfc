import { KINDS, SEVERITIES } from '#protocols/events/event-constants.ts';
import type { CommandTable } from '../../command.ts';
import { CONFIG_FILE, OUTPUT_OPTIONS } from '../options.ts';

const FILE_HELP = 'policy file (default: org.policyFile)';

/** Check what other organisations receive and may request. These commands need no running node. */
export const POLICY_COMMANDS: CommandTable = [
  { name: 'policy', summary: 'Test and explain the policy for partner organisations' },
  {
    name: 'policy test',
    summary: 'Validate the partner policy and run its tests',
    about: 'Lists every problem and exits with 1 if the file is invalid or a test fails. A node rejects such a file.',
    operands: [{ name: 'file', help: FILE_HELP }],
    options: [...OUTPUT_OPTIONS, CONFIG_FILE],
    examples: [['mindmesh policy test orgs.yaml', 'Test a policy before merging or deploying it']],
    load: () => import('./test.ts'),
  },
  {
    name: 'policy explain',
    summary: 'Explain whether an event is shared or a task accepted',
    about:
      "share: an event of this organisation is sent to a partner's general. accept: a partner requests a general of this organisation. Shows the deciding rule and the exact data that would be sent.",
    operands: [{ name: 'direction', help: 'direction to check', required: true, choices: ['share', 'accept'] }],
    options: [
      { name: 'org', type: 'text', value: 'NAME', help: 'partner organisation (required)' },
      { name: 'general', type: 'text', value: 'NAME', help: 'general that would receive the event (required)' },
      { name: 'kind', type: 'text', choices: KINDS, value: 'KIND', help: 'event kind', fallback: 'pr_created' },
      { name: 'repository', type: 'text', value: 'OWNER/NAME', help: 'repository of the event, or its URL' },
      { name: 'private', type: 'switch', help: 'treat the repository as private' },
      { name: 'label', type: 'list', value: 'LABEL', help: 'pull request or issue label' },
      { name: 'severity', type: 'text', choices: SEVERITIES, help: 'event severity' },
      { name: 'file', type: 'text', value: 'FILE', help: FILE_HELP },
      ...OUTPUT_OPTIONS,
      CONFIG_FILE,
    ],
    examples: [
      [
        'mindmesh policy explain share --org globex --general security --repository acme/app',
        'Check an outgoing event',
      ],
      ['mindmesh policy explain accept --org globex --general triage', 'Check an incoming task'],
    ],
    load: () => import('./explain.ts'),
  },
];
