import type { BaseResult } from '#protocols/display/proof-text.ts';
import { isSameFailure } from '../develop/developer/failures.ts';
import type { SuiteRun } from '../develop/developer/workbench.ts';
import { findEnvironmentFailure } from '../repository/testing/environment-failures.ts';
import type { SuiteOutcome } from '../repository/testing/report.ts';
import type { TestSuite } from '../repository/testing/suite.ts';
import { explainEnvironment, explainFailedSetup } from './causes.ts';
import type { Checkout } from './checkout.ts';
import type { ProposedTest } from './form.ts';
import type { NarrowCommand } from './narrow/narrowing.ts';
import { describeBreakage, runExistingTests } from './regression.ts';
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
import { addDecoys, applyOverlay, type Overlay, type Version } from './versions.ts';

export interface ReproductionPlan {
  readonly test: ProposedTest;
  /** The most useful first. */
  readonly versions: readonly Version[];
  readonly suite: TestSuite;
  readonly narrow: NarrowCommand | undefined;
  /** Run the existing tests that a version must not break. */
  readonly existing: readonly TestSuite[];
}

export interface ReproductionParts extends Pick<Checkout, 'read'> {
  readonly run: RunTests;
  /** Milliseconds since the reproduction started. */
  elapsedMs(): number;
  onProgress?(text: string): void;
}

/** The test fails at the head, and passes with a version. */
interface Confirmation {
  readonly result: 'shown';
  readonly version: Version;
  readonly atBase: BaseResult;
  /** The existing tests did not finish with that version. */
  readonly isSuiteUnfinished: boolean;
  /** That version is the base, and tests that the change adds or edits do not pass there. */
  readonly breaksOwnTests: boolean;
}

export type Reproduction = { readonly command: TestSuite; readonly failing: SuiteRun } & (
  | (Confirmation & { readonly hasSuggestionFailed?: boolean })
  | (Objection & {
      /** The run that the objection is about, if that is not the failing one. */
      readonly about?: SuiteRun;
      /** The runs of the test with each version, if all were tried in vain. */
      readonly tried?: readonly SuiteOutcome[];
    })
);

/** Runs the command with the new test, on the head with these files. */
type RunTest = (files: Overlay) => Promise<SuiteRun>;

/** A command with which the new test fails at the head. */
interface Context {
  readonly command: TestSuite;
  readonly head: HeadRuns;
  readonly runTest: RunTest;
  readonly plan: ReproductionPlan;
  readonly parts: ReproductionParts;
}

/** Why a version does not confirm the test. */
interface Miss {
  readonly version: Version;
  readonly why: string;
  readonly run: SuiteRun;
  /** The run of the existing tests, if they object. */
  readonly about?: SuiteRun;
}

/** Both runs are repeated once, and again if all runs so far took less than this. */
const CHEAP_MS = 60_000;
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
const FAILS_ALIKE = 'The test fails in the same way without this change.';
const PLACES: Readonly<Record<Version['passedWith']['kind'], string>> = {
  suggestion: 'with the suggestion',
  fix: 'with the proposed fix',
  base: 'at the base',
};

/** Decides whether a test reproduces a finding: by the narrow command, or by the whole suite if that cannot tell. */
export async function reproduce(plan: ReproductionPlan, parts: ReproductionParts): Promise<Reproduction> {
  const { narrow, suite } = plan;
  if (narrow === undefined) return tryCommand(suite, plan, parts);
  const first = await tryCommand(narrow, plan, parts);
  if (!needsWholeSuite(first, narrow)) return first;
  const second = await tryCommand(narrow.related ?? suite, plan, parts);
  // The suite also passes if it does not find the test.
  if (second.result === 'not-run' && second.failing.report.end === 'passed') return first;
  // Other tests of the suite may hide what the environment does to this one.
  const isBlocked = first.result !== 'shown' && first.isEnvironment === true;
  return isBlocked && second.result !== 'shown' && second.isFinal !== true ? first : second;
}

function needsWholeSuite(reproduction: Reproduction, { skipsScript = false }: NarrowCommand): boolean {
  if (reproduction.result === 'shown') return false;
  const { failing, tried = [] } = reproduction;
  // The test may fail for lack of the script's settings, and one test does not reach a coverage threshold.
  if (tried.some((run) => run.report.end === 'failed' && (skipsScript || countOf(run).failed === 0))) return true;
  const { end } = failing.report;
  if (end === 'broken' || end === 'missing') return skipsScript;
  return end === 'uncounted' || (end === 'none' && countOf(failing).skipped === 0);
}

