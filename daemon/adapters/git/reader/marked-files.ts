import { decodeText } from '#protocols/settings/text.ts';
import type { LineMatch } from '#roles/ports/code/git-reader.ts';
import { splitLines } from '#roles/text/diff/hunks.ts';
import { readTextFiles } from './blobs.ts';
import type { LocalCommit } from './git-directories.ts';

/**
 * Finds a byte order mark in the C locale, and in UTF-8 also the rest of its line. It has raw bytes, because only a git
 * with PCRE knows their escapes.
 */
export const BYTE_ORDER_MARKS = Buffer.from('^(\xff\xfe|\xfe\xff|\xef\xbb\xbf.*)\n', 'latin1');
const UTF8_MARK = '\uFEFF';

interface MarkedLines {
  readonly lines: readonly LineMatch[];
  /** Texts of the files in UTF-16. */
  readonly decoded: ReadonlyMap<string, string>;
  /** Some of those files exceed the limits of a read. */
  readonly cut: boolean;
}

/**
 * Returns the lines that git misreads because of a byte order mark: all lines in UTF-16, which it treats as binary, and
 * the first line in UTF-8, where the mark stands between `^` and the text.
 * @param marks the matches of `BYTE_ORDER_MARKS` in first lines
 * @throws MeshError `git-failed`
 */
export async function readMarkedLines(
  commit: LocalCommit,
  marks: readonly LineMatch[],
  signal: AbortSignal,
): Promise<MarkedLines> {
  const firstLines = marks.filter(({ text }) => text.startsWith(UTF8_MARK));
  const inUtf16 = marks.filter(({ text }) => !text.startsWith(UTF8_MARK)).map(({ path }) => path);
  const decoded = await readTextFiles(commit, inUtf16, signal, decodeUtf16);
  const lines = [
    ...firstLines.map((mark) => ({ ...mark, text: mark.text.slice(UTF8_MARK.length) })),
    ...[...decoded].flatMap(([path, whole]) => splitLines(whole).map((text, at) => ({ path, line: at + 1, text }))),
  ];
  return { lines, decoded, cut: decoded.size < inUtf16.length };
}

/** A binary file may start like UTF-16. It has no lines. */
function decodeUtf16(blob: Buffer): string {
  const text = decodeText(blob);
  return text.includes('\0') ? '' : text;
}
