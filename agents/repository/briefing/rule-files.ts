import type { ForgeFile } from '#roles/ports/forge/forge.ts';
import { formatRemovalNote } from '#roles/text/markdown/removals.ts';
import { cleanSource, stripCode } from '#roles/text/markdown/source.ts';
import { followLinks, resolveRelativePath } from '../../context/settings/follow-links.ts';

export interface RuleFiles {
  /** `name` is the path, and for an imported file also the path of its importer. `origin` starts the imports. */
  readonly files: readonly { readonly name: string; readonly origin: string; readonly text: string }[];
  readonly unread: readonly { readonly name: string; readonly reason: string }[];
}

export const MAX_FILES = 8;
/** Includes imports, and files that repeat another. */
const MAX_VISITS = 30;

export const REASONS = {
  excluded: 'a ! pattern of reviews.paths in .mindmesh.yaml excludes them',
  missing: 'they were not found on the base branch',
  'broken-link': 'their symbolic link does not point to a file in the repository',
  unreadable: 'they are not UTF-8 text, or are larger than a megabyte',
} as const;

/** `@docs/rules.md`, Claude Code's import syntax. The extension distinguishes it from a mention or a package. */
const IMPORT = /(?<!\S)@([\w./~-]{1,200}\.(?:mdc?|txt))(?![\w/-])/g;
/** Git on Windows checks out a symbolic link as a file with its target, and people commit that. */
const BARE_PATH = /^[\w./-]+\.md$/;

/** Reads guideline files, each followed by its imports. Identical texts are returned once. */
export async function readRuleFiles(
  paths: readonly string[],
  read: (path: string) => Promise<ForgeFile | undefined>,
  isReadable: (path: string) => boolean,
  maxFiles = MAX_FILES,
): Promise<RuleFiles> {
  const files: RuleFiles['files'][number][] = [];
  const unread: RuleFiles['unread'][number][] = [];
  const texts = new Set<string>();
  const visited = new Set<string>();
  const skip = (name: string, problem: keyof typeof REASONS) => void unread.push({ name, reason: REASONS[problem] });
  const visit = async (path: string, name: string, origin: string): Promise<void> => {
    if (visited.has(path)) return;
    visited.add(path);
    if (files.length >= maxFiles || visited.size > MAX_VISITS)
      return void unread.push({ name, reason: `the limit is ${maxFiles} files` });
    const found = await followLinks(path, read, isReadable);
    if ('problem' in found) return skip(name, found.problem);
    if (found.file.cut) return skip(name, 'unreadable');
    const { value: text, removed } = cleanSource(found.file.text);
    const note = formatRemovalNote(removed);
    if (texts.has(text)) return;
    texts.add(text);
    const isPath = BARE_PATH.test(text);
    if (!isPath && text.replaceAll(IMPORT, '').trim() !== '')
      files.push({ name, origin, text: note === '' ? text : `${text}\n(${note})` });
    for (const written of isPath ? [text] : listImports(text)) {
      const target = resolveRelativePath(found.path, written);
      if (target === undefined) skip(`${written} (imported by ${path})`, 'missing');
      // A file that is listed in `paths` is visited in its own right.
      else if (!paths.includes(target)) await visit(target, `${target} (imported by ${path})`, origin);
    }
  };
  // `read` caches, so the files that most reviews need are fetched at the same time.
  await Promise.all(paths.filter(isReadable).slice(0, maxFiles).map(read));
  for (const path of paths) await visit(path, path, path);
  return { files, unread };
}

function listImports(text: string): readonly string[] {
  return Array.from(stripCode(text).matchAll(IMPORT), ([, path = '']) => path);
}
