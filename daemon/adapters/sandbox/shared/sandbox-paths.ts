import { lstat, readdir, readlink, realpath } from 'node:fs/promises';
import type { SandboxPaths } from './bubblewrap-args.ts';
import { needsRootMount } from './root-only.ts';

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
  return { node, isNodeRootOnly: await needsRootMount(node, 'Node'), roots, etc, hidden: real };
}
