import { mapLineIndexes } from './line-indexes.ts';

export interface MergeSides {
  /** Undefined: the file does not exist there. */
  readonly old: string | undefined;
  readonly ours: string | undefined;
  readonly theirs: string | undefined;
}

export interface MergedText {
  /** Undefined: the file is removed. */
  readonly text: string | undefined;
  readonly isConflict: boolean;
}

export interface Excerpt {
  /** The numbers of its first and last line, counted from 1. */
  readonly first: number;
  readonly last: number;
  readonly text: string;
}

type Lines = readonly string[];

const MARKERS = {
  ours: '<<<<<<< this pull request',
  old: '||||||| before both',
  middle: '=======',
  theirs: '>>>>>>> the base branch',
};

/**
 * Merges two versions of a file by lines, like `diff3 -m`. A file that one side removed and the other changed conflicts.
 * Not `node-diff3`, which has no limit on its work: a large file with repeated lines would block the node for seconds.
 */
export function mergeTexts({ old, ours, theirs }: MergeSides): MergedText {
  if (ours === theirs || theirs === old) return { text: ours, isConflict: false };
  if (ours === old) return { text: theirs, isConflict: false };
  const [before, left, right] = [splitLines(old), splitLines(ours), splitLines(theirs)];
  // An edit that resolves a conflict must match its markers too, so they end as the file's own lines do.
  const lineEnd = (ours ?? theirs)?.includes('\r\n') ? '\r\n' : '\n';
  if (ours === undefined || theirs === undefined)
    return { text: formatConflict([left, before, right], lineEnd), isConflict: true };
  const [inLeft, inRight] = [mapLineIndexes(before, left), mapLineIndexes(before, right)];
  const parts: string[] = [];
  let isConflict = false;
  let from = { before: 0, left: 0, right: 0 };
  // Lines that both sides kept, and the end of the file, divide it into stretches that are merged one by one.
  for (let i = 0; i <= before.length; i++) {
    const [l = left.length, r = right.length] = [inLeft[i], inRight[i]];
    if (l < 0 || r < 0) continue;
    const stretch = [left.slice(from.left, l), before.slice(from.before, i), right.slice(from.right, r)] as const;
    const [mine, base, other] = stretch.map((lines) => lines.join(''));
    const agreed = mine === other || other === base ? mine : mine === base ? other : undefined;
    isConflict ||= agreed === undefined;
    parts.push(agreed ?? formatConflict(stretch, lineEnd), before[i] ?? '');
    from = { before: i + 1, left: l + 1, right: r + 1 };
  }
  return { text: parts.join(''), isConflict };
}

/** Whether a marker of `mergeTexts` remains. `=======` alone does not count: it may underline a heading. */
export function hasConflictMarker(text: string): boolean {
  return splitLines(text).some((line) => findMarker(line) !== undefined);
}

/** Returns the conflicts that remain in a text, with the lines around them. Excerpts that would overlap are joined. */
export function excerptConflicts(text: string, surroundingLines: number): Excerpt[] {
  const lines = splitLines(text);
  const ranges: { from: number; to: number }[] = [];
  let isInside = false;
  for (const [at, line] of lines.entries()) {
    const marker = findMarker(line);
    if (marker === undefined && !isInside) continue;
    isInside = marker !== MARKERS.theirs;
    const [from, to] = [Math.max(0, at - surroundingLines), Math.min(lines.length, at + 1 + surroundingLines)];
    const last = ranges.at(-1);
    if (last !== undefined && from <= last.to) last.to = to;
    else ranges.push({ from, to });
  }
  return ranges.map(({ from, to }) => ({ first: from + 1, last: to, text: lines.slice(from, to).join('') }));
}

function findMarker(line: string): string | undefined {
  const content = line.replace(/\r?\n$/, '');
  return [MARKERS.ours, MARKERS.old, MARKERS.theirs].find((marker) => marker === content);
}

/** Each line keeps its ending. */
function splitLines(text = ''): Lines {
  return text.match(/[^\n]*\n|[^\n]+/g) ?? [];
}

function formatConflict([ours, old, theirs]: readonly [Lines, Lines, Lines], lineEnd: string): string {
  const lines = [MARKERS.ours, ...ours, MARKERS.old, ...old, MARKERS.middle, ...theirs, MARKERS.theirs];
  return lines.map((line) => (line.endsWith('\n') ? line : line + lineEnd)).join('');
}
