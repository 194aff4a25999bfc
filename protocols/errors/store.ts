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
    fix: 'Stop the node and run `mindmesh check --repair`. If it cannot repair the store, move the directory away: the node fetches its org’s logs from its peers.',
  },
  'store-newer': {
    retryable: false,
    http: 503,
    text: 'the store in {dir} has schema {found}, this build supports up to {known}',
    fix: 'Run a build at least as new as the one that wrote it.',
  },
  'store-write-failed': {
    retryable: false,
    http: 503,
    text: 'a write to {dir} failed: {problem}',
    fix: 'The process exits, so that it never acknowledges what is not on disk. Fix the disk, then start it again.',
  },
  'disk-full': {
    retryable: true,
    http: 503,
    text: 'no space left in {dir}',
    fix: 'Free space or enlarge the volume, then start the daemon again.',
  },
  'data-dir-unusable': {
    retryable: false,
    http: 500,
    text: 'the data directory {dir} cannot be used: {problem}',
    fix: 'Create it, owned by this user and writable.',
  },
  'key-damaged': {
    retryable: false,
    http: 500,
    text: 'the node key {file} is damaged: {problem}',
    fix: 'Restore it from a backup. Without it, this node is a new peer, and its peers must list it again.',
  },
  // backup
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
    text: 'the backup {file} has format {found}, this build supports up to {known}',
    fix: 'Run a build at least as new as the one that created it.',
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
    text: 'the file {file} cannot be used: {problem}',
    fix: 'Check the path, the free space, and that this user may read and write the file.',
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
    fix: 'No partial output was left behind; run it again.',
  },
} as const satisfies Record<string, ErrorEntry>;
