import { filterInTurns } from '#lib/turns.ts';
import { KEY_MASK } from '#protocols/secrets/replace-secrets.ts';
import type { FileTree } from '#roles/ports/code/workspace.ts';
import { isKeyFile } from '#roles/text/secrets/key-files.ts';
import type { KeyFile } from '#roles/text/secrets/known-keys.ts';
import { maskKeys, mayHoldKeys } from '#roles/text/secrets/mask-keys.ts';

/** Returns each file in which a command could find a key. A mask stands for a key file that is too large to be read. */
export async function readKeyFiles(tree: FileTree): Promise<KeyFile[]> {
  const paths = tree.paths.filter(mayHoldKeys);
  const texts = await tree.read(paths);
  const unread = paths.filter((path) => isKeyFile(path) && !texts.has(path));
  return [
    ...(await filterInTurns(texts, ([path, text]) => maskKeys(path, text) !== text)),
    ...unread.map((path): KeyFile => [path, KEY_MASK]),
  ];
}
