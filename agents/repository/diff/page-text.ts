import { hasUnknownMode } from '#protocols/repositories/file-mode.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { fenceUntrusted } from '../../context/prompts/fence.ts';
import {
  type DiffPage,
  listHiddenFiles,
  listUnreadFiles,
  nextPage,
  type PagedFile,
  type PageOptions,
} from './pages.ts';

/** Limit of each list of files below a page. */
export const MAX_FILE_LIST_CHARS = 600;

/** A smaller page shows nothing useful, so this size is tried even if it seems not to fit. */
const MIN_PAGE_BYTES = 1_200;

/** Fences as much of a change as fits, for a prompt that has only one page. `unread`: the paths not shown in full. */
export function formatChange(
  files: readonly PagedFile[],
  options: PageOptions,
  title = 'the current diff',
): { readonly text: string; readonly unread: readonly string[] } {
  const page = nextPage(files, {}, { ...options, bytes: Math.max(MIN_PAGE_BYTES, options.bytes) });
  const unread = listUnreadFiles(files, page.cursor).map(({ path }) => path);
  const notes = [`This is ${title}, with the line numbers of the new version.`];
  const unreadPaths = new Set(unread);
  const generated = listHiddenFiles(files.filter(({ path }) => !unreadPaths.has(path)));
  const lists = { 'Not shown in full': unread, 'Not shown': generated };
  return { text: formatDiffPage('DIFF', page, { notes, lists, redact: options.redact }), unread };
}

export interface PageTextOptions {
  /** Trusted sentences before the page. */
  readonly notes: readonly string[];
  /** Lists of files below the page, by their heading. File names are untrusted, so they are inside the fence. */
  readonly lists: Readonly<Record<string, readonly string[]>>;
  readonly redact: Redact;
}

/** Fences a page of a diff for the model. */
export function formatDiffPage(fenceName: string, page: DiffPage, { notes, lists, redact }: PageTextOptions): string {
  const fileLists = Object.entries(lists).flatMap(([heading, names]) =>
    names.length === 0 ? [] : [redact(cleanPlain(`${heading}: ${formatShortList(names)}.`).value)],
  );
  const hidden = [...new Set(page.hidden)].slice(0, 5).join(', ');
  // Masked again, because the node may have learned a secret after the patches were prepared.
  const text = redact(page.text);
  return [
    ...notes,
    ...(hidden === '' ? [] : [`Hidden content was removed: ${hidden}.`]),
    fenceUntrusted(fenceName, [text, ...fileLists].filter((part) => part !== '').join('\n\n')),
  ].join('\n');
}

/** For people: the files of which the model could not be told whether they are executable, or links. */
export function listModeCaveats(files: readonly PagedFile[]): string[] {
  const paths = files.filter(hasUnknownMode).map(({ path }) => path);
  if (paths.length === 0) return [];
  return [`File modes were not reviewed, because the forge did not report them: ${formatShortList(paths)}.`];
}

export function formatShortList(names: readonly string[], maxChars = MAX_FILE_LIST_CHARS): string {
  let remaining = maxChars;
  const shown = names.filter((name) => {
    remaining -= name.length + 2;
    return remaining >= 0;
  });
  const omitted = names.length - shown.length;
  return [...shown, ...(omitted > 0 ? [`${omitted} more`] : [])].join(', ');
}
