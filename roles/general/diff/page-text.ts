import { cleanPlain } from '../../text/markdown/untrusted.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { fenced } from '../prompts/fence.ts';
import type { DiffPage } from './pages.ts';

/** Limit of each list of files below a page. */
export const FILE_LIST_CHARS = 600;

export interface PageText {
  /** Our own sentences before the page. */
  readonly notes: readonly string[];
  /** Lists of files below the page, by their heading. Names are foreign text, so they are inside the fence. */
  readonly lists: Readonly<Record<string, readonly string[]>>;
  readonly redact: Redact;
}

/** Fences a page of a diff for the model. @param what the name of the fence */
export function pageText(what: string, page: DiffPage, { notes, lists, redact }: PageText): string {
  const below = Object.entries(lists).flatMap(([heading, names]) =>
    names.length === 0 ? [] : [redact(cleanPlain(`${heading}: ${shortList(names)}.`).value)],
  );
  const hidden = [...new Set(page.hidden)].slice(0, 5).join(', ');
  return [
    ...notes,
    ...(hidden === '' ? [] : [`Removed, because people do not see it: ${hidden}.`]),
    fenced(what, [page.text, ...below].filter((part) => part !== '').join('\n\n')),
  ].join('\n');
}

function shortList(names: readonly string[]): string {
  let room = FILE_LIST_CHARS;
  const shown = names.filter((name) => {
    room -= name.length + 2;
    return room >= 0;
  });
  const rest = names.length - shown.length;
  return [...shown, ...(rest > 0 ? [`${rest} more`] : [])].join(', ');
}
