/** Longer lines are data, such as minified code. */
const MAX_LINE_CHARS = 1_000;

/** Stack frames, and what build tools print after any failure. */
const NOISE = new RegExp(
  [
    String.raw`^(?:at |from \S+:\d+|File ".*", line \d|#\d* |\.\.\. \d+ (?:more|levels)|\(\w+ [\d.]+\) \S+:\d+)`,
    String.raw`^(?:npm (?:error|ERR!) (?:code|path|command|workspace|location|Lifecycle|A complete)|ELIFECYCLE|error Command failed|info Visit|make(?:\[\d+\])?: \*\*\*|Node\.js v\d)`,
    String.raw`^(?:error: could not compile|FAIL\b|FAILURE: |BUILD FAILED|\[ERROR\] COMPILATION ERROR)`,
    String.raw`^\W*$`,
  ].join('|'),
);

/** Gradle and RSpec print a heading, and the error in the next line. */
const HEADING = /^(?:\* What went wrong|[A-Z][\w:]*Error|[A-Z]\w*(?:::\w+)+):$/;

/** Most informative first. A group selects the part of the line to quote. */
const ERROR_PATTERNS: readonly (readonly [which: 'find' | 'findLast', pattern: RegExp])[] = [
  // Ruby starts with a long path, and ends with the class of the exception.
  ['find', /:\d+:in [`'][^']*': (.* \([A-Z][\w:]*\))$/],
  // RSpec, for an exception whose name does not end in Error.
  ['find', /^[A-Z]\w*(?:::\w+)+: /],
  // Elixir
  ['find', /^\*\* \([\w.]+\) /],
  // JavaScript, Python, Java, PHP and .NET. The last of chained exceptions is the one to act on.
  ['findLast', /\b(?:[A-Z]\w*)?(?:Error|Exception)(?: \[\w+\])?: /],
  // Compilers and build tools. Later errors often follow from the first.
  ['find', /(?:^|: |- )(?:error|ERROR|fatal|panic)\b.*: |(?:Parse|Fatal) error: |^e: |^\[ERROR\] |\.go:\d+:\d+: /],
  ['find', /^\* What went wrong: (.*)/],
  ['find', /^npm (?:error|ERR!) /],
  ['find', /\b(?:cannot|can't|could not|unable to|not found|no such|denied)\b/i],
  ['findLast', /./],
];

/** Returns the line that states why a command failed; undefined if it printed nothing. */
export function findErrorLine(output: string): string | undefined {
  // pytest starts the lines of an exception with `E`.
  const all = output.split('\n').map((line) => line.slice(0, MAX_LINE_CHARS).trim().replace(/^E\s+/, ''));
  const lines = all
    .filter((line) => !NOISE.test(line))
    .map((line, index, kept) => (HEADING.test(line) ? `${line} ${kept[index + 1] ?? ''}` : line));
  for (const [which, pattern] of ERROR_PATTERNS) {
    const line = lines[which]((each) => pattern.test(each));
    if (line !== undefined) return pattern.exec(line)?.[1] ?? line;
  }
  return all.findLast((line) => line !== '');
}
