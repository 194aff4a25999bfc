import { plural } from '../../../../../lib/plural.ts';
import { isSameFailure } from '../failures.ts';
import type { SuiteOutcome } from '../testing/report.ts';
import type { TestSuite } from '../testing/suite.ts';
import type { Checkout } from './checkout.ts';
import type { ProposedTest } from './form.ts';
import type { NarrowCommand } from './narrow/narrowing.ts';
import type { RunTests } from './run-tests.ts';
import {
  checkFailure,
  countOf,
  exceedsLimit,
  explainNoPass,
  explainNoResult,
  type HeadRuns,
  hasPassed,
  isReportedFailed,
  notRun,
  type Objection,
} from './runs.ts';
import { placeTest } from './test-file.ts';
import { addDecoys, type Overlay, type Version } from './versions.ts';

export interface TrialPlan {
  readonly test: ProposedTest;
  /** The most useful first. */
  readonly versions: readonly Version[];
  readonly suite: TestSuite;
  readonly narrow: NarrowCommand | undefined;
}

export interface TrialParts extends Pick<Checkout, 'read'> {
  readonly run: RunTests;
  /** Milliseconds since the trial started. */
  elapsedMs(): number;
}

export type Trial = { readonly command: TestSuite; readonly failing: SuiteOutcome } & (
  | {
      readonly result: 'reproduced';
      readonly version: Version;
      readonly failsAtBase: boolean;
      readonly hasSuggestionFailed: boolean;
    }
  | (Objection & {
      /** The run that the objection is about, if that is not the failing one. */
      readonly about?: SuiteOutcome;
      /** The runs of the test with each version, if all were tried in vain. */
      readonly tried?: readonly SuiteOutcome[];
    })
);

/** Both runs are repeated once, and again if all runs so far took less than this. */
const CHEAP_MS = 60_000;
/** Limits a run of the existing tests. A slower suite objects to nothing. */
export const MAX_SUITE_MS = 180_000;
const HEAD: Overlay = new Map();
const UNSTABLE = {
  result: 'not-reproduced',
  reason: 'The result changed in a repeated run: the test is flaky, or depends on the source text.',
  isFinal: true,
} as const;
/** Any old behaviour can be called a defect, and "fixed". */
const UNCHANGED = {
  result: 'not-reproduced',
  reason:
    'The test fails in the same way without this change: it shows older behaviour, or a case that the change does not handle.',
  isFinal: true,
} as const;
const PLACES: Readonly<Record<Version['passedWith']['kind'], string>> = {
  suggestion: 'with the suggestion',
  fix: 'with the proposed fix',
  base: 'at the base',
};

/** Decides whether a test reproduces a finding: by the narrow command, or by the whole suite if that cannot tell. */
export async function runTrial(plan: TrialPlan, parts: TrialParts): Promise<Trial> {
  const { narrow, suite } = plan;
  if (narrow === undefined) return tryCommand(suite, plan, parts);
  const first = await tryCommand(narrow, plan, parts);
  if (!needsWholeSuite(first, narrow)) return first;
  const second = await tryCommand(suite, plan, parts);
  // The suite also passes if it does not find the test.
  return second.result === 'not-run' && second.failing.report.end === 'passed' ? first : second;
}

function needsWholeSuite(trial: Trial, { skipsScript = false }: NarrowCommand): boolean {
  if (trial.result === 'reproduced') return false;
  const { failing, tried = [] } = trial;
  // The test may fail for lack of the script's settings, and one test does not reach a coverage threshold.
  if (tried.some((run) => run.report.end === 'failed' && (skipsScript || countOf(run).failed === 0))) return true;
  const { end } = failing.report;
  if (end === 'broken' || end === 'missing') return skipsScript;
  return end === 'uncounted' || (end === 'none' && countOf(failing).skipped === 0);
}

