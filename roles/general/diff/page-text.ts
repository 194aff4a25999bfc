import { cleanPlain } from '../../text/markdown/untrusted.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { fenceUntrusted } from '../prompts/fence.ts';
import type { DiffPage } from './pages.ts';

/** Limit of each list of files below a page. */
export const MAX_FILE_LIST_CHARS = 600;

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
  return [
    ...notes,
    ...(hidden === '' ? [] : [`Hidden content was removed: ${hidden}.`]),
    fenceUntrusted(fenceName, [page.text, ...fileLists].filter((part) => part !== '').join('\n\n')),
  ].join('\n');
}

export function formatShortList(names: readonly string[]): string {
  let remaining = MAX_FILE_LIST_CHARS;
  const shown = names.filter((name) => {
    remaining -= name.length + 2;
    return remaining >= 0;
  });
  const omitted = names.length - shown.length;
  return [...shown, ...(omitted > 0 ? [`${omitted} more`] : [])].join(', ');
}
