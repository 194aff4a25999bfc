import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, dirname, join, sep } from 'node:path';
import {
  BACKUP_FILES,
  type BackupFile,
  type BackupFileKind,
  type FileInBackup,
  type LeftOut,
} from '../../protocols/backup.ts';
import { messageOf } from '../../protocols/errors.ts';
import { JOINED_FILE, JOINED_SECRET_FILE } from '../config/joined.ts';
import type { NodePlaces } from '../config/places.ts';
import { isRevocationsFile, ORG_FILES } from '../credentials/org-files.ts';
import { RECORD_FILE } from '../credentials/record.ts';

/** Hashes of the named tokens, inside the data directory. */
export const TOKENS_FILE = 'tokens.json';
/** The self-signed certificate of the dashboard with its key, inside the data directory. */
export const CERTIFICATE_FILE = 'dashboard.pem';

/** A file must fit into one frame. A full list of revocations is far smaller. */
const MAX_FILE_BYTES = 1024 * 1024;

/** Returns where each file of a node lies, apart from the lists of revocations, which are many. */
function pathsOf({ dataDir, orgDir, issuerFile, tokenFile }: NodePlaces) {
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

/** Returns where a file of a backup belongs; undefined if this build does not know it. No backup chooses a path. */
export function placeOf({ kind, name }: FileInBackup, places: NodePlaces): string | undefined {
  if (kind !== 'revocations') return Object.entries(pathsOf(places)).find(([each]) => each === kind)?.[1];
  return isRevocationsFile(name) && basename(name) === name ? join(places.orgDir, name) : undefined;
}

export interface NodeFiles {
  readonly files: readonly BackupFile[];
  readonly leftOut: readonly LeftOut[];
}

/**
 * Reads the files that a restore needs beside the store and the node's key. One that cannot be read, such as a root key
 * of another user, is left out with the reason: it must not cost the backup of everything else.
 */
export async function readNodeFiles(places: NodePlaces, withKeys: boolean): Promise<NodeFiles> {
  // A token that is kept elsewhere is a secret of the configuration.
  const isOwn = ([kind, path]: readonly [string, string]) =>
    kind !== 'admin-token' || path.startsWith(places.dataDir + sep);
  const lists = (await listsOf(places)).map((path) => ['revocations', path] as const);
  const files: BackupFile[] = [];
  const leftOut: LeftOut[] = [];
  for (const [kind, path] of [...Object.entries(pathsOf(places)).filter(isOwn), ...lists]) {
    const file = { kind, name: basename(path) };
    try {
      const { size } = await stat(path);
      if (BACKUP_FILES[kind as BackupFileKind].needsKeys && !withKeys) leftOut.push(file);
      else if (size > MAX_FILE_BYTES) leftOut.push({ ...file, problem: `${path} is larger than 1 MiB` });
      else files.push({ ...file, bytes: await readFile(path) });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') leftOut.push({ ...file, problem: messageOf(error) });
    }
  }
  return { files, leftOut };
}

/** Of two lists with one name, that of the org's folder counts: `org revoke` writes it. */
async function listsOf({ orgDir, issuerFile }: NodePlaces): Promise<readonly string[]> {
  const paths = new Map<string, string>();
  for (const dir of [dirname(issuerFile), orgDir]) {
    const names = await readdir(dir).catch(() => []);
    for (const name of names.filter(isRevocationsFile)) paths.set(name, join(dir, name));
  }
  return [...paths.values()];
}
