import * as z from 'zod';
import { omitUndefined } from '#lib/omit-undefined.ts';
import type { SandboxResult } from '#roles/ports/code/workspace.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { stripTerminalCodes } from '#roles/text/terminal-codes.ts';
import { findEnvironmentFailure, MISSING_PROGRAM } from './environment-failures.ts';
import { findErrorLine } from './error-line.ts';
import { parseGoOutput } from './go-events.ts';
import { listUnnamedFailures, parseJunitCounts } from './junit.ts';
import { parseTestCounts, type TestCounts, type TestTotals } from './runner-summaries.ts';

/** How shells, interpreters and package managers report a missing program or package. */
const MISSING_PATTERNS: readonly RegExp[] = [
  ...MISSING_PROGRAM,
  /\bNo module named '?([\w.]+)'?$/,
  /\bCannot find (?:module|package) '([\w@][\w@/.-]*)'/,
  /\bno required module provides package ([\w./~-]+)/,
  /\b(?:cannot find module providing package|missing go\.sum entry for module providing package) ([\w./~-]+)/,
  /^error: no matching package named `([\w-]+)` found/,
  /\bCannot access \S+ \([^)]*\) in offline mode and the artifact (\S+) has not been downloaded/,
  /\bNo cached version of (\S+) available for offline mode/,
  /^go: go\.mod requires (go >= [\d.]+)/,
];
const MAX_LINE_CHARS = 500;

const count = z.int().nonnegative();

export const TestReportSchema = z.object({
  /**
   * - passed: the exit code and the counts agree
   * - none: no test was found, or all were skipped
   * - broken: the tests could not start
   * - missing: a program or package is missing
   * - late: the time limit was exceeded
   * - over: a resource limit was exceeded
   * - uncounted: exit code 0, but no test count was reported
   * - contradictory: exit code 0, but tests failed
   * - redefined: passed by a command that the change itself edits
   * - left: not run
   */
  end: z.enum([
    ...([
      'passed',
      'failed',
      'none',
      'broken',
      'missing',
      'late',
      'over',
      'uncounted',
      'contradictory',
      'redefined',
      'left',
    ] as const),
  ]),
  counts: z.object({ passed: count, failed: count, skipped: count }).optional(),
  /** Names of the first tests that failed. Untrusted. */
  failing: z.array(z.string()).optional(),
  /** The beginning of the output was truncated, so there may have been more tests. */
  isPartial: z.boolean().optional(),
  exitCode: z.int().nullable().optional(),
  /** What is missing, or the line that says why the tests could not start. */
  detail: z.string().optional(),
  /** A problem with installing packages or submodules, or with `setup`. */
  installProblem: z.string().optional(),
  /** Remarks on the environment, such as a pinned version that is unavailable. */
  notes: z.array(z.string()).optional(),
  /** What the output of a failed run says is missing from the sandbox, and how to fix that. */
  cause: z.string().optional(),
  /** Says that the sandbox had no excluded files, and how to allow them. Only if the result may depend on that. */
  hidden: z.string().optional(),
  /** Why the sandbox could not run the command. Says nothing about the code, although `end` is `broken`. */
  unavailable: z.string().optional(),
});
export type TestReport = z.infer<typeof TestReportSchema>;

/** Results of one command, without the change and with it. */
export interface TestRun {
  readonly folder: string;
  readonly command: string;
  readonly before: TestReport;
  readonly after: TestReport;
}

export interface SuiteOutcome {
  readonly report: TestReport;
  /** Human-readable output. */
  readonly output: string;
}

const ZERO_COUNTS: TestCounts = { passed: 0, failed: 0, skipped: 0 };
const MAX_DETAIL_CHARS = 240;
const NO_TESTS =
  /^(?:No tests? files? found|No tests found|Error: No test files found|.*\bno tests ran\b|NO TESTS RAN|No tests executed!|Test filter .* had no matches|The following filters did not match any test files)/im;

