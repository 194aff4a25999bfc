import { decodeText } from '../../../protocols/settings/text.ts';
import type { GrepQuery, GrepResult } from '../../../roles/ports/code/git-reader.ts';
import { splitLines } from '../../../roles/text/diff/hunks.ts';
import { readTextFiles } from './blobs.ts';
import type { LocalCommit } from './git-directories.ts';
import { hasEquivalent, matchParts } from './match-parts.ts';

/** Finds the byte order mark in the C locale. It has raw bytes, because only a git with PCRE knows their escapes. */
export const UTF16_MARK = Buffer.from('^(\xff\xfe|\xfe\xff)\n', 'latin1');

/** Searches files in UTF-16, which git treats as binary. @throws MeshError `git-failed` */
export async function grepUtf16(
  commit: LocalCommit,
  paths: readonly string[],
  query: GrepQuery,
  signal: AbortSignal,
): Promise<Required<Pick<GrepResult, 'items' | 'cut' | 'decoded' | 'isCutBySyntax'>>> {
  const decoded = await readTextFiles(commit, paths, signal, decodeUtf16);
  const match = (lines: readonly string[]) =>
    matchParts(
      query,
      lines.map((line) => [line]),
    );
  const items = [...decoded].flatMap(([path, whole]) => {
    const stored = splitLines(whole);
    const visible = stored.map((line) => line.replace(/\r$/, ''));
    // As in other files, `$` matches before a carriage return, and `\r` matches it.
    const [isVisibleMatch, isStoredMatch] = [match(visible), match(stored)];
    return visible.flatMap((text, at) =>
      isVisibleMatch[at] || isStoredMatch[at] ? [{ path, line: at + 1, text }] : [],
    );
  });
  const isCutBySyntax = !hasEquivalent(query) && decoded.values().some(Boolean);
  return { items, decoded, cut: decoded.size < paths.length, isCutBySyntax };
}

/** A binary file may start like UTF-16. It has no lines. */
function decodeUtf16(blob: Buffer): string {
  const text = decodeText(blob);
  return text.includes('\0') ? '' : text;
}
