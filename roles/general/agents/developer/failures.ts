/**
 * How test runners start the line of a failed test: TAP, node, mocha, jest, vitest, go, cargo, pytest, unittest,
 * phpunit, rspec.
 */
const FAILED = /^(?:not ok\b|[✖✗✘×✕●]|--- FAIL|FAIL(?:ED)?\b(?! \()|ERROR:?\s|1\) |rspec )|\.\.\. FAILED$/;
/** Limits for what a checkpoint holds. */
const MOST_LINES = 200;
const LINE_CHARS = 200;

/**
 * Extracts the failures from the output of an unsuccessful test run. If no line names a failed test, something else
 * went wrong, and every line counts. Test numbers, durations and folders are removed, because they differ from run to
 * run.
 */
export function failuresIn(output: string): string[] {
  const lines = output.split('\n').map(normalised);
  const failed = lines.filter((line) => FAILED.test(line));
  const told = failed.length > 0 ? failed : lines.filter((line) => line !== '');
  return [...new Set(told)].slice(0, MOST_LINES);
}

/** Returns the failures that did not occur before. */
export function newFailures(output: string, before: readonly string[]): readonly string[] {
  return failuresIn(output).filter((line) => !before.includes(line));
}

const COLOUR = /\p{Cc}\[[\d;]*m/gu;
const DURATION = /\(?\b\d+(?:[.,]\d+)?\s?(?:ms|µs|s)\b\)?/g;
const FOLDER = /(^|[\s('"])\/(?:[^\s/]+\/)+/g;

function normalised(line: string): string {
  const lasting = line.replaceAll(COLOUR, '').replaceAll(DURATION, '').replaceAll(FOLDER, '$1').trim();
  return lasting
    .replace(/^not ok \d+/, 'not ok')
    .replace(/^\d+\) /, '1) ')
    .slice(0, LINE_CHARS)
    .trim();
}
