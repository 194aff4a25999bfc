import { truncate } from '#lib/truncate.ts';
import { MeshError } from '#protocols/errors.ts';
import { REPLACEMENT_CHARACTER } from '#protocols/settings/text.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { mapLineIndexes } from '../../repository/diff/line-indexes.ts';
import type { FileEdit, Replacement } from './form.ts';

const MAX_QUOTE_CHARS = 120;
const BYTE_ORDER_MARK = '\uFEFF';
const LINE_END = /\r?\n$/;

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
  const written = [code ?? '', ...edits.map(({ replace }) => replace)];
  if (written.some((text) => text.includes(REPLACEMENT_CHARACTER)) && !current?.includes(REPLACEMENT_CHARACTER))
    throw refuse('U+FFFD stands for bytes that are not UTF-8, which you cannot copy. If you mean U+FFFD, escape it');
  if (code !== null) return current ? rewrite(current, code) : withTrailingNewline(code);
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

/**
 * Replaces a whole file, and keeps what the model cannot see: the byte order mark, the absence of a final newline, and
 * the ending and the invisible characters of each line that it repeats.
 */
function rewrite(current: string, code: string): string {
  const mark = current.startsWith(BYTE_ORDER_MARK) && !code.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK : '';
  const old = current.slice(mark.length).split(/(?<=\n)/);
  const lines = withLineEndsOf(current, withTrailingNewline(code)).split(/(?<=\n)/);
  const indexes = mapLineIndexes(
    lines.map((line) => line.replace(LINE_END, '')),
    old.map((line) => cleanPlain(line.replace(LINE_END, '')).value),
  );
  const kept = lines.map((line, at) => {
    const same = old[indexes[at] ?? -1] ?? line;
    return same.endsWith('\n') ? same : same + (LINE_END.exec(line)?.[0] ?? '');
  });
  const text = code === '' ? '' : mark + kept.join('');
  return current.endsWith('\n') ? text : text.replace(LINE_END, '');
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
