import { type Edit, type Hunk, listEdits } from '#roles/text/diff/hunks.ts';
import type { SourceChange } from './diffs.ts';
import { isCode, isStatement } from './source-code.ts';

/** A line as it was before a fix. */
export interface SuspectLine {
  readonly path: string;
  readonly number: number;
  readonly text: string;
}

export interface Suspects {
  /** `changed`: the fix removed or replaced the lines. `nearby`: it only added or moved code next to them. */
  readonly kind: 'changed' | 'nearby';
  readonly lines: readonly SuspectLine[];
}

interface DiffLine extends SuspectLine {
  readonly sign: string;
}

const TOKEN = /[\p{L}\p{N}_]+|[-+*/%<>=!&|^?]+/gu;

/** Returns the lines whose author probably introduced the bug that a fix corrected. */
export function findSuspects(sources: readonly SourceChange[]): Suspects {
  const hunks = sources.flatMap(({ oldPath, hunks }) => hunks.map((hunk) => numberLines(oldPath, hunk)));
  const added = new Set(hunks.flat().flatMap(({ sign, text }) => (sign === '+' ? [text] : [])));
  // A line that the fix adds again was only moved or indented.
  const changed = hunks.flat().filter(({ sign, text }) => sign === '-' && isStatement(text) && !added.has(text));
  return changed.length > 0
    ? { kind: 'changed', lines: changed }
    : { kind: 'nearby', lines: hunks.flatMap(listNeighbours) };
}

function numberLines(path: string, { oldStart, lines }: Hunk): DiffLine[] {
  let next = oldStart;
  return lines
    .filter((line) => !line.startsWith('\\'))
    .map((line) => ({
      path,
      number: line.startsWith('+') ? next : next++,
      sign: line.charAt(0),
      text: line.slice(1).trim().replaceAll(/\s+/g, ' '),
    }));
}

/** Returns the old statements before and after each changed line. */
function listNeighbours(hunk: readonly DiffLine[]): DiffLine[] {
  const isOld = ({ sign, text }: DiffLine) => sign !== '+' && isStatement(text);
  const neighbours = hunk.flatMap(({ sign, text }, index) =>
    sign !== ' ' && isCode(text) ? [hunk.slice(0, index).findLast(isOld), hunk.slice(index).find(isOld)] : [],
  );
  return [...new Set(neighbours)].filter((line) => line !== undefined);
}

/**
 * Whether a change only edited existing lines that a fix edited again, and the fix undid nothing of that edit. Blame
 * names such a change although the bug is usually older, as after a new argument or a renamed variable.
 */
export function isIncidental(change: readonly SourceChange[], fix: readonly SourceChange[]): boolean {
  const listAllEdits = (sources: readonly SourceChange[]) => sources.flatMap(({ hunks }) => hunks.flatMap(listEdits));
  const earlier = listAllEdits(change);
  const pairs = listAllEdits(fix).flatMap((second) => {
    const removed = new Set(second.removed.filter(isStatement).map((line) => line.trim()));
    return earlier
      .filter(({ added }) => added.some((line) => removed.has(line.trim())))
      .map((first) => ({ first, second }));
  });
  return pairs.length > 0 && pairs.every(({ first, second }) => isRewrite(first) && !undoes(second, first));
}

function isRewrite({ removed, added }: Edit): boolean {
  return removed.filter(isStatement).length >= added.filter(isStatement).length;
}

function undoes(second: Edit, first: Edit): boolean {
  const before = countTokenChanges(first);
  return [...countTokenChanges(second)].some(([token, change]) => change * (before.get(token) ?? 0) < 0);
}

/** Returns how much more often each word and operator occurs after an edit. */
function countTokenChanges({ removed, added }: Edit): Map<string, number> {
  const changes = new Map<string, number>();
  const count = (lines: readonly string[], step: number) => {
    for (const token of lines.filter(isCode).join('\n').match(TOKEN) ?? [])
      changes.set(token, (changes.get(token) ?? 0) + step);
  };
  count(removed, -1);
  count(added, 1);
  return changes;
}
