import { truncate } from '#lib/truncate.ts';
import { MeshError } from '#protocols/errors.ts';
import type { FileEdit, Replacement } from './form.ts';

const MAX_QUOTE_CHARS = 120;

/**
 * Returns the text of a file after an edit. Strict: a search text that is not found, or found more than once, changes
 * nothing, and the error tells the model how to fix the edit.
 * @param current undefined if the file does not exist
 * @throws MeshError `edit-refused`
 */
export function applyEdit(current: string | undefined, { path, code, edits, madeBy }: FileEdit): string {
  const refuse = (problem: string) => new MeshError('edit-refused', { path, problem });
  if (code !== null && edits.length > 0) throw refuse('the change contains both the whole file and edits');
  if (code !== null && madeBy !== undefined) return code;
  if (code !== null) return withLineEndsOf(current ?? '', withTrailingNewline(code));
  if (edits.length === 0) throw refuse('the change contains neither the whole file nor any edits');
  if (current === undefined) throw refuse('the file does not exist: provide its full content as code');
  return edits.reduce(
    (text, edit, index) => replaceOnce(text, edit, (problem) => refuse(`edit ${index + 1}: ${problem}`)),
    current,
  );
}

function replaceOnce(text: string, { search, replace }: Replacement, refuse: (problem: string) => MeshError): string {
  // Files with Windows line endings keep them; models write `\n`.
  const isWindows = text.includes('\r\n') && !search.includes('\r\n');
  const [needle, replacement] = isWindows ? [toCrlf(search), toCrlf(replace)] : [search, replace];
  const index = text.indexOf(needle);
  if (index === -1) throw refuse(`these lines are not in the file: ${quoteExcerpt(search)}`);
  if (text.indexOf(needle, index + 1) !== -1)
    throw refuse(`these lines occur more than once, so include more surrounding lines: ${quoteExcerpt(search)}`);
  if (needle === replacement) throw refuse(`the replacement is identical to the search text: ${quoteExcerpt(search)}`);
  return text.slice(0, index) + replacement + text.slice(index + needle.length);
}

/** A file keeps Windows line endings if most of its lines have them. */
function withLineEndsOf(current: string, text: string): string {
  const count = (end: string) => current.split(end).length - 1;
  return 2 * count('\r\n') > count('\n') ? toCrlf(text) : text;
}

function toCrlf(text: string): string {
  return text.replaceAll(/\r?\n/g, '\r\n');
}

function quoteExcerpt(text: string): string {
  return JSON.stringify(truncate(text, MAX_QUOTE_CHARS));
}

function withTrailingNewline(text: string): string {
  return text === '' || text.endsWith('\n') ? text : `${text}\n`;
}
