import type { Redact } from '../../../../text/secrets/redact.ts';
import { cell, code } from '../../../markdown/outgoing.ts';
import type { TestReport } from './report.ts';

/** Results of one command, without the change and with it. */
export interface TestRun {
  readonly folder: string;
  readonly command: string;
  readonly before: TestReport;
  readonly after: TestReport;
}

const NONE =
  '**No tests were run**: nothing in the repository says how to test it. Set `tests` in its `.mindmesh.yaml`.';
/** The only words that claim a pass, and only for what the table shows. */
const PASSED = 'These tests pass:';
const AS_BEFORE = '**Some tests fail.** All of them failed before this change too.';
const WORSE = '**Tests fail with this change.**';
const UNSHOWN = '**Nothing shows that the tests pass.** Results by command:';

/**
 * Describes in a pull request which test commands ran, and their results.
 * @param isWorse something that passed without the change no longer does
 */
export function toldTests(
  runs: readonly TestRun[],
  lacking: readonly string[] = [],
  redact?: Redact,
  isWorse = false,
): string {
  if (runs.length === 0) return NONE;
  const ends = runs.map(({ after }) => after.end);
  const isKnown = ends.every((end) => end === 'passed' || end === 'failed');
  const hasFailed = isWorse ? WORSE : isKnown ? AS_BEFORE : UNSHOWN;
  const headline = ends.every((end) => end === 'passed') ? PASSED : hasFailed;
  const rows = runs.map(({ folder, command, before, after }) => {
    const where = folder === '' ? '' : ` in ${cell(code(folder, redact))}`;
    return `| ${cell(code(command, redact))}${where} | ${toldReport(before, redact)} | ${toldReport(after, redact)} |`;
  });
  const table = ['| Tests | Before | With this change |', '|---|---|---|', ...rows].join('\n');
  const absent = lacking.map((name) => code(name, redact)).join(', ');
  return [headline, table, ...(absent === '' ? [] : [`Packages that could not be installed: ${absent}.`])].join('\n\n');
}

export function toldReport({ end, counts, exitCode, detail, isPartial }: TestReport, redact?: Redact): string {
  const numbers = counts === undefined ? '' : `${isPartial === true ? 'at least ' : ''}${toldCounts(counts)}`;
  const after = numbers === '' ? '' : ` (${numbers})`;
  const why = detail === undefined ? '' : `: ${cell(code(detail, redact))}`;
  switch (end) {
    case 'passed':
      return numbers;
    case 'failed':
      return counts?.failed === 0 ? `${numbers}, but **exit code ${exitCode ?? 'none'}**` : `**${numbers}**`;
    case 'none':
      return `**no test ran**${after}`;
    case 'broken':
      return `**tests could not start**${why}${counts?.passed ? after : ''}`;
    case 'missing':
      return `**tests could not run**: ${cell(code(detail ?? 'something', redact))} is missing`;
    case 'late':
      return '**stopped**: took too long';
    case 'over':
      return `**stopped**: too much ${detail ?? 'memory'}`;
    case 'uncounted':
      return '**not counted**: exit code 0, but the output does not say how many tests ran';
    case 'contradictory':
      return `**failed**, though the exit code is 0${after}`;
    case 'redefined':
      return `${numbers}, by a command that **this change edits** in ${cell(code(detail ?? 'a file', redact))}`;
    case 'left':
      return '**not run**: too many test commands';
  }
}

function toldCounts({ passed, failed, skipped }: NonNullable<TestReport['counts']>): string {
  const rest = skipped === 0 ? '' : `, ${skipped} skipped`;
  return `${passed + failed} ran: ${passed} passed, ${failed} failed${rest}`;
}
