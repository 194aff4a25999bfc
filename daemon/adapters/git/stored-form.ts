import { isUtf8 } from 'node:buffer';
import type { Git } from './git.ts';
import { readBlobs } from './reader/blobs.ts';
import type { TreeFile } from './shallow-clone.ts';

/**
 * Returns why committing UTF-8 text at a path would damage the file, as words that follow the path in a sentence.
 * @param file the committed file, if there is one
 */
export async function findWriteObstacle(
  git: Git,
  { path, file }: { readonly path: string; readonly file?: TreeFile },
  maxBytes: number,
): Promise<string | undefined> {
  // Git fails on a path outside the repository, and nothing can be written there.
  if (/(^|\/)\.{0,2}(\/|$)|\0/.test(path)) return undefined;
  const attributes = await git.run(['check-attr', '-z', 'filter', 'working-tree-encoding', '--', path]);
  const [, , filter, , , encoding = ''] = attributes.split('\0');
  if (filter === 'lfs') return 'is stored in Git LFS';
  if (!/^(unspecified|unset|utf-?8|)$/i.test(encoding)) return 'has a working-tree-encoding in .gitattributes';
  if (file === undefined) return undefined;
  if (file.bytes > maxBytes) return `has more than ${maxBytes} bytes`;
  const blobs = [...(await readBlobs(git, [file])).values()];
  return blobs.every((blob) => isUtf8(blob) && !blob.includes(0)) ? undefined : 'is not UTF-8 text';
}

/** Undoes what `eol=crlf` did at checkout, because committing that would change every line of a file. */
export async function restoreLineEnds<T extends { readonly path: string; readonly text: string | null }>(
  git: Git,
  files: readonly T[],
): Promise<readonly T[]> {
  if (!files.some(({ text }) => text?.includes('\r\n'))) return files;
  const entries = (await git.run(['ls-files', '-z', '--eol'])).split('\0');
  const converted = new Set(entries.map((entry) => /^i\/lf [^\t]*eol=crlf *\t(.+)$/s.exec(entry)?.[1]));
  return files.map((file) =>
    converted.has(file.path) ? { ...file, text: file.text?.replaceAll('\r\n', '\n') ?? null } : file,
  );
}
