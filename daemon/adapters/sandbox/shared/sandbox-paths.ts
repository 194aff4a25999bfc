import { lstat, readdir, readlink, realpath } from 'node:fs/promises';
import { MeshError } from '#protocols/errors.ts';
import { MOUNT_POINT, type SandboxPaths } from './bubblewrap-args.ts';
import { canMount, findRootOnlyPart } from './root-only.ts';

const ROOTS = ['/bin', '/sbin', '/lib', '/lib32', '/lib64', '/libx32'];

/**
 * Looks up the paths of this machine that a sandbox needs.
 * @throws MeshError `sandbox-missing` if a sandbox cannot get Node
 */
export async function resolveSandboxPaths(hidden: readonly string[]): Promise<SandboxPaths> {
  const roots: { path: string; linksTo?: string }[] = [];
  for (const path of ROOTS) {
    const stats = await lstat(path).catch(() => undefined);
    if (stats?.isSymbolicLink() === true) roots.push({ path, linksTo: await readlink(path) });
    else if (stats?.isDirectory() === true) roots.push({ path });
  }
  const real = await Promise.all(hidden.map((path) => realpath(path).catch(() => path)));
  // Distributions keep the settings of each JDK there.
  const etc = (await readdir('/etc').catch(() => [])).filter((name) => /^java(?:-\d+-openjdk)?$/.test(name));
  const node = await realpath(process.execPath);
  const closed = await findRootOnlyPart(node);
  // A mount changes no mode, and the mount point hides what is below it.
  if (closed !== undefined && (closed === node || node.startsWith(`${MOUNT_POINT}/`) || !(await canMount()))) {
    const problem = `commands do not run as root, and only root may access ${closed}, so they cannot run Node`;
    const fix =
      'Install Node where every user may read and execute it, such as below /opt, or run mindmesh as another user.';
    throw new MeshError('sandbox-missing', { problem }, { fix });
  }
  return { node, isNodeRootOnly: closed !== undefined, roots, etc, hidden: real };
}
