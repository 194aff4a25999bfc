import type { Forge } from '../../ports/forge/forge.ts';
import { revertPatch, splitLines } from '../code/hunks.ts';
import type { SearchRefusal } from '../context/code-search.ts';
import type { ToolContext } from '../context/tool-context.ts';
import { lacksPatch } from '../diff/changed-files.ts';
import { listAllChangedFiles } from './whole-change.ts';

export interface FileText {
  readonly text: string;
  /** The file is a symbolic link, and the text its target, as in a diff. The target may be excluded. */
  readonly isLink?: true;
}

export async function readHeadFile(
  path: string,
  { repository, ref, signal }: ToolContext,
  forge: Forge,
): Promise<FileText | SearchRefusal> {
  const file = await forge.file({ repository, path, ref }, signal);
  if (file === undefined) return { refusal: `There is no file ${path}.` };
  if (file.linksTo !== undefined) return { text: file.linksTo, isLink: true };
  if (file.cut) return { refusal: `${path} is not a text file, or is larger than 1 MB.` };
  return { text: file.text };
}

/**
 * Returns a file as it was before the change, by its old or its new path. Reverting its patch gives the version at the
 * merge base, which the forge does not name and a shallow clone lacks.
 * @param isReadable must hold for both paths of a renamed file
 */
export async function readBaseFile(
  path: string,
  toolContext: ToolContext,
  { forge, isReadable }: { readonly forge: Forge; readonly isReadable: (path: string) => boolean },
): Promise<FileText | SearchRefusal> {
  const { items, cut } = await listAllChangedFiles(toolContext, forge);
  const unknown = {
    refusal: `The version of ${path} before the change is unavailable: the forge returned no usable diff.`,
  };
  const file =
    items.find((each) => each.previousPath === path && each.status === 'renamed') ??
    items.find((each) => each.path === path);
  if (file === undefined) return cut ? unknown : readHeadFile(path, toolContext, forge);
  const oldPath = file.previousPath ?? file.path;
  if (!isReadable(oldPath) || !isReadable(file.path))
    return { refusal: `${path} was renamed from or to an excluded path.` };
  if (file.status === 'added') return { refusal: `The change adds ${path}.` };
  if (file.isBinary) return { refusal: `${path} is not a text file.` };
  if (lacksPatch(file)) return unknown;
  const head = file.status === 'removed' ? { text: '' } : await readHeadFile(file.path, toolContext, forge);
  // The refusal would repeat a path that an untrusted author chose.
  if ('refusal' in head) return file.path === path ? head : unknown;
  if (file.patch === undefined) return head;
  const lines = revertPatch(file.patch, splitLines(head.text));
  return lines === undefined ? unknown : { text: lines.map((line) => `${line}\n`).join('') };
}
