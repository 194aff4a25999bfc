import type { Redact } from '../../../../text/secrets/redact.ts';
import { escapeCell, renderCode, renderInline } from '../../../markdown/outgoing.ts';
import type { TestReport } from './report.ts';

/** Results of one command, without the change and with it. */
export interface TestRun {
  readonly folder: string;
  readonly command: string;
  readonly before: TestReport;
  readonly after: TestReport;
}

const NO_TESTS_NOTE =
  '**No tests were run**: no test command was detected. Set `tests` in the repository’s `.mindmesh.yaml`.';
/** The only text that claims a pass, and only for what the table shows. */
const PASSED_HEADLINE = 'These tests pass:';
const AS_BEFORE_HEADLINE = '**Some tests fail.** All of them failed before this change too.';
const WORSE_HEADLINE = '**Tests fail with this change.**';
const PARTIAL_HEADLINE = '**Not everything that this change affects was tested.** The tests that ran pass:';
const INCONCLUSIVE_HEADLINE = '**The test results are inconclusive.** Results by command:';

/**
 * Describes in a pull request which test commands ran, and their results.
 * @param isWorse something that passed without the change no longer does
 */
export function formatTestResults(
  runs: readonly TestRun[],
  lacking: readonly string[],
  redact: Redact,
  isWorse = false,
): string {
  if (runs.length === 0) return NO_TESTS_NOTE;
  const ends = runs.map(({ after }) => after.end);
  const isKnown = ends.every((end) => end === 'passed' || end === 'failed');
  const failureHeadline = isWorse ? WORSE_HEADLINE : isKnown ? AS_BEFORE_HEADLINE : INCONCLUSIVE_HEADLINE;
  const isPartial =
    !isWorse && ends.includes('passed') && ends.every((end) => end === 'passed' || end === 'left' || end === 'none');
  const headline = ends.every((end) => end === 'passed')
    ? PASSED_HEADLINE
    : isPartial
      ? PARTIAL_HEADLINE
      : failureHeadline;
  const rows = runs.map(({ folder, command, before, after }) => {
    const where = folder === '' ? '' : ` in ${escapeCell(renderCode(folder, redact))}`;
    return `| ${escapeCell(renderCode(command, redact))}${where} | ${formatTestReport(before, redact)} | ${formatTestReport(after, redact)} |`;
  });
  const table = ['| Tests | Before | With this change |', '|---|---|---|', ...rows].join('\n');
  const absent = lacking.map((name) => renderCode(name, redact)).join(', ');
  const problems = new Set(runs.flatMap(({ after }) => after.installProblem?.split('\n') ?? []));
  const reasons = [...problems].map((problem) => `- ${renderCode(problem, redact)}`).join('\n');
  // A cause that the base does not have is the change's own failure.
  const causes = runs.flatMap(({ before, after }) => (before.cause === undefined ? [] : (after.cause ?? [])));
  const notes = runs.flatMap(({ after }) => (after.end === 'passed' ? [] : (after.notes ?? [])));
  const remarks = [...new Set([...causes, ...notes])].map((text) => `- ${renderInline(text, redact)}`).join('\n');
  return [
    headline,
    table,
    ...(reasons === '' ? [] : [`Problems during setup:\n\n${reasons}`]),
    ...(remarks === '' ? [] : [`About the test environment:\n\n${remarks}`]),
    ...(absent === '' ? [] : [`Packages that could not be installed: ${absent}.`]),
  ].join('\n\n');
}

export function formatTestReport({ end, counts, exitCode, detail, isPartial }: TestReport, redact: Redact): string {
  const numbers = counts === undefined ? '' : `${isPartial === true ? 'at least ' : ''}${formatCounts(counts)}`;
  const suffix = numbers === '' ? '' : ` (${numbers})`;
  const why = detail === undefined ? '' : `: ${escapeCell(renderCode(detail, redact))}`;
  switch (end) {
    case 'passed':
      return numbers;
    case 'failed':
      return counts?.failed === 0 ? `${numbers}, but **exit code ${exitCode ?? 'none'}**` : `**${numbers}**`;
    case 'none':
      return `**no test ran**${suffix}`;
    case 'broken':
      return `**tests could not start**${why}${counts?.passed ? suffix : ''}`;
    case 'missing':
      return `**tests could not run**: ${escapeCell(renderCode(detail ?? 'a dependency', redact))} is missing`;
    case 'late':
      return '**stopped**: timed out (`sandbox.time`)';
    case 'over':
      return `**stopped**: exceeded the ${detail ?? 'memory'} limit (\`sandbox.${detail ?? 'memory'}\`)`;
    case 'uncounted':
      return '**not counted**: exit code 0, but the output does not say how many tests ran';
    case 'contradictory':
      return `**failed**, though the exit code is 0${suffix}`;
    case 'redefined':
      return `${numbers}, by a command that **this change edits** in ${escapeCell(renderCode(detail ?? 'a file', redact))}`;
    case 'left':
      return '**not run**: too many test commands';
  }
}

function formatCounts({ passed, failed, skipped }: NonNullable<TestReport['counts']>): string {
  const suffix = skipped === 0 ? '' : `, ${skipped} skipped`;
  return `${passed + failed} ran: ${passed} passed, ${failed} failed${suffix}`;
}
