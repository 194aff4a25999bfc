import type { FileTree } from '#roles/ports/code/workspace.ts';
import { maskKeys, mayHoldKeys } from '#roles/text/secrets/mask-keys.ts';

/** Returns the path and the text of each file in which a command could find a key. */
export async function readKeyFiles(tree: FileTree, hidden: ReadonlySet<string>): Promise<[string, string][]> {
  const texts = await tree.read(tree.paths.filter((path) => mayHoldKeys(path) && !hidden.has(path)));
  return [...texts].filter(([path, text]) => maskKeys(path, text) !== text);
}
