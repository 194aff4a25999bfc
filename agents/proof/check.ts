import { folderOf, listAncestors } from '#lib/repository-paths.ts';
import { listFailureLines } from '../develop/developer/failures.ts';
import { findEnvironmentFailure } from '../repository/testing/environment-failures.ts';
import { findErrorLine } from '../repository/testing/error-line.ts';
import { fileNameOf, joinPath, type RepositoryFacts } from '../repository/testing/facts.ts';
import type { SuiteOutcome } from '../repository/testing/report.ts';
import type { TestSuite } from '../repository/testing/suite.ts';
import { describeSandbox, explainEnvironment, explainFailedSetup, FIX_COMMAND, toSentence } from './causes.ts';
import type { Checkout } from './checkout.ts';
import { narrowSuite } from './commands.ts';
import { findExistingTests } from './existing-tests.ts';
import { detectTestLanguage } from './file-roles.ts';
import type { NarrowCommand, TestTarget } from './narrow/narrowing.ts';
import { addModuleFiles } from './narrow/rust-features.ts';
import { TEST_FILE_VARIABLE } from './narrow/variable.ts';
import { MAX_SUITE_MS } from './regression.ts';
import type { RunTests } from './run-tests.ts';
import { countOf, exceedsLimit, explainNoResult } from './runs.ts';
import { applyOverlay, type Overlay, revertProduct } from './versions.ts';

/** Whether the tests near a source file run in the sandbox. */
export interface EnvironmentCheck {
  /** `inconclusive`: there is no test, or those that ran are skipped or merely fail. Only `not-run` stops a proof. */
  readonly result: 'works' | 'inconclusive' | 'not-run';
  /** Whole sentences. Empty if it works. */
  readonly reason: string;
  /** The run that decided. */
  readonly attempt?: Attempt;
}

interface Attempt {
  readonly test: TestTarget;
  readonly command: NarrowCommand;
  readonly isNarrowed: boolean;
  readonly run: SuiteOutcome;
}

export interface CheckParts {
  readonly run: RunTests;
  /** The only test file to try. It runs at the head, as its user sees it. */
  readonly requested?: string | undefined;
  onProgress?(text: string): void;
}

/** Test files that a check tries. */
const MAX_CHECKED_TESTS = 3;
const OTHER_TESTS = `Nothing shows that the passing tests are in this file. Make \`tests\` run only $${TEST_FILE_VARIABLE}.`;
const MAX_ERROR_CHARS = 240;
const INSTALL_SCRIPT = /"(postinstall|prepare)"\s*:/;
const MANIFESTS = [
  'package.json',
  'pyproject.toml',
  'setup.py',
  'Cargo.toml',
  'pom.xml',
  'build.gradle',
  'build.gradle.kts',
];

/** Identifies the files that share the result of a check. */
export function identifyPackage(path: string, suite: TestSuite, { paths }: RepositoryFacts): string {
  const isRoot = (folder: string) =>
    folder === suite.folder || path.endsWith('.go') || MANIFESTS.some((name) => paths.includes(joinPath(folder, name)));
  return `${detectTestLanguage(path)} ${listAncestors(folderOf(path)).find(isRoot)}`;
}

/**
 * Runs an existing test near a source file, narrowed as in a proof. It runs at the base, where no defect of the change
 * can be the reason for a failure, but with the manifests and configuration of the head, which the proof will have.
 */
export async function checkEnvironment(
  { path, suite }: { readonly path: string; readonly suite: TestSuite },
  checkout: Checkout,
  parts: CheckParts,
): Promise<EnvironmentCheck> {
  const tryHead = () => tryTests(findExistingTests(path, checkout), suite, new Map(), checkout, parts);
  if (parts.requested !== undefined) return confirmOwnTests(await tryHead(), parts);
  const reverted = await revertProduct('', checkout);
  const base: Overlay = new Map([...(reverted?.files ?? []), ...(reverted?.tests ?? [])]);
  const paths = [...new Set([...checkout.facts.paths, ...base.keys()])].filter((each) => base.get(each) !== null);
  const source = { ...checkout, facts: { ...checkout.facts, paths }, read: applyOverlay(base, checkout.read) };
  const atBase = await tryTests(findExistingTests(path, source), suite, base, checkout, parts);
  if (atBase.result !== 'not-run' || base.size === 0 || (atBase.attempt && exceedsLimit(atBase.attempt.run)))
    return atBase;
  // The change may remove a dependency of the base, or repair the tests.
  const atHead = await tryHead();
  return atHead.result === 'not-run' ? atBase : atHead;
}