async function tryCommand(command: TestSuite, plan: ReproductionPlan, parts: ReproductionParts): Promise<Reproduction> {
  const { test, versions } = plan;
  const runTest: RunTest = async (files) => {
    const current = await applyOverlay(files, parts.read)(test.path);
    return parts.run(command, new Map(files).set(test.path, placeTest(current, test)));
  };
  parts.onProgress?.(`running the test with \`${command.shown}\``);
  const failing = await runTest(HEAD);
  const common = { command, failing };
  const failedSetup = explainFailedSetup(failing);
  if (failedSetup !== undefined) return { ...common, ...notRun(failedSetup), isEnvironment: true };
  const problem = explainNoResult(failing);
  if (problem !== undefined)
    return { ...common, ...blame(notRun(`The test ${problem}.`), explainEnvironment(failing)) };
  const head = { test, failing, control: await parts.run(command, HEAD) };
  const invalid = checkFailure(head);
  if (invalid?.isFinal) return { ...common, ...invalid };
  if (invalid !== undefined)
    return { ...common, ...blame(invalid, explainEnvironment(exceedsLimit(head.control) ? head.control : failing)) };
  const context = { command, head, runTest, plan, parts };
  const misses: Miss[] = [];
  for (const candidate of versions) {
    // If existing tests reject a fix that works, they may require the new behaviour. Then those of the change count.
    const version = misses.some(({ about }) => about) ? { ...candidate, tests: undefined } : candidate;
    const outcome = await tryVersion(version, context);
    if ('why' in outcome) {
      misses.push({ ...outcome, version });
      continue;
    }
    const hasSuggestionFailed = misses.some(
      (each) => each.version.passedWith.kind === 'suggestion' && !each.about && !hasPassed(each.run, head),
    );
    return { ...common, ...outcome, ...(outcome.result === 'shown' && { hasSuggestionFailed }) };
  }
  const about = misses[0]?.about ?? misses[0]?.run;
  return { ...common, ...explainMisses(misses, head), about, tried: misses.map(({ run }) => run) };
}

/** Returns what the test shows if it passes with a version, and otherwise why it does not. */
async function tryVersion(
  version: Version,
  context: Context,
): Promise<Confirmation | Objection | Omit<Miss, 'version'>> {
  const { command, head, runTest, plan, parts } = context;
  const { files, tests = HEAD, passedWith } = version;
  parts.onProgress?.(`running the test ${PLACES[passedWith.kind]}`);
  const run = await runTest(files);
  let reference = head;
  let why = explainNoPass(run, head);
  const mayBeOtherTests = why !== undefined && !isReportedFailed(head.test, run) && !exceedsLimit(run);
  const mayBeOwnTests = mayBeOtherTests && tests.size > 0;
  const broken = countOf(run).failed - countOf(head.control).failed;
  if (mayBeOtherTests && run.report.end === 'failed' && (mayBeOwnTests || broken > 0)) {
    // The command also runs existing tests, which may fail with this version. They count as they do in another file.
    reference = { ...head, control: await parts.run(command, files) };
    if (hasPassed(run, reference)) {
      if (!mayBeOwnTests) return { why: describeBreakage(broken), run, about: run };
      why = explainNoPass(run, reference);
    }
  }
  if (why !== undefined) return (mayBeOwnTests && (await tryWithOldTests(version, context))) || { why, run };
  // The existing tests have run already if the whole suite is the command.
  const hasRun = command === plan.suite || plan.existing.includes(command);
  const commands = hasRun && reference === head ? [] : plan.existing;
  if (commands.length > 0) parts.onProgress?.(`running the existing tests ${PLACES[passedWith.kind]}`);
  const existing = await runExistingTests(version, commands, parts.run);
  if (existing.why !== undefined) return { why: existing.why, run, about: existing.run };
  const atBase = await compareWithBase(version, context);
  if (typeof atBase !== 'string') return atBase;
  parts.onProgress?.('repeating both runs');
  const unstable = await checkRepeats(version, reference, context);
  if (unstable !== undefined) return unstable;
  const own = tests.size > 0 ? await runExistingTests({ passedWith, files }, plan.existing, parts.run) : undefined;
  const breaksOwnTests = own?.why !== undefined;
  return {
    result: 'shown',
    version,
    atBase,
    isSuiteUnfinished: existing.isUnfinished,
    breaksOwnTests,
  };
}

/**
 * The tests of the change may keep the new test from compiling or loading at the base. They are then reverted for all
 * runs, including the failing one, so that only product code differs.
 */
async function tryWithOldTests({ tests = HEAD, ...base }: Version, { command, plan, parts }: Context) {
  const run: RunTests = (each, files, maxMs) => parts.run(each, new Map([...tests, ...files]), maxMs);
  const read = applyOverlay(tests, parts.read);
  const reproduction = await tryCommand(command, { ...plan, versions: [base] }, { ...parts, read, run });
  if (reproduction.result !== 'shown') return undefined;
  const { result, version, atBase, isSuiteUnfinished } = reproduction;
  return { result, version, atBase, isSuiteUnfinished, breaksOwnTests: true };
}

