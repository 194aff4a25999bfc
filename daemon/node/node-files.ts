import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, dirname, join, sep } from 'node:path';
import {
  BACKUP_FILES,
  type BackupFile,
  type BackupFileKind,
  type BackupFileRef,
  type OmittedFile,
} from '#protocols/backup.ts';
import { errorMessage } from '#protocols/errors.ts';
import { isRevocationsFile, ORG_FILES } from '../adapters/credentials/org-files.ts';
import { RECORD_FILE } from '../adapters/credentials/record.ts';
import { JOINED_FILE, JOINED_SECRET_FILE } from './config/joined.ts';
import type { NodePaths } from './config/node-paths.ts';

/** Hashes of the named tokens, inside the data directory. */
export const TOKENS_FILE = 'tokens.json';
/** Hashes of the org's browser tokens, inside the data directory. Not backed up: a restore would undo revocations. */
export const SIGN_INS_FILE = 'sign-ins.json';
/** The self-signed certificate of the dashboard with its key, inside the data directory. */
export const CERTIFICATE_FILE = 'dashboard.pem';

/** A file must fit into one frame. A full list of revocations is far smaller. */
const MAX_FILE_BYTES = 1024 * 1024;

/** Returns the path of each file of a node, except the revocation lists, of which there are many. */
function resolveFilePaths({ dataDir, orgDir, issuerFile, tokenFile }: NodePaths) {
  return {
    'root-key': join(orgDir, ORG_FILES.root),
    'issuing-key': issuerFile,
    credential: join(orgDir, ORG_FILES.credential),
    joined: join(orgDir, JOINED_FILE),
    'mesh-secret': join(orgDir, JOINED_SECRET_FILE),
    'known-revocations': join(dataDir, RECORD_FILE),
    tokens: join(dataDir, TOKENS_FILE),
    'admin-token': tokenFile,
    certificate: join(dataDir, CERTIFICATE_FILE),
  } satisfies Record<Exclude<BackupFileKind, 'revocations'>, string>;
}

/**
 * Returns the path to which a file of a backup is restored; undefined for an unknown kind. A backup never
 * dictates a path.
 */
export function resolveRestorePath({ kind, name }: BackupFileRef, paths: NodePaths): string | undefined {
  if (kind !== 'revocations') return Object.entries(resolveFilePaths(paths)).find(([each]) => each === kind)?.[1];
  return isRevocationsFile(name) && basename(name) === name ? join(paths.orgDir, name) : undefined;
}

export interface NodeFiles {
  readonly files: readonly BackupFile[];
  readonly leftOut: readonly OmittedFile[];
}

/**
 * Reads the files that a restore needs besides the store and the node's key. An unreadable one, such as another user's
 * root key, is omitted with the reason, so that it does not fail the whole backup.
 */
export async function readNodeFiles(paths: NodePaths, withKeys: boolean): Promise<NodeFiles> {
  // A token outside the data directory is a configured secret, not a file of the node.
  const isOwn = ([kind, path]: readonly [string, string]) =>
    kind !== 'admin-token' || path.startsWith(paths.dataDir + sep);
  const lists = (await findRevocationLists(paths)).map((path) => ['revocations', path] as const);
  const files: BackupFile[] = [];
  const leftOut: OmittedFile[] = [];
  for (const [kind, path] of [...Object.entries(resolveFilePaths(paths)).filter(isOwn), ...lists]) {
    const file = { kind, name: basename(path) };
    try {
      const { size } = await stat(path);
      if (BACKUP_FILES[kind as BackupFileKind].needsKeys && !withKeys) leftOut.push(file);
      else if (size > MAX_FILE_BYTES) leftOut.push({ ...file, problem: `${path} is larger than 1 MiB` });
      else files.push({ ...file, bytes: await readFile(path) });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') leftOut.push({ ...file, problem: errorMessage(error) });
    }
  }
  return { files, leftOut };
}

/** Of two lists with the same name, the one in the org's directory wins, because `org revoke` writes it. */
async function findRevocationLists({ orgDir, issuerFile }: NodePaths): Promise<readonly string[]> {
  const byName = new Map<string, string>();
  for (const dir of [dirname(issuerFile), orgDir]) {
    const names = await readdir(dir).catch(() => []);
    for (const name of names.filter(isRevocationsFile)) byName.set(name, join(dir, name));
  }
  return [...byName.values()];
}
