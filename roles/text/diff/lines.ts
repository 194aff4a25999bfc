/** One line of a unified diff, with its numbers in the versions that have it. */
export interface DiffLine {
  readonly text: string;
  readonly line?: number;
  readonly oldLine?: number;
}

interface HunkHeader {
  readonly oldStart: number;
  readonly oldCount: number;
  readonly newStart: number;
  readonly newCount: number;
  readonly heading: string;
}

const HEADER = /^@@ -(\d+)(?:,(\d+))? \+(\d+)(?:,(\d+))? @@(.*)$/s;

/** Reads one line. Undefined if it is no header. */
export function parseHunkHeader(text: string): HunkHeader | undefined {
  const [, oldStart, oldCount = 1, newStart = 0, newCount = 1, heading = ''] = HEADER.exec(text) ?? [];
  if (oldStart === undefined) return undefined;
  return { oldStart: +oldStart, oldCount: +oldCount, newStart: +newStart, newCount: +newCount, heading };
}

/** Splits only after LF, as git does: a line may contain a carriage return. */
export function splitHunks(patch: string): string[] {
  return patch.replace(/\n$/, '').split(/\n(?=@@ )/);
}

/** Parses the patch of one file. Lines before its first hunk have no numbers. */
export function parseDiffLines(patch: string): readonly DiffLine[] {
  let next: { oldStart: number; newStart: number } | undefined;
  return patch.split('\n').map((text) => {
    const header = parseHunkHeader(text);
    next = header ?? next;
    if (header !== undefined || next === undefined || text.startsWith('\\')) return { text };
    if (text.startsWith('-')) return { text, oldLine: next.oldStart++ };
    return { text, line: next.newStart++, oldLine: text.startsWith('+') ? undefined : next.oldStart++ };
  });
}

/** Returns the lines of the new version that accept comments: those that the diff shows. */
export function findCommentableLines(patch: string): ReadonlySet<number> {
  return new Set(parseDiffLines(patch).flatMap(({ line }) => (line === undefined ? [] : [line])));
}
