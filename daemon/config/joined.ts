import { basename } from 'node:path';
import { parseDocument } from 'yaml';

/** File in `org.dir` with the settings that `mindmesh join` received. Any other source of a key takes precedence. */
export const JOINED_FILE = 'joined.yaml';

/** File in `org.dir` with `mesh.secret`. */
export const JOINED_SECRET_FILE = 'mesh-secret';

/** Rewrites a joined file whose directory has moved: it refers to the secret by an absolute path. */
export function withSecretFile(text: string, file: string): string {
  const document = parseDocument(text);
  const key = ['mesh', 'secret', 'file'];
  const current = document.errors.length === 0 ? document.getIn(key) : undefined;
  if (typeof current !== 'string' || current === file || basename(current) !== JOINED_SECRET_FILE) return text;
  document.setIn(key, file);
  return document.toString();
}
