import { resolve } from 'node:path';
import { ignoreError } from '#lib/ignore-error.ts';
import type { LocalReviewView, ReviewUsage } from '#protocols/api/review.ts';
import type { Severity } from '#protocols/events/event.ts';
import { isAtLeast, SEVERITIES } from '#protocols/events/event-constants.ts';
import { REVIEWER_MODES } from '#protocols/work/review-team.ts';
import { readGeneralFile } from '../../../../node/config/definition-files.ts';
import { getList, getString, isOn, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT, REVIEW_EXIT } from '../../exit-codes.ts';
import { createDisplay, print } from '../../format.ts';
import { PLAIN } from '../../output/paint.ts';
import { createStepProgress } from '../../progress.ts';
import { toReport } from '../../views/reports/reports.ts';
import { formatCost, formatOutcome, reviewRendering } from '../../views/review.ts';
import { expandHookArgs, explainEmptyHookRun } from './pre-commit.ts';
import { runReview } from './run-review.ts';

export const run: CommandHandler = async (given, terminal) => {
  const args = expandHookArgs(given, terminal.env);
  if (isOn(args, 'check-tests')) return (await import('./check-tests.ts')).runTestCheck(args, terminal);
  const named = getList(args, 'general').flatMap((text) => text.split(','));
  const paths = named.filter((name) => name.endsWith('.md'));
  if (paths.length > 0 && isOn(args, 'post')) throw usageError('--post cannot be combined with a file in --general');
  const allowsNoModel = isOn(args, 'allow-no-model');
  if (allowsNoModel && isOn(args, 'require-model'))
    throw usageError('pass either --require-model or --allow-no-model, not both');
  const failOn = SEVERITIES.find((each) => each === getString(args, 'fail-on'));
  const files = paths.map((path) => ({ path, definitions: readGeneralFile(resolve(terminal.cwd, path)).definitions }));
  const request = {
    cwd: terminal.cwd,
    url: getString(args, 'url'),
    base: getString(args, 'base'),
    head: getString(args, 'head'),
    staged: isOn(args, 'staged'),
    generals: named.filter((name) => !paths.includes(name)),
    reviewers: REVIEWER_MODES.find((each) => each === getString(args, 'reviewers')),
    failOn,
    post: isOn(args, 'post'),
    prove: isOn(args, 'prove'),
    requireModel: isOn(args, 'require-model'),
    isGate: !allowsNoModel && (failOn !== undefined || isOn(args, 'pre-commit')),
  };
  const dir = getString(args, 'results-dir');
  const resultsDir = dir ? resolve(terminal.cwd, dir) : undefined;
  const signal = terminal.interrupted();
  const progress = createStepProgress(terminal);
  const onUsage = (usage: ReviewUsage) => {
    if (signal.aborted && usage.calls > 0) progress.step(`Interrupted. Cost so far: ${formatCost(usage)}`);
  };
  const running = runReview(request, args, terminal, { signal, onProgress: progress.step, onUsage, files, resultsDir });
  const reviewed = await ignoreError(running, () => signal.aborted).finally(progress.end);
  if (reviewed === undefined) return REVIEW_EXIT.interrupted;
  const view = explainEmptyHookRun(reviewed, args, terminal.env);
  const report = toReport(view, getString(args, 'output'));
  if (report) await print(report, { table: () => '', names: () => [] }, { output: 'json' }, terminal);
  else await print(view, reviewRendering, args, terminal);
  // The output is for a program, but its log should still show the outcome.
  if (!['table', 'wide'].includes(getString(args, 'output') ?? 'table'))
    terminal.stderr.write(formatOutcome(view, { ...createDisplay(terminal), paint: PLAIN, wide: false }));
  return signal.aborted ? REVIEW_EXIT.interrupted : toExitCode(view, failOn);
};

/** A defect fails even an incomplete review: another run would not make it go away. */
function toExitCode({ findings, state, posted }: LocalReviewView, failOn: Severity | undefined): number {
  if (failOn && findings.some(({ kind, severity }) => kind === 'defect' && isAtLeast(severity, failOn)))
    return EXIT.failed;
  return state === 'complete' && posted !== false ? EXIT.ok : REVIEW_EXIT.incomplete;
}
