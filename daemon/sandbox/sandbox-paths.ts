import { lstat, readdir, readlink, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { SandboxPaths } from './bubblewrap-args.ts';

const ROOTS = ['/bin', '/sbin', '/lib', '/lib32', '/lib64', '/libx32'];

/** Looks up the paths of this machine that a sandbox needs. */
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
  return { node: await realpath(process.execPath), roots, etc, hidden: real };
}

/** Returns the memory that a copy takes: whole pages for each file, and one page for each name. */
export async function estimateTmpfsBytes(dir: string): Promise<number> {
  const PAGE = 4_096;
  let bytes = PAGE;
  for (const entry of await readdir(dir, { withFileTypes: true, recursive: true })) {
    const size = entry.isFile() ? (await stat(join(entry.parentPath, entry.name))).size : 0;
    bytes += PAGE + Math.ceil(size / PAGE) * PAGE;
  }
  return bytes;
}
