import type { CommandTable } from '../../command.ts';
import { BY, QUERY_OPTIONS } from '../options.ts';

export const DEFINITION_COMMANDS: CommandTable = [
  {
    name: 'apply',
    summary: 'Give a directory of generals and routes to the whole mesh',
    featured: 'mesh',
    about:
      'The directory replaces the applied set as a whole, without a restart. To roll back, apply an earlier directory. Exits with 1 if the set was not applied, with 2 if a file is invalid, and with 6 if the set was applied but a node that should run it does not. See docs/generals.md.',
    operands: [{ name: 'dir', help: 'directory with NAME.md files, and optionally routes.yaml', required: true }],
    options: [
      { name: 'dry-run', type: 'switch', help: 'check the set and show the changes, without applying them' },
      {
        name: 'remove-reviews',
        type: 'switch',
        help: 'confirm that the set removes, narrows or pauses reviews or alert investigations',
      },
      { name: 'replace-all', type: 'switch', help: 'confirm that the directory keeps no file of the current set' },
      { name: 'wait', type: 'text', value: 'TIME', help: 'how long to wait for the nodes, or 0', fallback: '30s' },
      BY,
      ...QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh apply generals --dry-run', 'Show what would change'],
      ['mindmesh apply generals', 'Apply the directory, and list the nodes that run it'],
    ],
    load: () => import('./apply.ts'),
  },
  {
    name: 'generals export',
    summary: 'Write the applied generals and routes to a directory',
    about: 'Writes the files byte for byte, so applying the directory changes nothing. Never overwrites a file.',
    operands: [{ name: 'dir', help: 'new directory, or one without definitions', required: true }],
    options: [
      {
        name: 'set',
        type: 'text',
        value: 'VERSION',
        help: 'version or id of a stored set',
        fallback: 'the current set',
      },
      ...QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh generals export previous --set 3', 'Export version 3, to roll back with `mindmesh apply previous`'],
    ],
    load: () => import('./export.ts'),
  },
];
