import type { CommandTable } from '../../command.ts';
import { CONFIG_COMMANDS } from '../config/commands.ts';
import { CONFIG_FILE, DECRYPT_OPTIONS, OUTPUT_OPTIONS, QUERY_OPTIONS } from '../options.ts';

const DATA_DIR = {
  name: 'data-dir',
  type: 'text',
  value: 'DIR',
  help: 'data directory (default: from the configuration)',
} as const;

/** Configuration, keys and stored data. */
export const MAINTENANCE_COMMANDS: CommandTable = [
  ...CONFIG_COMMANDS,
  {
    name: 'keygen',
    summary: 'Create a node key if none exists, and print its peer id',
    operands: [{ name: 'file', help: 'key file (default: from the configuration)' }],
    options: [...OUTPUT_OPTIONS, CONFIG_FILE],
    load: () => import('./keygen.ts'),
  },
  {
    name: 'completion',
    summary: 'Print a shell completion script',
    about: 'The script completes commands, options, ids and names.',
    operands: [{ name: 'shell', help: 'shell type', required: true, choices: ['bash', 'zsh', 'fish'] }],
    examples: [
      ['source <(mindmesh completion bash)', 'Enable completion in the current shell'],
      ['mindmesh completion fish > ~/.config/fish/completions/mindmesh.fish', 'Install completion permanently'],
    ],
    load: () => import('./completion.ts'),
  },
  {
    name: 'version',
    summary: 'Print the version',
    options: OUTPUT_OPTIONS,
    load: () => import('./version.ts'),
  },
];

export const STORE_COMMANDS: CommandTable = [
  {
    name: 'check',
    summary: 'Check the integrity of the store of a stopped node',
    options: [
      { name: 'rebuild', type: 'switch', help: 'rebuild all tables from the logs, if the logs are intact' },
      { name: 'repair', type: 'switch', help: 'recover the intact data into a new store; the damaged one is kept' },
      DATA_DIR,
      ...OUTPUT_OPTIONS,
      CONFIG_FILE,
    ],
    load: () => import('./check.ts'),
  },
  {
    name: 'backup',
    summary: 'Back up a running node to a file',
    about:
      "The backup is a snapshot of the logs, from which tables are rebuilt, plus revocations and named tokens. --with-keys adds the node's and the organisation's keys and the node's credential: encrypt such a backup, or protect it like the keys. The command reports what it omitted.",
    operands: [{ name: 'file', help: 'output file (mode 0600), or - for standard output', required: true }],
    options: [
      { name: 'with-keys', type: 'switch', help: 'include the keys, so that the restored node keeps its identity' },
      {
        name: 'encrypt-to',
        type: 'list',
        value: 'KEY',
        help: 'encrypt to an age public key, age1…',
      },
      {
        name: 'passphrase-file',
        type: 'text',
        value: 'FILE',
        help: 'encrypt with the passphrase in the first line of this file',
      },
      { name: 'force', type: 'switch', help: 'overwrite an existing file' },
      ...QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh backup /var/backups/mindmesh-$(date +%F).gz', 'Back up to a dated file while the node is running'],
      [
        'mindmesh backup mindmesh.gz.age --with-keys --encrypt-to age1…',
        'Include the keys and encrypt to an age recipient',
      ],
    ],
    load: () => import('./backup.ts'),
  },
  {
    name: 'restore',
    summary: 'Restore a backup into a data directory',
    about:
      'Verifies the whole backup first: the checksum, every chain and every signature. A non-empty directory is left unchanged.',
    operands: [{ name: 'file', help: 'backup file, or - for standard input', required: true }],
    options: [DATA_DIR, ...DECRYPT_OPTIONS, ...OUTPUT_OPTIONS, CONFIG_FILE],
    examples: [['mindmesh restore mindmesh.gz --data-dir /var/lib/mindmesh', 'Restore to a new disk']],
    load: () => import('./restore.ts'),
  },
];
