import type { Option } from '../command.ts';
import { FORMATS } from '../output/rendering.ts';

/** Options that several commands share. */

export const CONFIG_FILE: Option = {
  name: 'config',
  type: 'text',
  value: 'FILE',
  help: 'configuration file',
  fallback: 'mindmesh.yaml',
};

export const OUTPUT_OPTIONS: readonly Option[] = [
  { name: 'output', short: 'o', type: 'text', choices: FORMATS, help: 'output format', fallback: 'table' },
];

const WATCH_OPTIONS: readonly Option[] = [
  { name: 'watch', short: 'w', type: 'switch', help: 'watch for changes until Ctrl-C' },
  { name: 'interval', type: 'text', value: 'TIME', help: 'polling interval for --watch', fallback: '2s' },
];

export const DAEMON_OPTIONS: readonly Option[] = [
  { name: 'socket', type: 'text', value: 'PATH', help: 'Unix socket of the daemon' },
  { name: 'node', type: 'text', value: 'NAME', help: 'node of the running `mindmesh dev`', fallback: 'orchestrator' },
  {
    name: 'api-url',
    type: 'text',
    value: 'URL',
    help: 'URL of a remote daemon',
    fallback: '$ORCHESTRATOR_API_URL',
  },
  CONFIG_FILE,
];

export const QUERY_OPTIONS: readonly Option[] = [...OUTPUT_OPTIONS, ...DAEMON_OPTIONS];
export const WATCHABLE_QUERY_OPTIONS: readonly Option[] = [...OUTPUT_OPTIONS, ...WATCH_OPTIONS, ...DAEMON_OPTIONS];

export const LIMIT = {
  name: 'limit',
  short: 'n',
  type: 'number',
  value: 'N',
  help: 'maximum number of results',
  fallback: '100',
} as const;

export const CURSOR: Option = {
  name: 'cursor',
  type: 'text',
  value: 'CURSOR',
  help: 'fetch the next page, using the cursor of the previous one',
};

export const GENERAL: Option = {
  name: 'general',
  type: 'text',
  value: 'NAME',
  help: 'filter by general',
  listedBy: 'generals',
};

export const REPOSITORY = {
  name: 'repository',
  type: 'text',
  value: 'OWNER/NAME',
  help: 'filter by repository',
} as const;

export const BY = {
  name: 'by',
  type: 'text',
  value: 'NAME',
  help: 'name to record as the actor',
  fallback: '$USER',
} as const;

/** Options for decrypting a backup. */
export const DECRYPT_OPTIONS: readonly Option[] = [
  { name: 'identity', type: 'text', value: 'FILE', help: 'age private key file to decrypt the backup' },
  { name: 'passphrase-file', type: 'text', value: 'FILE', help: 'passphrase file to decrypt the backup' },
];

export const SEEN = {
  name: 'seen',
  type: 'text',
  value: 'STATE',
  help: 'fail if the state is no longer this one, e.g. open (the default in a terminal)',
} as const;
