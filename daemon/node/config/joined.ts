import { basename, join } from 'node:path';
import { parseDocument } from 'yaml';
import type { SettingsDocument } from '#protocols/settings/document.ts';
import { getAtPath, setAtPath } from '#protocols/settings/tree.ts';
import type { ConfigFileSystem } from './files.ts';

/** File in `org.dir` with the settings that `mindmesh join` received. Any other source of a key takes precedence. */
export const JOINED_FILE = 'joined.yaml';

/** File in `org.dir` with `mesh.secret`. */
export const JOINED_SECRET_FILE = 'mesh-secret';

const SECRET_FILE_KEY = ['mesh', 'secret', 'file'];

/** Points a joined file, which has an absolute path, to the secret beside it, wherever their directory is now. */
export async function withAdjacentSecret(
  joined: SettingsDocument,
  dir: string,
  files: ConfigFileSystem,
): Promise<SettingsDocument> {
  const written = getAtPath(joined.value, SECRET_FILE_KEY);
  if (typeof written !== 'string' || basename(written) !== JOINED_SECRET_FILE) return joined;
  const file = join(dir, JOINED_SECRET_FILE);
  // An operator may have moved the secret, and edited the path.
  if ((await files.read(file).catch(() => undefined)) === undefined) return joined;
  const value = structuredClone(joined.value);
  setAtPath(value, SECRET_FILE_KEY, file);
  return { ...joined, value };
}

export function setSecretFile(text: string, file: string): string {
  const document = parseDocument(text);
  document.setIn(SECRET_FILE_KEY, file);
  return document.toString();
}