async function tryTests(
  tests: AsyncIterable<TestTarget>,
  suite: TestSuite,
  files: Overlay,
  checkout: Checkout,
  { run, requested, onProgress }: CheckParts,
): Promise<EnvironmentCheck> {
  const checks: Required<EnvironmentCheck>[] = [];
  const progress = `checking the environment at the ${files.size > 0 ? 'base' : 'head'} with`;
  for await (const test of tests) {
    if (requested !== undefined && test.path !== requested) continue;
    const narrow = narrowSuite(suite, test, await addModuleFiles(test.path, checkout));
    const command = narrow ?? suite;
    onProgress?.(`${progress} \`${command.shown}\``);
    const attempt = { test, command, isNarrowed: narrow !== undefined, run: await run(command, files) };
    const check = { ...evaluate(attempt, checkout), attempt };
    if (check.result === 'works' || narrow === undefined || exceedsLimit(attempt.run)) return check;
    const isRepeated = check.result === 'not-run' && checks.some(({ reason }) => reason === check.reason);
    if (checks.push(check) === MAX_CHECKED_TESTS || isRepeated) break;
  }
  // A skipped test says less than one that cannot run, and that less than one that ran.
  const best =
    checks.find(({ result, attempt }) => result === 'inconclusive' && attempt.run.report.end === 'failed') ??
    checks.find(({ result }) => result === 'not-run') ??
    checks[0];
  if (best === undefined) return { result: 'inconclusive', reason: 'No existing test was found for this file.' };
  const { test, command, run: failed } = best.attempt;
  if (best.result !== 'not-run' || (command.skipsScript !== true && failed.report.end !== 'uncounted')) return best;
  // A proof falls back to the whole suite too.
  const wider = command.related ?? suite;
  onProgress?.(`${progress} \`${wider.shown}\``);
  const attempt = { test, command: wider, isNarrowed: false, run: await run(wider, files, MAX_SUITE_MS) };
  const whole = evaluate(attempt, checkout);
  return whole.result === 'not-run' ? best : { ...whole, attempt };
}

/** A repository's own command may run other files instead, so fewer tests must pass without the requested one. */
async function confirmOwnTests(check: EnvironmentCheck, { run, onProgress }: CheckParts): Promise<EnvironmentCheck> {
  if (check.result !== 'works' || check.attempt === undefined) return check;
  const { test, command, isNarrowed, run: first } = check.attempt;
  if (isNarrowed && !command.shown.includes(TEST_FILE_VARIABLE)) return check;
  onProgress?.(`running the same command without ${test.path}`);
  const control = await run(command, new Map([[test.path, null]]));
  if (!exceedsLimit(control) && countOf(control).passed < countOf(first).passed) return check;
  return { ...check, result: 'inconclusive', reason: OTHER_TESTS };
}

function evaluate({ test, run }: Attempt, checkout: Checkout): Omit<EnvironmentCheck, 'attempt'> {
  const failedSetup = explainFailedSetup(run);
  if (failedSetup !== undefined) return { result: 'not-run', reason: failedSetup };
  const { end } = run.report;
  if ((end === 'passed' || end === 'failed') && countOf(run).passed > 0) return { result: 'works', reason: '' };
  const cause = explainSkippedScript(test.path, run, checkout) ?? explainEnvironment(run);
  const failures = listFailureLines(run.output).filter((line) => !line.includes('failing tests:'));
  // Node reports a file that does not load as one failed test, under the name of the file.
  const isUnloaded = failures.length > 0 && failures.every((line) => isTitle(fileNameOf(test.path), line));
  const error = findErrorLine(run.output)?.slice(0, MAX_ERROR_CHARS);
  const problem = explainNoResult(run) ?? `${isUnloaded ? 'does not load' : 'fails'}: ${error}`;
  const fact = toSentence(`An existing test ${problem}`);
  const isOwnError = run.output.split('\n').some((line) => line.replace(/:\d+$/, ':').endsWith(`${test.path}:`));
  const isOldFailure = end === 'failed' && cause === undefined && (!isUnloaded || isOwnError);
  const mayWork = end === 'none' ? run.report.installProblem === undefined : isOldFailure;
  return mayWork
    ? { result: 'inconclusive', reason: `${fact} ${run.report.hidden ?? ''}`.trim() }
    : { result: 'not-run', reason: describeSandbox(`${fact} ${cause ?? FIX_COMMAND}`, run) };
}

/** Packages are installed without scripts, which may create the file that a test misses. */
function explainSkippedScript(path: string, { report, output }: SuiteOutcome, { facts, hasSetup }: Checkout) {
  if (hasSetup || report.installProblem !== undefined || detectTestLanguage(path) !== 'JavaScript') return undefined;
  const failure = findEnvironmentFailure(output);
  const manifests = listAncestors(folderOf(path)).map((folder) => facts.text(joinPath(folder, 'package.json')));
  const script = INSTALL_SCRIPT.exec(manifests.join())?.[1];
  if (failure?.kind !== 'file' || script === undefined) return undefined;
  return `${failure.text} The \`${script}\` script was skipped: if it creates the file, set \`setup: [npm rebuild]\`.`;
}

function isTitle(fileName: string, line: string): boolean {
  return /^\s*(?:✖|not ok \d+ -) \S+(?: \([\d.]+ms\))?$/.test(line) && line.includes(fileName);
}
