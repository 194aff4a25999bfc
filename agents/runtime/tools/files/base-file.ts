import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { revertPatch, splitLines } from '#roles/text/diff/hunks.ts';
import type { FileView } from '../../../context/task/file-view.ts';
import { lacksPatch } from '../../../repository/diff/changed-files.ts';
import type { FileContext } from './file-tool.ts';

/** Returns a file as it was before the change, by its old or its new path. */
export async function readBaseFile(path: string, { files, isReadable }: FileContext): ReturnType<FileView['read']> {
  const { items, cut } = await files.listChanges();
  const unknown = {
    refusal: `The version of ${path} before the change is unavailable: there is no usable diff.`,
    isUnreadable: true,
  };
  const file =
    items.find((each) => each.previousPath === path && each.status === 'renamed') ??
    items.find((each) => each.path === path);
  if (file === undefined) return cut ? unknown : files.read(path);
  if (!isReadable(file.previousPath ?? file.path) || !isReadable(file.path))
    return { refusal: `${path} was renamed from or to an excluded path.` };
  if (file.status === 'added') return { refusal: `The change adds ${path}.` };
  if (file.isBinary) return { refusal: `${path} is not a text file.`, isUnreadable: true };
  const head = file.status === 'removed' ? { text: '' } : await files.read(file.path);
  // The refusal would repeat a path that an untrusted author chose.
  if (head === undefined || 'refusal' in head) return (file.path === path && head) || unknown;
  const text = revertChange(file, head.text);
  return text === undefined ? unknown : { ...head, text };
}

/**
 * Returns the text of a file at the merge base, which the forge does not name and a shallow clone lacks. Undefined if
 * the patch is missing or does not match the new text.
 */
export function revertChange(file: ChangedFile, text: string): string | undefined {
  const { patch } = file;
  if (patch === undefined) return lacksPatch(file) || file.isBinary ? undefined : text;
  const old = revertPatch(patch, splitLines(text))
    ?.map((line) => `${line}\n`)
    .join('');
  // A patch that reaches the end of the file marks each side that has no final line break.
  const lacksFinalBreak = patch.includes('\n\\') ? /\n[- ][^\n]*\n\\/.test(patch) : /[^\n]$/.test(text);
  return lacksFinalBreak ? old?.slice(0, -1) : old;
}
