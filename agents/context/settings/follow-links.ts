import { resolvePath } from '#lib/resolve-path.ts';
import type { ForgeFile } from '#roles/ports/forge/forge.ts';

const MAX_LINKS = 5;

/** A file with its resolved path, or why it cannot be read. */
export type FollowedFile =
  { readonly path: string; readonly file: ForgeFile } | { readonly problem: 'missing' | 'excluded' | 'broken-link' };

/** Reads a file, or what its symbolic link points to. Every path on the way must be readable. */
export async function followLinks(
  start: string,
  read: (path: string) => Promise<ForgeFile | undefined>,
  isReadable: (path: string) => boolean = () => true,
): Promise<FollowedFile> {
  let path: string | undefined = start;
  for (let links = 0; links <= MAX_LINKS && path !== undefined; links++) {
    if (!isReadable(path)) return { problem: 'excluded' };
    const file = await read(path);
    if (file === undefined) return { problem: links === 0 ? 'missing' : 'broken-link' };
    if (file.linksTo === undefined) return { path, file };
    path = resolveRelativePath(path, file.linksTo);
  }
  return { problem: 'broken-link' };
}

/** Resolves a path that is written in a file. Returns undefined if it leaves the repository. */
export function resolveRelativePath(from: string, relative: string): string | undefined {
  if (/^[/~]/.test(relative)) return undefined;
  return resolvePath(`${from}/..`, relative) || undefined;
}
