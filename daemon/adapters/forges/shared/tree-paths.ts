import type { Listing } from '#roles/ports/forge/forge.ts';
import type { Tree } from '#roles/ports/forge/trees.ts';

/** Returns the paths of files and symbolic links. */
export function listTreePaths({ entries, cut }: Tree): Listing<string> {
  const items: string[] = [];
  for (const [path, { mode }] of entries) if (mode !== 'submodule') items.push(path);
  return { items, cut };
}
