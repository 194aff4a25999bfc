import { truncateGraphemes } from '#lib/truncate.ts';
import type { GrepResult, LineMatch } from '#roles/ports/code/git-reader.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { type Redact, splitAtMasks } from '#roles/text/secrets/redact.ts';

/** The name of a secret may be this many lines away from its value. */
const CONTEXT_LINES = 6;
const MAX_TEXT_CHARS = 200;
/** Files that are read and masked at a time. */
const BATCH_FILES = 200;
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
  const readers = new Map(
    [...new Set(matches.map(({ path }) => path))].map((path) => [path, createReader(texts.get(path), mask)]),
  );
  return matches.map(({ path, line }) => ({
    path: mask(path).replaceAll('\n', '<U+000A>'),
    line,
    text: shorten(readers.get(path)?.(line)?.trim() ?? UNREAD_TEXT, sought),
  }));
}

/** Returns a function that masks one line of a file. Masking whole files would take most of the time of a search. */
function createReader(text: string | undefined, mask: Redact, wantedLines = 0): (line: number) => string | undefined {
  if (text === undefined) return () => undefined;
  const lines = text.split('\n');
  if (mayHoldPrivateKey(text) || wantedLines * 2 * CONTEXT_LINES > lines.length) {
    const masked = mask(text).split('\n');
    return (line) => masked[line - 1];
  }
  return (line) => {
    const from = Math.max(0, line - 1 - CONTEXT_LINES);
    return mask(lines.slice(from, line + CONTEXT_LINES).join('\n')).split('\n')[line - 1 - from];
  };
}

interface Search extends Pick<GrepResult, 'matchParts'> {
  readFiles(paths: readonly string[]): Promise<ReadonlyMap<string, string>>;
}

/** Drops the matches that depend on a secret. Otherwise a model could guess it, one character after another. */
export async function dropSecretMatches(
  matches: readonly LineMatch[],
  search: Search,
  redact: Redact,
): Promise<LineMatch[]> {
  const mask = (text: string) => redact(cleanPlain(text).value);
  const files = [...Map.groupBy(matches, ({ path }) => path)];
  const withSecrets: { readonly match: LineMatch; readonly parts: readonly string[] }[] = [];
  for (let from = 0; from < files.length; from += BATCH_FILES) {
    const batch = files.slice(from, from + BATCH_FILES);
    const texts = await search.readFiles(batch.map(([path]) => path));
    for (const [path, inFile] of batch) {
      const readLine = createReader(texts.get(path), mask, inFile.length);
      for (const match of inFile) {
        const line = (readLine(match.line) ?? mask(match.text)).replace(/\r$/, '');
        const parts = splitAtMasks(line);
        if (parts.length > 1 && line !== match.text) withSecrets.push({ match, parts });
      }
    }
  }
  const visible = new Set(await search.matchParts(withSecrets.map(({ parts }) => parts)));
  const dropped = new Set(withSecrets.filter((_, index) => !visible.has(index)).map(({ match }) => match));
  return matches.filter((match) => !dropped.has(match));
}

function shorten(text: string, sought: string): string {
  if (text.length <= MAX_TEXT_CHARS) return text;
  const start = Math.max(0, text.indexOf(sought) - MAX_TEXT_CHARS / 2);
  const shown = truncateGraphemes(text.slice(start, start + 2 * MAX_TEXT_CHARS).toWellFormed(), MAX_TEXT_CHARS);
  return `${start > 0 ? '…' : ''}${shown}${start + shown.length < text.length ? '…' : ''}`;
}
