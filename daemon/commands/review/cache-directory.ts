import { accessSync, constants, mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Returns a private directory in the user's cache, if they have one. Another user's is never used: `sudo` may have kept HOME. */
export function openCacheDirectory(
  { XDG_CACHE_HOME, HOME }: Readonly<Record<string, string | undefined>>,
  name: string,
): string | undefined {
  const base = XDG_CACHE_HOME || HOME;
  if (!base) return undefined;
  const dir = join(base, XDG_CACHE_HOME ? '' : '.cache', 'mindmesh', name);
  try {
    if ((statSync(base, { throwIfNoEntry: false })?.uid ?? process.getuid?.()) !== process.getuid?.()) return undefined;
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    accessSync(dir, constants.W_OK);
    return dir;
  } catch {
    return undefined;
  }
}
