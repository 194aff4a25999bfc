import { execFile } from 'node:child_process';
import { chown } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** A user that owns nothing: `nobody` on Linux. */
export const NOBODY = 65_534;

const SCRIPT = fileURLToPath(new URL('powerless-child.ts', import.meta.url));
const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/**
 * Performs an action in a process that is subject to file modes. They do not apply to root, so a child of root switches
 * to `nobody` first.
 * @returns the error; both fields are absent if there was none
 */
export async function tryPowerless(
  deed: 'status' | 'open-store' | 'find-service',
  path: string,
): Promise<{ readonly code?: string; readonly message?: string }> {
  const args = [SCRIPT, deed, path];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: ROOT });
  return JSON.parse(stdout);
}

/** Makes the user of `tryPowerless` the owner of a path. */
export async function giveToPowerless(path: string): Promise<void> {
  if (process.getuid?.() === 0) await chown(path, NOBODY, NOBODY);
}
