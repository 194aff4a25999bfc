import { execFile } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { MeshError } from '#protocols/errors.ts';
import { MOUNT_POINT, PRIVATE_MOUNTS } from './bubblewrap-args.ts';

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

/**
 * Returns whether root must mount a program for a sandbox.
 * @throws MeshError `sandbox-missing` if that would not help, or is not allowed
 */
export async function needsRootMount(path: string, name: string): Promise<boolean> {
  const closed = await findRootOnlyPart(path);
  if (closed === undefined) return false;
  // A mount changes no mode, and the mount point hides what is below it.
  if (closed !== path && !path.startsWith(`${MOUNT_POINT}/`) && (await canMount())) return true;
  const problem = `commands do not run as root, and only root may access ${closed}, so they cannot run ${name}`;
  const fix = `Install ${name} where every user may read and execute it, such as below /opt, or run mindmesh as another user.`;
  throw new MeshError('sandbox-missing', { problem }, { fix });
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
