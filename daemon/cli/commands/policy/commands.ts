import { KINDS, SEVERITIES } from '../../../../protocols/event-words.ts';
import type { Command } from '../../command.ts';
import { CONFIG_FILE, OUTPUT } from '../options.ts';

const FILE_HELP = 'policy to check; default: org.policyFile of the configuration';

/** Check what other organisations get and may ask for. These commands need no running node. */
export const POLICY_COMMANDS: readonly Command[] = [
  {
    name: 'policy test',
    summary: 'check the policy for other organisations, and run its tests',
    about: 'Exits with 1 and lists every problem if the file is invalid or a test fails. A node refuses such a file.',
    operands: [{ name: 'file', help: FILE_HELP }],
    options: [...OUTPUT, CONFIG_FILE],
    examples: [['mindmesh policy test orgs.yaml', 'before the file is merged or deployed']],
    load: () => import('./test.ts'),
  },
  {
    name: 'policy explain',
    summary: 'show whether an event may leave or an offer may come in, and why',
    about:
      'share: an event of this organisation goes to a general of another. accept: another organisation asks a general of this one. Shows the rule that decides, and exactly what would leave.',
    operands: [{ name: 'direction', help: 'share or accept', required: true, choices: ['share', 'accept'] }],
    options: [
      { name: 'org', type: 'text', value: 'NAME', help: 'the other organisation; required' },
      { name: 'general', type: 'text', value: 'NAME', help: 'general that would get the event; required' },
      { name: 'kind', type: 'text', choices: KINDS, value: 'KIND', help: 'kind of the event', fallback: 'pr_created' },
      { name: 'repository', type: 'text', value: 'OWNER/NAME', help: 'repository of the event' },
      { name: 'private', type: 'switch', help: 'the repository is private' },
      { name: 'label', type: 'list', value: 'LABEL', help: 'label of the pull request or issue' },
      { name: 'severity', type: 'text', choices: SEVERITIES, help: 'severity of the event' },
      { name: 'file', type: 'text', value: 'FILE', help: FILE_HELP },
      ...OUTPUT,
      CONFIG_FILE,
    ],
    examples: [
      ['mindmesh policy explain share --org globex --general security --repository acme/app', 'an event'],
      ['mindmesh policy explain accept --org globex --general triage', 'an offer'],
    ],
    load: () => import('./explain.ts'),
  },
];
