import { KEY_MASK } from '#protocols/secrets/replace-secrets.ts';
import type { ChangedFile, ForgeFile } from '#roles/ports/forge/forge.ts';
import { classifyUnnamed } from '#roles/text/diff/rank.ts';
import type { GatedFile } from '../gate/gate-changes.ts';

/** Each costs a request to the forge. */
export const MAX_MOVED_FILES = 100;

/**
 * Presents the files that were moved or copied from an excluded path as added. Their patches have lines of the excluded
 * file, and no review has read the lines that stayed the same. One that cannot be read has no patch, and counts as unread.
 * @param read returns a file at the head
 */
export async function replaceExcludedOrigins(
  files: readonly ChangedFile[],
  isReadable: (path: string) => boolean,
  read: (path: string) => Promise<ForgeFile | undefined>,
): Promise<ChangedFile[]> {
  const replaced: ChangedFile[] = [];
  let reads = 0;
  for (const file of files) {
    const { path, previousPath, isBinary, isNamed, mode } = file;
    const added = {
      path,
      status: 'added',
      additions: file.additions,
      deletions: 0,
      ...(mode && { mode }),
      ...(isNamed && { isNamed }),
    } as const;
    if (previousPath === undefined || isReadable(previousPath)) replaced.push(file);
    else if (isBinary) replaced.push({ ...added, isBinary });
    else {
      const found = classifyUnnamed(file) === undefined && reads++ < MAX_MOVED_FILES ? await read(path) : undefined;
      replaced.push({ ...added, ...(found === undefined || found.cut ? { isOmitted: true } : toPatch(found.text)) });
    }
  }
  return replaced;
}

function toPatch(text: string): Pick<GatedFile, 'additions' | 'patch' | 'hasMaskedAddition'> {
  if (text === '') return { additions: 0 };
  const lines = text.replace(/\n$/, '').split('\n');
  const patch = [`@@ -0,0 +1,${lines.length} @@`, ...lines.map((line) => `+${line}`)].join('\n');
  return { additions: lines.length, patch, ...(text.includes(KEY_MASK) && { hasMaskedAddition: true }) };
}
