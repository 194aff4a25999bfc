import { plural } from '../../../../../lib/plural.ts';
import type { ProofResult } from '../../../../../protocols/display/proof-text.ts';
import { listFailureLines } from '../failures.ts';
import { fileNameOf } from '../testing/facts.ts';
import type { SuiteOutcome } from '../testing/report.ts';
import { countSummaries, type TestCounts } from '../testing/runner-summaries.ts';
import type { ProposedTest } from './form.ts';

/** Why runs do not reproduce a finding. */
export interface Objection {
  readonly result: Exclude<ProofResult, 'reproduced'>;
  readonly reason: string;
}

/** A runner counts these as failed tests, but they say nothing about behaviour. */
const IMPORT_ERROR =
  /\b(?:ImportError|ModuleNotFoundError): |\b(?:ERR_)?MODULE_NOT_FOUND\b|does not provide an export named|\bNoClassDefFoundError\b/;
const TEST_TIMEOUT = /\btest timed out\b|\bExceeded timeout of \d|\bTimeout of \d+ms exceeded|\bFailed: Timeout\b/i;
/** pytest could not set the test up. */
const SETUP_ERROR = /^ERROR \S+::/;

/** Objects unless the runner ran the new test, and reports it as failed. */
export function checkFailure(run: SuiteOutcome, test: ProposedTest): Objection | undefined {
  const { report, output } = run;
  if (report.end === 'passed') return { result: 'not-reproduced', reason: 'The test passes with the reviewed code.' };
  const problem = explainNoResult(run);
  if (problem !== undefined) return notRun(`The test ${problem}.`);
  if (IMPORT_ERROR.test(output)) return notRun('The test fails with an import error.');
  if (TEST_TIMEOUT.test(output)) return notRun('The test exceeded the timeout of its runner.');
  // A file that does not load, or that crashes, is reported under its own name.
  const isNamed = (line: string) =>
    !SETUP_ERROR.test(line) && line.replaceAll(fileNameOf(test.path), '').includes(test.name);
  if (countOf(run).failed > 0 && listFailureLines(output).some(isNamed)) return undefined;
  return notRun('The command fails, but the runner does not report the new test as failed.');
}

/** Objects unless the new test adds a failure to those of the same command without it. */
export function checkControl(failing: SuiteOutcome, control: SuiteOutcome): Objection | undefined {
  const { end } = control.report;
  if (end === 'late' || end === 'over') return notRun(`Without the new test, the command ${explainNoResult(control)}.`);
  if (countSummaries(failing.output) > Math.max(1, countSummaries(control.output)))
    return notRun('The test prints a summary of test results, which only the test runner may do.');
  if (countOf(failing).failed > countOf(control).failed) return undefined;
  return { result: 'not-reproduced', reason: 'The command fails in the same way without the new test.' };
}

/** Returns why a run is not the failing run with every test passing, as a clause. */
export function explainNoPass(run: SuiteOutcome, failing: SuiteOutcome, control: SuiteOutcome): string | undefined {
  const [before, now, old] = [countOf(failing), countOf(run), countOf(control).failed];
  if (now.failed > 0 && run.report.end === 'failed')
    return old === 0 ? 'it fails too' : `the command fails too, as ${plural(old, 'test')} did without the new one`;
  if (run.report.end === 'failed') return 'no test fails, but the command does';
  if (now.skipped > before.skipped) return 'a test is skipped';
  if (run.report.end !== 'passed') return `it ${explainNoResult(run)}`;
  if (countSummaries(run.output) > countSummaries(failing.output)) return 'it prints a summary of test results';
  return now.passed < before.passed + before.failed ? 'fewer tests run' : undefined;
}

/** Returns why a run says nothing about its tests, as a predicate. */
function explainNoResult({ report: { end, detail, counts } }: SuiteOutcome): string | undefined {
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
