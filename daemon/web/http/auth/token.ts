import { randomBytes } from 'node:crypto';
import { link, mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { exists } from '../../../node/config/exists.ts';
import { REAL_FILE_SYSTEM } from '../../../node/config/files.ts';
import { readSecretFile } from '../../../node/config/read-secret.ts';
import type { Secret } from '../../../node/config/secret.ts';
import { generateToken } from './token-store.ts';

const CONFIG_KEY = 'http.auth.tokenFile';

/**
 * Loads the first bearer token of a node, which is created at the first start. If several processes share the file and
 * start together, the first to create it wins and all read the same token.
 * @throws MeshError `secret-unreadable` or `secret-exposed`.
 */
export async function loadToken(file: string): Promise<Secret> {
  if (!(await exists(file))) await createTokenFile(file);
  return readSecretFile(CONFIG_KEY, file, REAL_FILE_SYSTEM, 'password');
}

async function createTokenFile(file: string): Promise<void> {
  try {
    await mkdir(dirname(file), { recursive: true, mode: 0o700 });
    await writeIfAbsent(file, `${generateToken()}\n`);
  } catch (error) {
    throw new MeshError(
      'secret-unreadable',
      { name: CONFIG_KEY, file, problem: errorMessage(error) },
      { cause: error, fix: 'Make the directory writable for this user, or set http.auth.tokenFile to another path.' },
    );
  }
}

/** A hard link is atomic, and never replaces a token that another process created meanwhile. */
async function writeIfAbsent(file: string, text: string): Promise<void> {
  const temporary = `${file}.${process.pid}.${randomBytes(4).toString('hex')}`;
  await writeFile(temporary, text, { mode: 0o600, flag: 'wx', flush: true });
  try {
    await link(temporary, file);
  } catch (error) {
    if (!(await exists(file))) throw error;
  } finally {
    await rm(temporary);
  }
}
