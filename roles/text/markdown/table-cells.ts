import { CONTAINERS, findNextLine, matchAt } from './lines.ts';

const DELIMITERS = /\|?[ \t]*:?-+:?[ \t]*(?:\|[ \t]*:?-+:?[ \t]*)*\|?[ \t]*(?=\n|$)/y;

/**
 * Returns the number of columns of the table whose header is the line at `from`; undefined if that is not a table
 * header (GFM 4.10).
 */
export function countTableColumns(text: string, from: number): number | undefined {
  const second = findNextLine(text, from);
  const begin = second + (matchAt(CONTAINERS, text, second)?.[0].length ?? 0);
  const [delimiters] = matchAt(DELIMITERS, text, begin) ?? [];
  if (delimiters?.includes('|') !== true) return undefined;
  const columns = findCellStarts(text, begin, begin + delimiters.length).length;
  const head = findCellStarts(text, from + (matchAt(CONTAINERS, text, from)?.[0].length ?? 0), second);
  return head.length === columns ? columns : undefined;
}

/** Returns where the excess cells of a row start: GitHub does not render them. `to` is the end of the row's line. */
export function findExtraCells(text: string, from: number, to: number, columns: number): number {
  const cells = findCellStarts(text, from + (matchAt(CONTAINERS, text, from)?.[0].length ?? 0), to);
  return cells[columns] ?? to;
}

/** Start positions of the cells of a row, including the leading pipe. */
function findCellStarts(text: string, from: number, to: number): number[] {
  const cells = [from];
  let last = from;
  for (let at = text[from] === '|' ? from + 1 : from; at < to; at++) {
    const character = text[at] ?? '';
    if (character === '|') cells.push(at);
    if (character.trim() !== '') last = at;
    if (character === '\\') at += 1;
  }
  // A pipe at the end begins no cell.
  return cells.length > 1 && cells.at(-1) === last ? cells.slice(0, -1) : cells;
}
