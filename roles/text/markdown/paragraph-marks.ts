import { AUTOLINK, TAG } from './chunks.ts';
import { matchAt } from './lines.ts';
import { parseLinkTail } from './links.ts';

/** Where brackets and runs of backticks of a paragraph close, found in one pass. */
export interface ParagraphMarks {
  /** Returns the position of the `]` that closes the `[` at a position. */
  closeOf(open: number): number | undefined;
  /** Whether the `]` at a position has a matching `[`. */
  isClose(at: number): boolean;
  /**
   * Returns the position after the code span that starts with `length` backticks at `from`; undefined if they start
   * none.
   */
  afterCode(from: number, length: number): number | undefined;
}

export function scanMarks(text: string, from: number, to: number): ParagraphMarks {
  const runs = indexBacktickRuns(text, from, to);
  const afterCode = createSpanFinder(runs);
  const afterHtml = createHtmlSkipper(text, to);
  const closes = new Map<number, number>();
  const ends = new Set<number>();
  const open: number[] = [];
  for (let at = from; at < to; at++) {
    const character = text[at];
    if (character === '\\') at += 1;
    else if (character === '`') {
      let end = at;
      while (text[end] === '`') end += 1;
      // Code and tags bind tighter than brackets.
      at = (afterCode(at, end - at) ?? end) - 1;
    } else if (character === '<') at = (afterHtml(at) ?? at + 1) - 1;
    else if (character === '[') open.push(at);
    else if (character === ']') {
      const start = open.pop();
      if (start === undefined) continue;
      closes.set(start, at);
      ends.add(at);
      // Brackets in a title open and close nothing.
      at = (parseLinkTail(text, at + 1, to)?.end ?? at + 1) - 1;
    }
  }
  return { closeOf: (start) => closes.get(start), isClose: (at) => ends.has(at), afterCode: createSpanFinder(runs) };
}

/**
 * Positions of the runs of backticks, by their length. Within code a backslash does not escape: every run may close.
 */
function indexBacktickRuns(text: string, from: number, to: number): ReadonlyMap<number, readonly number[]> {
  const runs = new Map<number, number[]>();
  for (const { index, 0: run } of text.slice(from, to).matchAll(/`+/g)) {
    const positions = runs.get(run.length);
    if (positions === undefined) runs.set(run.length, [from + index]);
    else positions.push(from + index);
  }
  return runs;
}

/** Must be called from left to right: earlier positions are skipped for good. */
function createSpanFinder(runs: ReadonlyMap<number, readonly number[]>): ParagraphMarks['afterCode'] {
  const passed = new Map<number, number>();
  return (start, length) => {
    const positions = runs.get(length) ?? [];
    let next = passed.get(length) ?? 0;
    while ((positions[next] ?? Number.POSITIVE_INFINITY) <= start) next += 1;
    passed.set(length, next);
    const position = positions[next];
    return position === undefined ? undefined : position + length;
  };
}

const SPECIAL = [
  [/<!--/y, '-->'],
  [/<!\[CDATA\[/y, ']]>'],
  [/<\?/y, '?>'],
  [/<![A-Za-z]/y, '>'],
] as const;

/** Returns the position after the raw HTML or autolink that starts at a position; undefined if none does. */
function createHtmlSkipper(text: string, to: number): (at: number) => number | undefined {
  const absent = new Set<string>();
  return (at) => {
    const special = SPECIAL.find(([opening]) => matchAt(opening, text, at) !== undefined);
    if (special === undefined) {
      const tag = matchAt(TAG, text, at) ?? matchAt(AUTOLINK, text, at);
      return tag === undefined || at + tag[0].length > to ? undefined : at + tag[0].length;
    }
    const [, close] = special;
    const end = absent.has(close) ? -1 : text.indexOf(close, at + 2);
    if (end >= 0 && end < to) return end + close.length;
    // Searched once: unclosed openings would take quadratic time.
    absent.add(close);
    return undefined;
  };
}
