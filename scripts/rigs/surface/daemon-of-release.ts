import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cached } from '../../shared/cached.ts';
import { checkOut } from './checkout.ts';
import type { Release } from './releases.ts';

/** Returns the daemon of a release, built once per machine. */
export async function daemonOfRelease(
  release: Release,
): Promise<{ readonly command: string; readonly args: readonly string[] }> {
  const folder = await builtFrom(release, 'release', (checkout) => {
    execFileSync(process.execPath, ['scripts/build.ts'], { cwd: checkout, stdio: ['ignore', 'ignore', 'inherit'] });
    return join(checkout, 'dist');
  });
  return { command: process.execPath, args: [join(folder, 'mindmesh.js')] };
}

/**
 * Returns a directory that is built from the files of a release, once per machine and `kind`.
 * @param build returns the directory to keep
 */
export function builtFrom(release: Release, kind: string, build: (checkout: string) => string): Promise<string> {
  return cached(kind, [release], async (part) => {
    using checkout = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-release-'));
    await checkOut(release, checkout.path);
    cpSync(build(checkout.path), part, { recursive: true });
  });
}
