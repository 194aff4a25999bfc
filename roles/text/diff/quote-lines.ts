import { truncate } from '#lib/truncate.ts';
import type { ReviewFinding } from '#protocols/api/review.ts';

const NEIGHBOUR_LINES = 1;
const MAX_CODE_LINES = 40;
const MAX_LINE_CHARS = 400;

/** Returns lines of a file with their context; undefined if the file has fewer lines. */
export function quoteLines(text: string, from: number, to: number): ReviewFinding['code'] {
  const all = text.replace(/\r?\n$/, '').split(/\r?\n/);
  if (from > all.length) return undefined;
  const firstLine = Math.max(1, from - NEIGHBOUR_LINES);
  const lines = all.slice(firstLine - 1, to + NEIGHBOUR_LINES).slice(0, MAX_CODE_LINES);
  return { firstLine, lines: lines.map((line) => truncate(line, MAX_LINE_CHARS)) };
}
