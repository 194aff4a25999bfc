import { CONTAINERS, matchAt, nextLine } from './lines.ts';

const DELIMITERS = /\|?[ \t]*:?-+:?[ \t]*(?:\|[ \t]*:?-+:?[ \t]*)*\|?[ \t]*(?=\n|$)/y;

/** Returns how many columns the table has whose head is the line at `from`; undefined if that is no head of a table (GFM 4.10). */
export function columnsAt(text: string, from: number): number | undefined {
  const second = nextLine(text, from);
  const begin = second + (matchAt(CONTAINERS, text, second)?.[0].length ?? 0);
  const [delimiters] = matchAt(DELIMITERS, text, begin) ?? [];
  if (delimiters?.includes('|') !== true) return undefined;
  const columns = cellsOf(text, begin, begin + delimiters.length).length;
  const head = cellsOf(text, from + (matchAt(CONTAINERS, text, from)?.[0].length ?? 0), second);
  return head.length === columns ? columns : undefined;
}

/** Returns where the cells of a row begin that have no column: GitHub does not show them. `to` is the end of the row's line. */
export function extraCellsAt(text: string, from: number, to: number, columns: number): number {
  const cells = cellsOf(text, from + (matchAt(CONTAINERS, text, from)?.[0].length ?? 0), to);
  return cells[columns] ?? to;
}

/** Places where the cells of a row begin, the pipe before them included. */
function cellsOf(text: string, from: number, to: number): number[] {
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
