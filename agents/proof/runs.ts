import type { ProofResult } from '#protocols/display/proof-text.ts';
import { listFailureLines } from '../develop/developer/failures.ts';
import { fileNameOf } from '../repository/testing/facts.ts';
import type { SuiteOutcome } from '../repository/testing/report.ts';
import { countSummaries, type TestCounts } from '../repository/testing/runner-summaries.ts';
import type { ProposedTest } from './form.ts';

/** Why runs do not reproduce a finding. */
export interface Objection {
  readonly result: Exclude<ProofResult, 'reproduced'>;
  readonly reason: string;
  /** Another attempt would only search for a test that happens to fail. */
  readonly isFinal?: boolean;
  /** The sandbox does not have something that the test requires. */
  readonly isEnvironment?: boolean;
}

/** The new test, and the runs of one command at the head: with that test, and without it. */
export interface HeadRuns {
  readonly test: ProposedTest;
  readonly failing: SuiteOutcome;
  readonly control: SuiteOutcome;
}

/** A runner counts these as failed tests, but they say nothing about behaviour. */
const IMPORT_ERROR =
  /\b(?:ImportError|ModuleNotFoundError): |\b(?:ERR_)?MODULE_NOT_FOUND\b|does not provide an export named|\bNoClassDefFoundError\b/g;
const TEST_TIMEOUT = /\btest timed out\b|\bExceeded timeout of \d|\bTimeout of \d+ms exceeded|\bFailed: Timeout\b/gi;
/** pytest or Mocha could not set the test up. */
const SETUP_ERROR = /^ERROR \S+::|" hook\b/;
/** Mocha lists a failure with one line for each suite, and the title last. */
const MOCHA_TITLE = /^ {2}\d+\) (?:.*[^:\n]\n {7,}(?=\S))+.*:$/gm;

/** Objects unless the runner reports the new test as failed, in addition to the failures without it. */
export function checkFailure({ test, failing, control }: HeadRuns): Objection | undefined {
  if (exceedsLimit(control)) return notRun(`Without the new test, the command ${explainNoResult(control)}.`);
  if (hasPassed(failing, { test, control }))
    return { result: 'not-reproduced', reason: 'The test passes with the reviewed code.', isFinal: true };
  if (failing.report.end === 'passed') return notRun('The test is skipped, or is not found by the runner.');
  const isNew = (pattern: RegExp) =>
    (failing.output.match(pattern)?.length ?? 0) > (control.output.match(pattern)?.length ?? 0);
  if (isNew(IMPORT_ERROR)) return notRun('The test fails with an import error.');
  if (isNew(TEST_TIMEOUT)) return notRun('The test exceeded the timeout of its runner.');
  if (!isReportedFailed(test, failing))
    return notRun('The command fails, but the runner does not report the new test as failed.');
  if (countSummaries(failing.output) > Math.max(1, countSummaries(control.output)))
    return notRun('The test prints a summary of test results, which only the test runner may do.');
  if (countOf(failing).failed > countOf(control).failed) return undefined;
  return { result: 'not-reproduced', reason: 'The command fails in the same way without the new test.' };
}

/** Returns why a run is not the failing run with the new test passing, as a clause. Old failures may remain. */
export function explainNoPass(run: SuiteOutcome, head: HeadRuns): string | undefined {
  const [before, now] = [countOf(head.failing), countOf(run)];
  if (run.report.end === 'failed') {
    if (now.failed === 0) return 'no test fails, but the command does';
    if (isReportedFailed(head.test, run)) return 'it fails too';
    if (now.failed > countOf(head.control).failed) return 'more tests fail than at the head without it';
  }
  if (now.skipped > before.skipped) return 'a test is skipped';
  const problem = explainNoResult(run);
  if (problem !== undefined) return `it ${problem}`;
  if (countSummaries(run.output) > countSummaries(head.failing.output)) return 'it prints a summary of test results';
  return now.passed + now.failed < before.passed + before.failed ? 'fewer tests run' : undefined;
}

/** Whether the new test ran and passed, even if the command fails for another reason. */
export function hasPassed(run: SuiteOutcome, { test, control }: Omit<HeadRuns, 'failing'>): boolean {
  const [before, now] = [countOf(control), countOf(run)];
  return now.passed > before.passed && now.failed <= before.failed && !isReportedFailed(test, run);
}

export function isReportedFailed({ path, name }: ProposedTest, run: SuiteOutcome): boolean {
  const lines = listFailureLines(run.output.replace(MOCHA_TITLE, (title) => title.replaceAll(/\n +/g, ' ')));
  // A file that does not load, or that crashes, is reported under its own name.
  const isNamed = (line: string) => !SETUP_ERROR.test(line) && line.replaceAll(fileNameOf(path), '').includes(name);
  return countOf(run).failed > 0 && lines.some(isNamed);
}

export function exceedsLimit({ report: { end } }: SuiteOutcome): boolean {
  return end === 'late' || end === 'over';
}

/** Returns why a run says nothing about its tests, as a predicate. */
export function explainNoResult({ report: { end, detail, counts } }: SuiteOutcome): string | undefined {
  switch (end) {
    case 'passed':
    case 'failed':
      return undefined;
    case 'broken':
      return `does not compile or load${detail === undefined ? '' : `: ${detail.replace(/\.$/, '')}`}`;
    case 'missing':
      return `requires ${detail}, which is missing`;
    case 'late':
      return 'timed out';
    case 'over':
      return `exceeded the ${detail} limit of the sandbox`;
    case 'none':
      return (counts?.skipped ?? 0) > 0 ? 'is skipped' : 'is not found by the runner';
    case 'contradictory':
      return 'has no reliable result: the command exits with 0 although it reports a failure';
    case 'uncounted':
    case 'redefined':
    case 'left':
      return 'has no reliable result: the command does not report how many tests ran';
  }
}

export function countOf({ report }: SuiteOutcome): TestCounts {
  return report.counts ?? { passed: 0, failed: 0, skipped: 0 };
}

export function notRun(reason: string): Objection {
  return { result: 'not-run', reason };
}
