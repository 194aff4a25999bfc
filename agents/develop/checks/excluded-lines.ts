// Removes from the output of tools what they print about excluded files.

import { isPathReadable } from '#roles/text/patterns/selection.ts';

const ABOUT_MARK = '[a line about an excluded file]';
const QUOTE_MARK = '[lines quoted from an excluded file]';

/** A line number after a path: `a.c:2`, `a.ts(2,`, and Python's `"a.py", line 2`. */
const POSITION = /\w(?::\d|\(\d+[,)]|", line \d)/;
/** A line that starts with a position, as in a diagnostic or a stack trace. */
const LEADING_POSITION =
  /^\s*(?:(?:-->|:::|❯) |at [^(]{0,300}\(|at |File ")?[\w@./-]{1,300}\.\w+(?::\d|\(\d+[,)]|", line \d)/;
/** A line of a code frame, with its number and a bar; of a suggested edit; or an empty or omitted one. */
const GUTTER = /^(?:>? *(?:\d+|\.{3})?) *(?:> *\d+ *)?[|│]|^ *\d+ [-+~] |^ *(?:\d+|\.{3}) *$/;
/** Points at the line above, which is therefore source. */
const UNDERLINE = /^\s*[\^~][\^~\s]*$/;
/** A frame of pytest ends with its position. That of a chained exception has no start of its own. */
const FRAME_START = /^(?:_{1,200} .* _{1,200}|(?:_ ){3,}_? ?)$/;
const FRAME_END = /^\S+\.py:\d+:(?: \w*)?$/;
/** Enough for the deepest indentation and the start of a line. Longer lines would slow the patterns down. */
const MAX_EXAMINED_CHARS = 500;

/** Replaces each line that names an excluded file, and the source that is quoted with it. */
export function hideExcludedLines(text: string, patterns: readonly string[]): string {
  const exclusions = patterns.filter((pattern) => pattern.startsWith('!'));
  if (exclusions.length === 0) return text;
  const lines = text.split('\n');
  const isAbout = lines.map(createLineTest(exclusions));
  const starts = lines.map((line) => line.slice(0, MAX_EXAMINED_CHARS).trimEnd());
  const quoted = new Set<number>();
  for (const [at, line] of starts.entries()) {
    if (!isAbout[at] || !POSITION.test(line)) continue;
    for (const each of listQuotedAbove(starts, at)) quoted.add(each);
    if (!quoted.has(at)) for (const each of listQuotedBelow(starts, at)) quoted.add(each);
  }
  return lines
    .flatMap((line, at) => {
      if (quoted.has(at)) return quoted.has(at - 1) ? [] : [QUOTE_MARK];
      return [isAbout[at] ? ABOUT_MARK : line];
    })
    .join('\n');
}

/** Most tools quote below the position: in a code frame, above an underline, or indented. */
function* listQuotedBelow(lines: readonly string[], position: number): Generator<number> {
  const depth = measureIndent(lines[position] ?? '');
  let end = position + 1;
  for (let at = end; at < lines.length; at++) {
    const line = lines[at] ?? '';
    if (line === '') continue;
    const isSource = GUTTER.test(line) || UNDERLINE.test(line) || UNDERLINE.test(lines[at + 1] ?? '');
    const isIndented = at === end && measureIndent(line) > depth && !LEADING_POSITION.test(line);
    // rustc does not repeat the position for a note or a suggested edit.
    const isAdvice = at === end && /^(?:help|note): /.test(line) && GUTTER.test(lines[at + 1] ?? '');
    if (!isSource && !isIndented && !isAdvice) return;
    while (end <= at) yield end++;
  }
}

/** pytest prints the position after a frame, and Jest prints the stack trace after its code frame. */
function* listQuotedAbove(lines: readonly string[], position: number): Generator<number> {
  const line = lines[position] ?? '';
  let start = position;
  if (FRAME_END.test(line)) {
    const isBoundary = (each = '') => FRAME_START.test(each) || FRAME_END.test(each);
    while (start > 0 && !isBoundary(lines[start - 1])) start--;
    // A frame marks the line that failed.
    if (!lines.slice(start, position).some((each) => each.startsWith('>   '))) return;
  } else if (/^\s+at /.test(line) && lines[position - 1] === '' && GUTTER.test(lines[position - 2] ?? '')) {
    start -= 2;
    while (GUTTER.test(lines[start - 1] ?? '')) start--;
  }
  while (start < position) yield start++;
}

function measureIndent(line: string): number {
  return line.search(/\S/);
}

/** Returns whether a line has the path of an excluded file, which may be absolute. */
function createLineTest(exclusions: readonly string[]): (line: string) => boolean {
  // A log has many thousands of paths, so each is matched once, and only if it has the literal parts of a pattern.
  const literals = exclusions.map((each) => (/^![\w@.*?/-]+$/.test(each) && each.toLowerCase().match(/\w+/g)) || []);
  const known = new Map<string, boolean>();
  const isExcluded = (word: string) => {
    if (!literals.some((parts) => parts.every((part) => word.toLowerCase().includes(part)))) return false;
    const names = word.split('/').filter((name) => name !== '' && name !== '.');
    return known.getOrInsertComputed(word, () =>
      names.some((_, i) => !isPathReadable(exclusions, names.slice(i).join('/'))),
    );
  };
  return (line) => (line.match(/[\w@./-]{1,300}/g) ?? []).some((word) => /[./]/.test(word) && isExcluded(word));
}
