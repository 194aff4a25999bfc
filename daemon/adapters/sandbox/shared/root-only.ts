import { execFile } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { PRIVATE_MOUNTS } from './bubblewrap-args.ts';

const PROGRAM_TIMEOUT_MS = 5_000;

/** Returns whether a sandbox can mount the absolute path. A node that runs as root starts commands as another user. */
export async function isReachable(path: string): Promise<boolean> {
  return (await findRootOnlyPart(path)) === undefined;
}

/** Returns the path itself, or else the nearest directory above it, if it keeps out the user of a sandbox. */
export async function findRootOnlyPart(path: string): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return undefined;
  for (let part = path; part !== '/'; part = dirname(part)) {
    if (((await stat(part)).mode & 0o001) === 0) return part;
  }
  return undefined;
}

/** Returns whether this process may mount. Root in a container often may not. */
export async function canMount(): Promise<boolean> {
  const [program, ...args] = PRIVATE_MOUNTS;
  return promisify(execFile)(program, [...args, 'mount', '-t', 'tmpfs', 'none', '/mnt'], {
    timeout: PROGRAM_TIMEOUT_MS,
  }).then(
    () => true,
    () => false,
  );
}
