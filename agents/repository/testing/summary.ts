import { plural } from '#lib/plural.ts';
import { PROGRAM_NOTE } from '#roles/ports/code/workspace.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderDescription } from '../../context/markdown/commit-text.ts';
import { escapeCell, renderCode, renderInline } from '../../context/markdown/outgoing.ts';
import { joinBlocks } from '../../context/markdown/result-comment.ts';
import type { TestReport, TestRun } from './report.ts';
import { countNewSkips, hasRunMoreTests } from './skipped.ts';
import { describeUnavailable } from './unavailable.ts';

const NO_TEST_COMMAND = 'no test command was detected. Set `tests` in the repository’s `.mindmesh.yaml`.';
/** The only text that claims a pass, and only for what the table shows. */
const PASSED_HEADLINE = 'These tests pass:';
const AS_BEFORE_HEADLINE = '**Some tests fail.** All of them failed before this change too.';
const WORSE_HEADLINE = '**Tests fail with this change.**';
const PARTIAL_HEADLINE = '**Not everything that this change affects was tested.** The tests that ran pass:';
const INCONCLUSIVE_HEADLINE = '**The test results are inconclusive.** Results by command:';
const UNTESTED_HEADLINE = '**This change is untested**: no test ran.';

/** Says that code is offered without a test run. @param why follows a colon */
export function formatUntested(why: string): string {
  return `**No tests were run**: ${why}`;
}

/**
 * Describes in a pull request which test commands ran, and their results.
 * @param isWorse something that passed without the change no longer does
 * @param unconfirmed names lines that may not even parse, which rules out every headline that claims a pass
 */
export function formatTestResults(
  runs: readonly TestRun[],
  lacking: readonly string[],
  redact: Redact,
  isWorse = false,
  unconfirmed = '',
): string {
  return joinBlocks([formatTestTable(runs, redact, isWorse, unconfirmed), formatTestSetup(runs, lacking, redact)]);
}

/** The first part of `formatTestResults`: the headline, the table, and the tests that fail. */
export function formatTestTable(
  runs: readonly TestRun[],
  redact: Redact,
  isWorse: boolean,
  unconfirmed: string,
): string {
  if (runs.length === 0) return joinBlocks([unconfirmed, formatUntested(NO_TEST_COMMAND)]);
  const rows = runs.map(
    (run) =>
      `| ${escapeCell(formatCommand(run, redact))} | ${formatTestReport(run.before, redact)} | ${formatTestReport(run.after, redact)} |`,
  );
  return joinBlocks([
    unconfirmed,
    formatHeadline(runs, isWorse, unconfirmed === ''),
    ['| Tests | Before | With this change |', '|---|---|---|', ...rows].join('\n'),
    ...runs.map((run) => formatFailingTests(run, redact)),
  ]);
}

function formatCommand({ folder, command }: TestRun, redact: Redact): string {
  return `${renderCode(command, redact)}${folder === '' ? '' : ` in ${renderCode(folder, redact)}`}`;
}

function formatFailingTests(run: TestRun, redact: Redact): string {
  const { failing = [], counts } = run.after;
  if (failing.length === 0) return '';
  const more = (counts?.failed ?? 0) - failing.length;
  const items = [...failing.map((name) => renderCode(name, redact)), ...(more > 0 ? [`and ${more} more`] : [])];
  // A name such as "fixes #7" must not close an issue when the description becomes a commit message.
  const list = renderDescription(items.map((item) => `- ${item}`).join('\n'), redact);
  return `Failing tests of ${formatCommand(run, redact)}:\n\n${list}`;
}

/** The second part of `formatTestResults`: what the test environment lacked. Empty if there is nothing to report. */
export function formatTestSetup(runs: readonly TestRun[], lacking: readonly string[], redact: Redact): string {
  const absent = lacking.map((name) => renderCode(name, redact)).join(', ');
  const problems = new Set(runs.flatMap(({ after }) => after.installProblem?.split('\n') ?? []));
  const reasons = [...problems].map((problem) => `- ${renderCode(problem, redact)}`).join('\n');
  // A cause that the base does not have is the change's own failure.
  const causes = runs.flatMap(({ before, after }) => (before.cause === undefined ? [] : (after.cause ?? [])));
  const notes = runs.flatMap(({ after }) =>
    (after.notes ?? []).filter((note) => after.end !== 'passed' || note.startsWith(PROGRAM_NOTE)),
  );
  const hidden = runs.flatMap(({ after }) => after.hidden ?? []);
  const remarks = [...new Set([...hidden, ...causes, ...notes])]
    .map((text) => `- ${renderInline(text, redact)}`)
    .join('\n');
  const unavailable = new Set(runs.flatMap(({ before, after }) => after.unavailable ?? before.unavailable ?? []));
  return [
    ...[...unavailable].map((reason) => renderInline(describeUnavailable(reason), redact)),
    ...(reasons === '' ? [] : [`Problems during setup:\n\n${reasons}`]),
    ...(remarks === '' ? [] : [`About the test environment:\n\n${remarks}`]),
    ...(absent === '' ? [] : [`Packages that could not be installed: ${absent}.`]),
  ].join('\n\n');
}

function formatHeadline(runs: readonly TestRun[], isWorse: boolean, mayClaimPass: boolean): string {
  const selected = selectHeadline(runs, isWorse);
  const claimsPass = selected === PASSED_HEADLINE || selected === PARTIAL_HEADLINE;
  const headline = claimsPass && !mayClaimPass ? INCONCLUSIVE_HEADLINE : selected;
  const skipped = countNewSkips(runs);
  if (skipped === 0) return headline;
  const fact = hasRunMoreTests(runs) ? 'Not every new test ran' : 'No new test ran';
  const warning = `**${fact}**: this change has ${plural(skipped, 'more skipped test')} than its base.`;
  return headline === PASSED_HEADLINE ? `${warning} The tests that ran pass:` : `${warning}\n\n${headline}`;
}

function selectHeadline(runs: readonly TestRun[], isWorse: boolean): string {
  if (isWorse) return WORSE_HEADLINE;
  const reports = runs.map(({ after }) => after);
  const isPassed = ({ end }: TestReport) => end === 'passed';
  if (reports.every(isPassed)) return PASSED_HEADLINE;
  if (reports.every(hasNotRun)) return UNTESTED_HEADLINE;
  const isOmitted = ({ end, unavailable }: TestReport) => end === 'left' || end === 'none' || unavailable !== undefined;
  if (reports.some(isPassed) && reports.every((each) => isPassed(each) || isOmitted(each))) return PARTIAL_HEADLINE;
  return reports.every(({ end }) => end === 'passed' || end === 'failed') ? AS_BEFORE_HEADLINE : INCONCLUSIVE_HEADLINE;
}

function hasNotRun({ end, counts }: TestReport): boolean {
  return ['none', 'broken', 'missing', 'left'].includes(end) && (counts?.passed ?? 0) === 0;
}

export function formatTestReport(report: TestReport, redact: Redact): string {
  const { end, counts, exitCode, detail, isPartial, unavailable } = report;
  if (unavailable !== undefined) return '**could not be run**';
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
