/** One line of a unified diff. `line` is its number in the new version, absent for removed lines. */
export interface DiffLine {
  readonly text: string;
  readonly line?: number;
}

const HUNK_HEADER = /^@@ -\d+(?:,\d+)? \+(\d+)(?:,\d+)? @@/;

/** Parses a patch without file headers, as GitHub returns it. */
export function parseDiffLines(patch: string): readonly DiffLine[] {
  let next: number | undefined;
  return patch.split('\n').map((text) => {
    const begin = HUNK_HEADER.exec(text)?.[1];
    if (begin !== undefined) {
      next = Number(begin);
      return { text };
    }
    if (next === undefined || text.startsWith('-') || text.startsWith('\\')) return { text };
    return { text, line: next++ };
  });
}

/** Returns the lines of the new version that accept comments: those that the diff shows. */
export function findCommentableLines(patch: string): ReadonlySet<number> {
  return new Set(parseDiffLines(patch).flatMap(({ line }) => (line === undefined ? [] : [line])));
}
