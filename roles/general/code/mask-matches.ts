import { truncateGraphemes } from '../../../lib/truncate.ts';
import type { LineMatch } from '../../ports/code/git-reader.ts';
import { cleanPlain } from '../../text/markdown/untrusted.ts';
import type { Redact } from '../../text/secrets/redact.ts';

/** The name of a secret may be this many lines away from its value. */
const CONTEXT_LINES = 6;
export const MAX_TEXT_CHARS = 200;
const UNREAD_TEXT = '[not shown: the file could not be read]';

/** Whether lines of a text may be secret because of a line far above them. */
export function mayHoldPrivateKey(text: string): boolean {
  return text.includes('PRIVATE KEY') || text.includes('Private-Lines');
}

/**
 * Prepares matches for the model: each is masked within its file, and becomes one short line.
 * @param texts the files of the matches, by path
 * @param sought long lines are truncated around this text
 */
export function maskMatches(
  matches: readonly LineMatch[],
  texts: ReadonlyMap<string, string>,
  { redact, sought }: { readonly redact: Redact; readonly sought: string },
): LineMatch[] {
  const mask = (text: string) => redact(cleanPlain(text).value);
  const createReader = (text: string | undefined): ((line: number) => string | undefined) => {
    if (text === undefined) return () => undefined;
    // Masking whole files would take most of the time of a search.
    const isWhole = mayHoldPrivateKey(text);
    const lines = (isWhole ? mask(text) : text).split('\n');
    return (line) => {
      if (isWhole) return lines[line - 1];
      const from = Math.max(0, line - 1 - CONTEXT_LINES);
      return mask(lines.slice(from, line + CONTEXT_LINES).join('\n')).split('\n')[line - 1 - from];
    };
  };
  const readers = new Map(
    [...new Set(matches.map(({ path }) => path))].map((path) => [path, createReader(texts.get(path))]),
  );
  return matches.map(({ path, line }) => ({
    path: mask(path).replaceAll('\n', '<U+000A>'),
    line,
    text: shorten(readers.get(path)?.(line)?.trim() ?? UNREAD_TEXT, sought),
  }));
}

function shorten(text: string, sought: string): string {
  if (text.length <= MAX_TEXT_CHARS) return text;
  const start = Math.max(0, text.indexOf(sought) - MAX_TEXT_CHARS / 2);
  const shown = truncateGraphemes(text.slice(start, start + 2 * MAX_TEXT_CHARS).toWellFormed(), MAX_TEXT_CHARS);
  return `${start > 0 ? '…' : ''}${shown}${start + shown.length < text.length ? '…' : ''}`;
}
