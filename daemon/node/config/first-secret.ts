import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { JOINED_FILE, JOINED_SECRET_FILE, setSecretFile } from './joined.ts';
import { writeFileAtomic } from './write-file.ts';

const HEADER = '# Written when the first node joined this one. mindmesh.yaml overrides it.\n';

/**
 * Generates `mesh.secret` for an issuer that has none, and stores it where `mindmesh join` does, so that the next start
 * and backups find it. A secret that is left in the directory is replaced: former members may know it.
 */
export async function createFirstSecret(dir: string): Promise<string> {
  const secret = randomBytes(32).toString('hex');
  const secretFile = join(dir, JOINED_SECRET_FILE);
  const file = join(dir, JOINED_FILE);
  const text = await readFile(file, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return HEADER;
    throw error;
  });
  await writeFileAtomic(secretFile, `${secret}\n`);
  await writeFileAtomic(file, setSecretFile(text, secretFile));
  return secret;
}
