import { basename } from 'node:path';
import { parseDocument } from 'yaml';

/** File in `org.dir` with the settings that `mindmesh join` received. Any other source of a key takes precedence. */
export const JOINED_FILE = 'joined.yaml';

/** File in `org.dir` with `mesh.secret`. */
export const JOINED_SECRET_FILE = 'mesh-secret';

const SECRET_FILE_KEY = ['mesh', 'secret', 'file'];

/** Rewrites a joined file whose directory has moved: it refers to the secret by an absolute path. */
export function withSecretFile(text: string, file: string): string {
  const document = parseDocument(text);
  const current = document.errors.length === 0 ? document.getIn(SECRET_FILE_KEY) : undefined;
  if (typeof current !== 'string' || current === file || basename(current) !== JOINED_SECRET_FILE) return text;
  return setSecretFile(text, file);
}

export function setSecretFile(text: string, file: string): string {
  const document = parseDocument(text);
  document.setIn(SECRET_FILE_KEY, file);
  return document.toString();
}
