import type { ErrorEntry } from './entry.ts';

export const STORE_ERRORS = {
  'store-locked': {
    retryable: true,
    http: 503,
    text: 'the data directory {dir} is in use by another process',
    fix: 'Stop the other daemon, or give this one its own data directory.',
  },
  'store-damaged': {
    retryable: false,
    http: 503,
    text: 'the store in {dir} is damaged: {problem}',
    fix: 'Stop the node and run `mindmesh check --repair`. If the repair fails, move the directory aside and start the node: it fetches the org’s logs from its peers.',
  },
  'store-newer': {
    retryable: false,
    http: 503,
    text: 'the store in {dir} has schema version {found}, but this version of mindmesh supports up to {known}',
    fix: 'Upgrade mindmesh to at least the version that wrote the store.',
  },
  'store-write-failed': {
    retryable: false,
    http: 503,
    text: 'a write to {dir} failed: {problem}',
    fix: 'Fix the disk, then restart the daemon. The daemon exits so that it never acknowledges data that is not on disk.',
  },
  'disk-stalled': {
    retryable: true,
    http: 503,
    text: 'the disk of the node has stalled',
    fix: 'Check the volume and its storage server. The node resumes automatically when a write completes. Until then, other nodes with the same roles do its work.',
  },
  'disk-full': {
    retryable: true,
    http: 503,
    text: 'no space left in {dir}',
    fix: 'Free up disk space or enlarge the volume, then start the daemon again.',
  },
  'data-dir-unusable': {
    retryable: false,
    http: 500,
    text: 'cannot use the data directory {dir}: {problem}',
    fix: 'Create the directory, and make sure that this user owns it and can write to it.',
  },
  'key-damaged': {
    retryable: false,
    http: 500,
    text: 'the node key {file} is damaged: {problem}',
    fix: 'Restore the key from a backup. With a new key the node gets a new peer id, which you must add to mesh.peers on the other nodes.',
  },
  'backup-damaged': {
    retryable: false,
    http: 500,
    text: 'the backup {file} is damaged: {problem}',
    fix: 'Use another copy, or an older backup. Nothing was restored.',
  },
  'backup-encrypted': {
    retryable: false,
    http: 500,
    text: 'the backup {file} is encrypted: {problem}',
    fix: 'Pass the age private key with --identity, or the passphrase with --passphrase-file.',
  },
  'backup-newer': {
    retryable: false,
    http: 500,
    text: 'the backup {file} has format version {found}, but this version of mindmesh supports up to {known}',
    fix: 'Upgrade mindmesh to at least the version that created the backup.',
  },
  'file-exists': {
    retryable: false,
    http: 409,
    text: '{file} already exists',
    fix: 'Choose another file name, or overwrite this file with --force.',
  },
  'file-unusable': {
    retryable: false,
    http: 500,
    text: 'cannot use the file {file}: {problem}',
    fix: 'Check the path, the free disk space, and that this user can read and write the file.',
  },
  'data-dir-not-empty': {
    retryable: false,
    http: 409,
    text: 'the data directory {dir} is not empty: it contains {found}',
    fix: 'Use a new or empty directory: existing files are never overwritten.',
  },
  interrupted: {
    retryable: true,
    http: 503,
    text: '{what} was interrupted',
    fix: 'Run the command again. No partial output was left behind.',
  },
} as const satisfies Record<string, ErrorEntry>;
