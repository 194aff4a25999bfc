import { AUTOLINK, TAG } from './chunks.ts';
import { matchAt } from './lines.ts';
import { linkTailAt } from './links.ts';

/** Where brackets and runs of backticks of a paragraph close, found in one pass. */
export interface Marks {
  /** Returns the place of the `]` that closes the `[` at a place. */
  closeOf(open: number): number | undefined;
  /** Whether a `[` before it belongs to the `]` at a place. */
  isClose(at: number): boolean;
  /** Returns the place after the code span that begins with `length` backticks at `from`; undefined if they begin none. */
  afterCode(from: number, length: number): number | undefined;
}

export function marksOf(text: string, from: number, to: number): Marks {
  const runs = runsOf(text, from, to);
  const afterCode = codeSpans(runs);
  const afterHtml = rawHtml(text, to);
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
      const begun = open.pop();
      if (begun === undefined) continue;
      closes.set(begun, at);
      ends.add(at);
      // Brackets in a title open and close nothing.
      at = (linkTailAt(text, at + 1, to)?.end ?? at + 1) - 1;
    }
  }
  return { closeOf: (begun) => closes.get(begun), isClose: (at) => ends.has(at), afterCode: codeSpans(runs) };
}

/** Places of the runs of backticks, by their length. Within code a backslash is only that: every run may close. */
function runsOf(text: string, from: number, to: number): ReadonlyMap<number, readonly number[]> {
  const runs = new Map<number, number[]>();
  for (const { index, 0: run } of text.slice(from, to).matchAll(/`+/g)) {
    const places = runs.get(run.length);
    if (places === undefined) runs.set(run.length, [from + index]);
    else places.push(from + index);
  }
  return runs;
}

/** Ask from left to right only: what lies behind is forgotten. */
function codeSpans(runs: ReadonlyMap<number, readonly number[]>): Marks['afterCode'] {
  const passed = new Map<number, number>();
  return (begun, length) => {
    const places = runs.get(length) ?? [];
    let next = passed.get(length) ?? 0;
    while ((places[next] ?? Number.POSITIVE_INFINITY) <= begun) next += 1;
    passed.set(length, next);
    const place = places[next];
    return place === undefined ? undefined : place + length;
  };
}

const SPECIAL = [
  [/<!--/y, '-->'],
  [/<!\[CDATA\[/y, ']]>'],
  [/<\?/y, '?>'],
  [/<![A-Za-z]/y, '>'],
] as const;

/** Returns the place after the raw HTML or the address in angle brackets that begins at a place; undefined if none does. */
function rawHtml(text: string, to: number): (at: number) => number | undefined {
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
    // Looked for once: openings without an end would cost the square of their number.
    absent.add(close);
    return undefined;
  };
}
