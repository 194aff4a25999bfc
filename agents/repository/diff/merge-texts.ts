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
  if (ours === undefined || theirs === undefined)
    return { text: formatConflict(left, before, right), isConflict: true };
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
    parts.push(agreed ?? formatConflict(...stretch), before[i] ?? '');
    from = { before: i + 1, left: l + 1, right: r + 1 };
  }
  return { text: parts.join(''), isConflict };
}

/** Whether a marker of `mergeTexts` remains. `=======` alone does not count: it may underline a heading. */
export function hasConflictMarker(text: string): boolean {
  return text.split(/\r?\n/).some((line) => [MARKERS.ours, MARKERS.old, MARKERS.theirs].includes(line));
}

/** Each line keeps its ending. */
function splitLines(text = ''): readonly string[] {
  return text.match(/[^\n]*\n|[^\n]+/g) ?? [];
}

function formatConflict(ours: readonly string[], old: readonly string[], theirs: readonly string[]): string {
  const join = (lines: readonly string[]) => lines.map((line) => (line.endsWith('\n') ? line : `${line}\n`)).join('');
  return `${MARKERS.ours}\n${join(ours)}${MARKERS.old}\n${join(old)}${MARKERS.middle}\n${join(theirs)}${MARKERS.theirs}\n`;
}