async function tryCommand(command: TestSuite, { test, versions, suite }: TrialPlan, parts: TrialParts): Promise<Trial> {
  const runTest = async (files: Overlay) => {
    const current = files.has(test.path) ? (files.get(test.path) ?? undefined) : await parts.read(test.path);
    return parts.run(command, new Map(files).set(test.path, placeTest(current, test)));
  };
  const failing = await runTest(HEAD);
  const common = { command, failing };
  const problem = explainNoResult(failing);
  if (problem !== undefined) return { ...common, ...notRun(`The test ${problem}.`) };
  const head = { test, failing, control: await parts.run(command, HEAD) };
  const invalid = checkFailure(head);
  if (invalid !== undefined) return { ...common, ...invalid };
  const misses: Miss[] = [];
  const tried: SuiteOutcome[] = [];
  for (const version of versions) {
    const run = await runTest(version.files);
    const why = explainNoPass(run, head);
    // The existing tests have run already if the whole suite is the command.
    const checkSuite = () => (command === suite ? undefined : findRegression(version, suite, parts));
    const miss = why === undefined ? await checkSuite() : { why, run };
    if (miss === undefined) {
      const base = versions.find((each) => each !== version && each.passedWith.kind === 'base');
      const atBase = base && (await runTest(base.files));
      const failsAtBase = atBase !== undefined && failsAgain(atBase, head);
      if (failsAtBase && isSameFailure(atBase.output, failing.output)) return { ...common, ...UNCHANGED };
      const unstable = await checkRepeats(version, head, runTest, parts);
      if (unstable !== undefined) return { ...common, ...unstable };
      const hasSuggestionFailed = tried.some(
        (each, at) => versions[at]?.passedWith.kind === 'suggestion' && !hasPassed(each, head),
      );
      return { ...common, result: 'reproduced', version, failsAtBase, hasSuggestionFailed };
    }
    tried.push(run);
    misses.push({ ...miss, why: `${PLACES[version.passedWith.kind]}, ${miss.why}` });
  }
  const why = misses.map((miss) => miss.why).join('; ') || 'there is no fix or base to compare with';
  const reason = `The test fails, but that does not show a defect: ${why}.`;
  const result = misses.some(({ run }) => exceedsLimit(run)) ? 'not-run' : 'not-reproduced';
  return { ...common, result, reason, about: misses[0]?.run, tried };
}

function failsAgain(run: SuiteOutcome, head: HeadRuns): boolean {
  return run.report.end === 'failed' && checkFailure({ ...head, failing: run }) === undefined;
}

/** Why a version does not confirm the test. */
interface Miss {
  readonly why: string;
  readonly run: SuiteOutcome;
}

/** Any behaviour can be "fixed". If existing tests require it, it is intended. */
async function findRegression({ files }: Version, suite: TestSuite, parts: TrialParts): Promise<Miss | undefined> {
  const run = await parts.run(suite, files, MAX_SUITE_MS);
  const { end } = run.report;
  if (end === 'passed' || (end === 'late' && countOf(run).failed === 0)) return undefined;
  const before = await parts.run(suite, HEAD, MAX_SUITE_MS);
  const more = countOf(run).failed - countOf(before).failed;
  if (more > 0) return { why: `it passes, but that breaks ${plural(more, 'existing test')}`, run };
  const problem = end === 'late' || end === before.report.end ? undefined : explainNoResult(run);
  return problem === undefined ? undefined : { why: `it passes, but the existing suite ${problem}`, run };
}

/** Objects unless the test fails at the head and passes with the version again. */
async function checkRepeats(
  version: Version,
  head: HeadRuns,
  runTest: (files: Overlay) => Promise<SuiteOutcome>,
  parts: TrialParts,
): Promise<Objection | undefined> {
  let isConfirmed = false;
  for (const [headFiles, fixedFiles] of [await addDecoys(version, parts), [HEAD, version.files] as const]) {
    const [failing, passing] = [await runTest(headFiles), await runTest(fixedFiles)];
    const limited = [failing, passing].find(exceedsLimit);
    if (limited !== undefined) return notRun(`A repeated run ${explainNoResult(limited)}.`);
    const hasNewFailure =
      isReportedFailed(head.test, passing) || countOf(passing).failed > countOf(head.control).failed;
    if (failing.report.end === 'passed' || hasPassed(failing, head) || hasNewFailure) return UNSTABLE;
    // A linter in the test command may reject the decoys. Then the plain runs decide.
    isConfirmed = failsAgain(failing, head) && explainNoPass(passing, head) === undefined;
    if (isConfirmed && parts.elapsedMs() >= CHEAP_MS) break;
  }
  return isConfirmed ? undefined : UNSTABLE;
}
