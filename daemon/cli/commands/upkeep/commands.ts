import type { Command } from '../../command.ts';
import { ASKS_DAEMON, CONFIG_FILE, OUTPUT, UNLOCK } from '../options.ts';

const DATA_DIR = {
  name: 'data-dir',
  type: 'text',
  value: 'DIR',
  help: 'data directory; default: the configured one',
} as const;

/** Try webhooks, and look after keys, data and configuration. */
export const UPKEEP_COMMANDS: readonly Command[] = [
  {
    name: 'emit',
    summary: 'sign a payload and send it as GitHub would',
    about:
      'Without --url, the payload goes to the same node as other commands: the configured one (mindmesh.yaml in this folder), else the running `mindmesh dev`, else the service of this machine. Standard input may also be {"id", "name", "payload"}, as @octokit/webhooks has it.',
    operands: [{ name: 'payload', help: 'file with the payload, or - for standard input' }],
    options: [
      { name: 'event', short: 'e', type: 'text', value: 'NAME', help: 'name of the GitHub event, e.g. pull_request' },
      { name: 'delivery', type: 'text', value: 'ID', help: 'delivery id', fallback: 'a new one' },
      { name: 'url', type: 'text', value: 'URL', help: 'address to send the payload to' },
      {
        name: 'node',
        type: 'text',
        value: 'NAME',
        help: 'send to the running `mindmesh dev`, whatever is configured here',
      },
      { name: 'secret-file', type: 'text', value: 'FILE', help: 'file with the webhook secret' },
      { name: 'secret-env', type: 'text', value: 'NAME', help: 'environment variable with the webhook secret' },
      ...OUTPUT,
      CONFIG_FILE,
    ],
    examples: [['mindmesh emit --event pull_request payload.json', 'to the node of this folder, or to the dev mesh']],
    load: () => import('./emit.ts'),
  },
  {
    name: 'keygen',
    summary: "create a node's key if there is none, and print its peer id",
    operands: [{ name: 'file', help: 'key file; default: the configured one' }],
    options: [...OUTPUT, CONFIG_FILE],
    load: () => import('./keygen.ts'),
  },
  {
    name: 'check',
    summary: 'check the whole store of a stopped node',
    options: [
      { name: 'rebuild', type: 'switch', help: 'rebuild every table from the logs, if the logs are sound' },
      { name: 'repair', type: 'switch', help: 'replace a damaged store by what is sound in it; the old one is kept' },
      DATA_DIR,
      ...OUTPUT,
      CONFIG_FILE,
    ],
    load: () => import('./check.ts'),
  },
  {
    name: 'backup',
    summary: 'write everything a running node has to one file',
    about:
      'The file holds the logs as of the call; tables are rebuilt from them. It also holds revocations and named tokens, and with --with-keys the keys of the node and of its org, and its credential: encrypt it then, or protect it like the keys. The command says what it left out.',
    operands: [{ name: 'file', help: 'file to write, mode 0600; - for standard output', required: true }],
    options: [
      { name: 'with-keys', type: 'switch', help: 'include the keys: the restored node is this one, not a new peer' },
      {
        name: 'encrypt-to',
        type: 'list',
        value: 'KEY',
        help: 'encrypt to a public key of age (age1…); may be repeated',
      },
      { name: 'passphrase-file', type: 'text', value: 'FILE', help: 'encrypt with the first line of this file' },
      { name: 'force', type: 'switch', help: 'replace an existing file' },
      ...ASKS_DAEMON,
    ],
    examples: [
      ['mindmesh backup /var/backups/mindmesh-$(date +%F).gz', 'while the node runs'],
      ['mindmesh backup mindmesh.gz.age --with-keys --encrypt-to age1…', 'with keys, for the owner of that key'],
    ],
    load: () => import('./backup.ts'),
  },
  {
    name: 'restore',
    summary: 'restore a backup into a data directory',
    about:
      'The whole backup is checked first: its checksum, every chain, every signature. A directory that is not empty stays unchanged.',
    operands: [{ name: 'file', help: 'the backup, or - for standard input', required: true }],
    options: [DATA_DIR, ...UNLOCK, ...OUTPUT, CONFIG_FILE],
    examples: [['mindmesh restore mindmesh.gz --data-dir /var/lib/mindmesh', 'to a new disk']],
    load: () => import('./restore.ts'),
  },
  {
    name: 'config view',
    summary: 'show every value of the configuration, and where it came from',
    options: [
      { name: 'changed', type: 'switch', help: 'only values that differ from the default' },
      { name: 'running', type: 'switch', help: 'the values of the running daemon' },
      ...ASKS_DAEMON,
    ],
    load: () => import('../config/view.ts'),
  },
  {
    name: 'config validate',
    summary: 'check file, variables and secrets; nothing is started',
    options: [...OUTPUT, CONFIG_FILE],
    load: () => import('../config/validate.ts'),
  },
  {
    name: 'config explain',
    summary: 'explain one key: what it takes, and where its value came from',
    operands: [{ name: 'key', help: 'dotted key, e.g. mesh.port', required: true }],
    options: [...OUTPUT, CONFIG_FILE],
    load: () => import('../config/explain.ts'),
  },
  {
    name: 'config docs',
    summary: 'print the reference of every key, as Markdown',
    load: () => import('../config/docs.ts'),
  },
  {
    name: 'completion',
    summary: 'print a script that completes commands and options in your shell',
    operands: [{ name: 'shell', help: 'your shell', required: true, choices: ['bash', 'zsh', 'fish'] }],
    examples: [
      ['source <(mindmesh completion bash)', 'for this shell'],
      ['mindmesh completion fish > ~/.config/fish/completions/mindmesh.fish', 'permanently'],
    ],
    load: () => import('../../parser/completion.ts'),
  },
  {
    name: 'version',
    summary: 'print the version of this build',
    options: OUTPUT,
    load: () => import('./version.ts'),
  },
];
