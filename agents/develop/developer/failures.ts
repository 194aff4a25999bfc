import { stripTerminalCodes } from '#roles/text/terminal-codes.ts';
import { TASK_PREFIX } from '../../repository/testing/runner-summaries.ts';

/**
 * How test runners start the line of a failed test: TAP, node, mocha, jest, vitest, bun, go, cargo, pytest, unittest,
 * phpunit, rspec, Maven, Gradle.
 */
const FAILURE_LINE =
  /^(?:not ok\b|\(fail\) |[✖✗✘×✕●]|--- FAIL|FAIL(?:ED)?\b(?! \()|ERROR:?\s|1\) |rspec )|\.\.\. FAILED$|<<< (?:FAILURE|ERROR)!$| > .* FAILED$/;
/** Bounds the size of a checkpoint. */
const MAX_LINES = 200;
const MAX_LINE_CHARS = 200;

/**
 * Extracts the failures from the output of an unsuccessful test run. If no line names a failed test, something else
 * went wrong, and every line counts. Test numbers, durations and directories are removed, because they differ from run to
 * run.
 */
export function extractFailures(output: string): string[] {
  const lines = output.split('\n').map(normalizeLine);
  const failed = lines.filter(isFailureLine);
  const relevant = failed.length > 0 ? failed : lines.filter((line) => line !== '');
  return [...new Set(relevant)].slice(0, MAX_LINES);
}

/** Returns the lines that name a failed test, as they were printed. */
export function listFailureLines(output: string): string[] {
  return output.split('\n').filter((line) => isFailureLine(normalizeLine(line)));
}

function isFailureLine(line: string): boolean {
  return FAILURE_LINE.test(line) && !line.includes('Tests run: ');
}

/** Returns the failures that did not occur before. */
export function findNewFailures(output: string, before: readonly string[]): readonly string[] {
  return extractFailures(output).filter((line) => !before.includes(line));
}

/** Whether two runs failed with the same messages, wherever in the code they arose. */
export function isSameFailure(output: string, other: string): boolean {
  return extractMessages(output).symmetricDifference(extractMessages(other)).size === 0;
}

/** Stack frames, quoted source lines, timings and Cargo's progress. */
const INCIDENTAL_LINE =
  /^(?:at |❯ |>? ?\d* ?\||Start at|Duration|Time:|ℹ duration|duration_ms|(?:Compiling|Finished|Running) )/;
/** The progress of Maven and Gradle, which has times of day and numbers of files. */
const JAVA_PROGRESS = /^(?:\[(?:INFO|WARNING)\]|> Task |BUILD FAILED in|\d+ actionable task|Note: )/;
/** Line numbers, addresses, and Rust's thread id. */
const POSITION = /:\d+(?::\d+)?\b|\+?\b0x[0-9a-f]+|\(\d+\)(?= panicked)/g;

function extractMessages(output: string): ReadonlySet<string> {
  const lines = output.split('\n').map((line) => normalizeLine(line).replaceAll(POSITION, ''));
  // pytest quotes whole functions, and marks its messages.
  const marked = lines.filter((line) => line.startsWith('E '));
  return new Set(
    marked.length > 0 ? marked : lines.filter((line) => !INCIDENTAL_LINE.test(line) && !JAVA_PROGRESS.test(line)),
  );
}

const DURATION = /[([]?\b\d+(?:[.,]\d+)?\s?(?:ms|µs|s|sec)\b[)\]]?/g;
const FOLDER = /(^|[\s('"])\/(?:[^\s/]+\/)+/g;

function normalizeLine(line: string): string {
  const stable = stripTerminalCodes(line)
    .replace(TASK_PREFIX, '')
    .replaceAll(DURATION, '')
    .replaceAll(FOLDER, '$1')
    .trim();
  return stable
    .replace(/^not ok \d+/, 'not ok')
    .replace(/^\d+\) /, '1) ')
    .slice(0, MAX_LINE_CHARS)
    .trim();
}