/** Objects if the test fails alike at the base. Otherwise returns its result there. */
async function compareWithBase(
  version: Version,
  { command, head, runTest, plan, parts }: Context,
): Promise<Objection | BaseResult> {
  const base = plan.versions.find(({ passedWith }) => passedWith.kind === 'base');
  if (base === undefined) return 'unknown';
  if (version.passedWith.kind === 'base') return 'passed';
  parts.onProgress?.('running the test at the base');
  const { tests = HEAD } = base;
  let { files } = base;
  let [failing, atBase] = [head.failing, await runTest(files)];
  // The tests of the change add failures there, or keep the test from loading.
  const isComparable = isReportedFailed(head.test, atBase) && countOf(atBase).failed === countOf(failing).failed;
  if (tests.size > 0 && atBase.report.end !== 'passed' && !isComparable) {
    const old = await runTest(tests);
    if (isReportedFailed(head.test, old)) {
      files = new Map([...tests, ...files]);
      [failing, atBase] = [old, await runTest(files)];
    }
  }
  if (exceedsLimit(atBase)) return 'unknown';
  if (!failsAgain(atBase, head)) {
    if (explainNoPass(atBase, { ...head, failing }) === undefined) return 'passed';
    if (explainNoResult(atBase) !== undefined) return 'failed';
    // Other tests of the command may fail or be skipped only at the base.
    const control = await parts.run(command, files);
    if (exceedsLimit(control)) return 'unknown';
    return hasPassed(atBase, { ...head, control }) ? 'passed' : 'failed';
  }
  if (!isSameFailure(atBase.output, failing.output)) return 'failed';
  // A fix makes the test pass, so a missing file is its input, and no requirement.
  const failure = findEnvironmentFailure(failing.output, head.control.output);
  return failure === undefined || failure.kind === 'file' ? UNCHANGED : blame(notRun(FAILS_ALIKE), failure.text);
}

function explainMisses(misses: readonly Miss[], { failing, control }: HeadRuns): Objection {
  const causes = misses.map(({ version, run, about }) => {
    if (about !== undefined) return exceedsLimit(about) ? explainEnvironment(about) : undefined;
    // The base does not have the files that the change adds.
    const isUnlike = version.passedWith.kind === 'base' && !exceedsLimit(run);
    return explainEnvironment(isUnlike ? failing : run, control);
  });
  const cause = misses.length === 0 ? explainEnvironment(failing, control) : causes.find(Boolean);
  const why = misses.map(({ version, why }) => `${PLACES[version.passedWith.kind]}, ${why}`).join('; ');
  const reason = `The test fails, but that does not show a defect: ${why || 'there is no fix or base to compare with'}.`;
  return blame({ result: 'not-reproduced', reason }, cause);
}

/** A failure of the environment says nothing about the finding. */
function blame(objection: Objection, cause: string | undefined): Objection {
  return cause === undefined ? objection : { ...notRun(`${objection.reason} ${cause}`), isEnvironment: true };
}

function failsAgain(run: SuiteOutcome, head: HeadRuns): boolean {
  return run.report.end === 'failed' && checkFailure({ ...head, failing: run }) === undefined;
}

/**
 * Objects unless the test fails at the head and passes with the version again.
 * @param reference has the run of the version without the test, if that differs from the head's
 */
async function checkRepeats(
  version: Version,
  reference: HeadRuns,
  { head, runTest, parts }: Context,
): Promise<Objection | undefined> {
  let isConfirmed = false;
  let cause: string | undefined;
  for (const [headFiles, fixedFiles] of [await addDecoys(version, parts), [HEAD, version.files] as const]) {
    const [failing, passing] = [await runTest(headFiles), await runTest(fixedFiles)];
    const limited = [failing, passing].find(exceedsLimit);
    if (limited !== undefined)
      return blame(notRun(`A repeated run ${explainNoResult(limited)}.`), explainEnvironment(limited));
    const hasNewFailure =
      isReportedFailed(head.test, passing) || countOf(passing).failed > countOf(reference.control).failed;
    // A linter in the test command may reject the decoys. Then the plain runs decide.
    isConfirmed = failsAgain(failing, head) && explainNoPass(passing, reference) === undefined;
    cause = findEnvironmentFailure(passing.output, head.failing.output)?.text;
    if (failing.report.end === 'passed' || hasPassed(failing, head)) return UNSTABLE;
    if (hasNewFailure) return blame(UNSTABLE, cause);
    if (isConfirmed && parts.elapsedMs() >= CHEAP_MS) break;
  }
  return isConfirmed ? undefined : blame(UNSTABLE, cause);
}