/** Evaluates a test run. It passes only with exit code 0 and at least one counted test, none of which failed. */
export function evaluateTestRun(result: SandboxResult, redact: Redact): SuiteOutcome {
  if (result.unavailable !== undefined) {
    const unavailable = redact(result.unavailable);
    return { report: { end: 'broken', detail: unavailable, unavailable }, output: '' };
  }
  const go = parseGoOutput(result.output);
  const printed = go?.text ?? result.output;
  // Redact before truncating: a partial secret is not recognised.
  const output = redact(
    stripTerminalCodes([printed, ...listUnnamedFailures(result.reports ?? '', printed)].join('\n')),
  );
  const counts = parseJunitCounts(result.reports ?? '') ?? go?.counts ?? parseTestCounts(output);
  const { passed, failed, skipped } = counts ?? ZERO_COUNTS;
  const cause =
    result.exitCode === 0 ? undefined : findEnvironmentFailure(output.replace(result.installProblem ?? '', ''))?.text;
  const report = {
    ...classifyRun(result, output, counts),
    ...(counts !== undefined && passed + failed + skipped > 0 && { counts: { passed, failed, skipped } }),
    ...(result.isTruncated === true && !result.reports && { isPartial: true }),
    exitCode: result.exitCode,
    ...omitUndefined({ cause }),
    ...(result.installProblem !== undefined && { installProblem: redact(result.installProblem) }),
    ...(result.notes !== undefined && { notes: result.notes.map((note) => redact(note)) }),
  };
  return { report, output };
}

function classifyRun(
  { exitCode, timedOut, over }: SandboxResult,
  output: string,
  counts: (TestCounts & Partial<TestTotals>) | undefined,
): Pick<TestReport, 'end' | 'detail'> {
  if (timedOut) return { end: 'late' };
  if (over !== undefined) return { end: 'over', detail: over };
  if (exitCode === 0) {
    if (counts === undefined) return { end: NO_TESTS.test(output) ? 'none' : 'uncounted' };
    if (counts.failed > 0) return { end: 'contradictory' };
    return { end: counts.passed === 0 || counts.hasEmptyRun === true ? 'none' : 'passed' };
  }
  const missing = findMissingDependency(output);
  if (missing !== undefined && (counts?.passed ?? 0) === 0) return { end: 'missing', detail: missing };
  const isBroken = LOAD_FAILURE.test(output);
  if (!isBroken && (counts?.failed ?? 0) > 0) return { end: 'failed' };
  if (!isBroken && (NO_TESTS.test(output) || (counts !== undefined && counts.passed === 0))) return { end: 'none' };
  // The tests passed, but a later step failed, e.g. a coverage threshold or a linter.
  if (!isBroken && counts !== undefined) return { end: 'failed' };
  return { end: 'broken', detail: findErrorLine(output)?.slice(0, MAX_DETAIL_CHARS) };
}

/** How runners report tests that cannot be read, compiled or imported. */
const LOAD_FAILURE = new RegExp(
  [
    // pytest and unittest
    'errors? during collection',
    String.raw`unittest\.loader\._FailedTest`,
    // Go, Cargo, Maven, TypeScript
    String.raw`\[(?:build|setup) failed\]$`,
    '^error: could not compile',
    'COMPILATION ERROR',
    String.raw`: error TS\d+: `,
    // RSpec
    '^An error occurred while loading ',
    // Bun
    '^# Unhandled error between tests',
    // Jest and Vitest
    'Test suite failed to run',
    'Failed Suites? ',
  ].join('|'),
  'm',
);

/** Returns the first program or package that an output reports as missing. */
export function findMissingDependency(output: string): string | undefined {
  for (const line of output.split('\n')) {
    const text = line.slice(0, MAX_LINE_CHARS).trimEnd();
    for (const pattern of MISSING_PATTERNS) {
      const found = pattern.exec(text)?.[1];
      if (found !== undefined) return found.replace(/[.:]+$/, '');
    }
  }
  return undefined;
}
