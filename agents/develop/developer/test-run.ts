import { plural } from '#lib/plural.ts';
import type { TestRun } from '../../repository/testing/report.ts';
import { countNewSkips } from '../../repository/testing/skipped.ts';
import type { TestSuite } from '../../repository/testing/suite.ts';
import type { ChangeProblem } from './rework.ts';
import type { Baseline } from './state.ts';
import {
  compareWithBaseline,
  runBaseline,
  type SuiteRun,
  type TestAttempt,
  type TestPlan,
  type WorkbenchParts,
} from './workbench.ts';

/** A test run compared with the same tests on the base. */
export interface TestVerdict {
  /**
   * - as-before: no suite got worse, and at least one fails
   * - untested: nothing shows that the tests pass
   */
  readonly outcome: 'refused' | 'failed' | 'passed' | 'as-before' | 'untested';
  readonly problems: readonly ChangeProblem[];
  readonly worse: readonly { readonly run: SuiteRun; readonly why: string }[];
  readonly tests: readonly TestRun[];
  readonly baseline: readonly Baseline[];
  readonly lacking: readonly string[];
}

const SKIP_ADVICE =
  'A skipped test shows nothing. Make these tests run here, or add tests that do. If that is not possible, give no files, and explain why in the notes.';
const MAX_FEEDBACK_CHARS = 16_000;
/** Minimum for each output, however many there are. */
const MIN_OUTPUT_CHARS = 500;

/** Compares a test run with the base. Also runs the suites on the base, unless their results are known. */
export async function evaluateTestAttempt(
  attempt: TestAttempt,
  earlier: readonly Baseline[],
  plan: Omit<TestPlan, 'suites'>,
  parts: Pick<WorkbenchParts, 'workspace' | 'redact'>,
): Promise<TestVerdict> {
  // The sandbox may have recovered.
  const known = earlier.filter(({ report }) => report.unavailable === undefined);
  const empty = { problems: [], worse: [], tests: [], baseline: known, lacking: [] };
  if (attempt.outcome === 'refused') return { ...empty, outcome: 'refused', problems: attempt.problems };
  const { runs } = attempt;
  const isKnown = ({ suite: { folder, shown } }: SuiteRun) =>
    known.some((each) => each.folder === folder && each.command === shown);
  const fresh = runs.filter((run) => run.report.end !== 'left' && !isKnown(run)).map(({ suite }) => suite);
  const baseline = [...known, ...(await runBaseline(fresh, plan, parts))];
  const { worse, tests } = compareWithBaseline(runs, baseline);
  const lacking = [...new Set(runs.flatMap((run) => run.lacking))];
  return { ...empty, outcome: classifyAttempt(runs, worse.length > 0), worse, tests, baseline, lacking };
}

function classifyAttempt(runs: readonly SuiteRun[], isWorse: boolean): TestVerdict['outcome'] {
  if (isWorse) return 'failed';
  const ends = runs.map(({ report }) => report.end);
  if (ends.length > 0 && ends.every((end) => end === 'passed')) return 'passed';
  return ends.includes('failed') ? 'as-before' : 'untested';
}

export function listPassedSuites(attempt: TestAttempt): readonly TestSuite[] {
  return attempt.outcome === 'ran'
    ? attempt.runs.flatMap(({ suite, report }) => (report.end === 'passed' ? suite : []))
    : [];
}

/** Describes for the model the tests that are skipped only with its changes; empty if there are none. */
export function formatSkipFeedback(tests: readonly TestRun[]): string {
  const lines = tests.flatMap((run) => {
    const skipped = countNewSkips([run]);
    const where = run.folder === '' ? '' : ` in ${run.folder}/`;
    return skipped === 0
      ? []
      : `${run.command}${where}: ${plural(skipped, 'more skipped test')} than without your changes.`;
  });
  return lines.length === 0 ? '' : [...lines, SKIP_ADVICE].join('\n');
}

/** Describes for the model what went wrong: for each command that got worse, the error and the end of its output. */
export function formatFeedback({ problems, worse }: Pick<TestVerdict, 'problems' | 'worse'>): string {
  if (problems.length > 0) {
    return problems
      .map(({ path, what }) => `${path}: ${what}`)
      .join('\n')
      .slice(0, MAX_FEEDBACK_CHARS);
  }
  const maxChars = Math.floor(MAX_FEEDBACK_CHARS / Math.max(1, worse.length));
  return worse
    .map(({ run: { suite, report, output }, why }) => {
      const place = suite.folder === '' ? '' : `\n(${suite.shown} in ${suite.folder}/)`;
      const where = report.hidden === undefined ? place : `${place}\n${report.hidden}`;
      const end = output.slice(Math.min(-MIN_OUTPUT_CHARS, why.length + where.length - maxChars));
      const error = report.end === 'broken' ? (report.detail ?? '') : '';
      return `${why}${where}\n${end !== output && !end.includes(error) ? `${error}\n[…]\n` : ''}${end}`;
    })
    .join('\n\n');
}
