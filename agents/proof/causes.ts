import { truncate } from '#lib/truncate.ts';
import { IMAGE_NOTE } from '#roles/ports/code/workspace.ts';
import { findEnvironmentFailure } from '../repository/testing/environment-failures.ts';
import type { SuiteOutcome } from '../repository/testing/report.ts';
import { exceedsLimit } from './runs.ts';

/** Leave room for the fix in the reason of a proof. */
const MAX_PROBLEM_CHARS = 420;
const MAX_NOTES_CHARS = 500;
const FIX_INSTALLATION = 'Fix the installation if the tests need it, or change `setup` or `tests` in `.mindmesh.yaml`.';
export const NO_TEST_COMMAND = 'No test command was detected for this file. Set `tests` in `.mindmesh.yaml`.';
export const FIX_COMMAND = 'Set `tests` or `setup` in `.mindmesh.yaml`.';
/** As the installer reports it, before any other problem. */
const SETUP_FAILURE = /^setup \((.*?)\) failed: (.*)/s;

/** Returns why no test ran if a command of `setup` failed. */
export function explainFailedSetup({ report }: SuiteOutcome): string | undefined {
  const [, command, output = ''] = SETUP_FAILURE.exec(report.installProblem ?? '') ?? [];
  if (command === undefined) return undefined;
  const problem = truncate(output.replaceAll(/\s+/g, ' '), MAX_PROBLEM_CHARS);
  return [
    toSentence(`No test ran, because the \`setup\` command \`${command}\` failed: ${problem}`),
    'Fix that, or change `setup` in `.mindmesh.yaml`.',
    ...(report.hidden === undefined ? [] : [report.hidden]),
    truncate((report.notes ?? []).map(toSentence).join(' '), MAX_NOTES_CHARS / 2),
  ]
    .join(' ')
    .trim();
}

/**
 * Returns what the environment contributed to a run that did not pass, with the settings that fix it; undefined if
 * nothing points to the environment. Notes do so only if no test passed.
 * @param control a run whose failures do not count
 */
export function explainEnvironment({ report, output }: SuiteOutcome, control?: SuiteOutcome): string | undefined {
  const { end, detail, installProblem, counts } = report;
  if (end === 'passed') return undefined;
  if (end === 'late') return 'Set `tests` in `.mindmesh.yaml` to a faster command, or raise `sandbox.time`.';
  if (end === 'over') return `Raise \`sandbox.${detail}\`.`;
  // The output ends with the problem, whose messages are not those of a test.
  const failure = findEnvironmentFailure(output.replace(installProblem ?? '', ''), control?.output)?.text;
  const hasRun = (counts?.passed ?? 0) > 0;
  const problem = hasRun ? undefined : installProblem;
  const notes = (report.notes ?? []).filter((note) => failure !== undefined || !note.startsWith(IMAGE_NOTE));
  const sentences = [
    problem && toSentence(`Installation problem: ${truncate(problem.replaceAll(/\s+/g, ' '), MAX_PROBLEM_CHARS)}`),
    (!hasRun || failure) && truncate(notes.map(toSentence).join(' '), problem ? MAX_NOTES_CHARS / 2 : MAX_NOTES_CHARS),
    problem ? FIX_INSTALLATION : failure,
    end === 'missing' &&
      !problem &&
      !failure &&
      'Declare it as a dependency, or install it with `setup` in `.mindmesh.yaml`.',
  ];
  return sentences.filter(Boolean).join(' ') || undefined;
}

/** Adds the hidden files and the image, which may be the cause, to the reason why a test did not run. */
export function describeSandbox(reason: string, run: SuiteOutcome): string {
  const { hidden, notes, end } = run.report;
  if (end === 'passed' || exceedsLimit(run)) return reason;
  const causes = [hidden, notes?.find((each) => each.startsWith(IMAGE_NOTE))];
  return [reason, ...causes.filter((each) => each !== undefined && !reason.includes(each))].join(' ');
}

export function toSentence(text: string): string {
  return `${text.trim().replace(/\.$/, '')}.`;
}
