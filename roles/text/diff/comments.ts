import { sumBy } from '#lib/sum.ts';
import { listEdits, parseHunks } from './hunks.ts';

/** Without a space, `#if`, `//go:build` and `*pointer` are code. So is whatever follows the end of a comment. */
const COMMENT = /^(?!.*\*\/.)(?:(?:\/\/+|#|\*)(?: |$)|\/\*|\*\/|$)/;

/** Whether a line is blank or only a comment. */
export function isCommentLine(line: string): boolean {
  return COMMENT.test(line.trim());
}

/** False if the patch moves the start or the end of a block comment, which disables or enables code. */
export function changesOnlyComments(patch = ''): boolean {
  const countOpenBlocks = (lines: readonly string[]) =>
    sumBy(lines, (line) => Number(line.trim().startsWith('/*')) - Number(line.includes('*/')));
  const edits = parseHunks(patch)?.flatMap(listEdits) ?? [];
  return (
    edits.length > 0 &&
    edits.every(
      ({ removed, added }) =>
        [...removed, ...added].every(isCommentLine) && countOpenBlocks(removed) === countOpenBlocks(added),
    )
  );
}
