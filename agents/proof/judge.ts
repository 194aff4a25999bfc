import type { BaseResult } from '#protocols/display/proof-text.ts';
import { MAX_PROOF_TEST_BYTES, type Proof } from '#protocols/work/proof.ts';
import type { FileEdit } from '../develop/developer/form.ts';
import { EMPTY_DRAFT } from '../develop/developer/tools/conversation.ts';
import { WorkingCopy } from '../develop/developer/tools/working-copy.ts';
import type { WorkbenchParts } from '../develop/developer/workbench.ts';
import type { TestSuite } from '../repository/testing/suite.ts';
import { findToleratedAddition } from './additions.ts';
import { describeSandbox } from './causes.ts';
import { type Checkout, loadCheckout, type ProofStep } from './checkout.ts';
import { narrowSuite, selectSuite } from './commands.ts';
import { listNearestTests } from './existing-tests.ts';
import { isTestFile } from './file-roles.ts';
import type { ProofAnswer, ProposedTest } from './form.ts';
import type { NarrowCommand } from './narrow/narrowing.ts';
import { addModuleFiles } from './narrow/rust-features.ts';
import { reproduce } from './reproduction.ts';
import { createTestRunner } from './run-tests.ts';
import { notRun } from './runs.ts';
import { nameRuntime } from './runtime.ts';
import type { Claim, ProofState } from './state.ts';
import { findTestProblem, isPlainPath, placeTest } from './test-file.ts';
import {
  applySuggestion,
  findChangedTests,
  isAtFinding,
  type Overlay,
  revertProduct,
  type Version,
} from './versions.ts';

export interface Judgement extends Pick<Proof, 'result' | 'atBase' | 'reason' | 'test' | 'passedWith'> {
  /** The command and output that help the model with its next attempt. */
  readonly output?: string;
  /** There is no further attempt. */
  readonly isFinal?: boolean;
  readonly isEnvironment?: boolean;
}

/** Of a suite with more test files than this, only the nearest ones run. */
export const MAX_SUITE_FILES = 150;
const NEARBY_FILES = 5;
const MAX_FIX_BYTES = 4_000;
/** No run can tell a regression from an intended change. */
const CHANGED = 'The base confirms that the change alters this behaviour. If that is intended, it needs no fix.';
const REMOVED_ASSERTION = /^-(?!\s*(?:import|from|use)\b|.*\brequire\().*(?:assert|expect|should|want)/im;

/**
 * Runs the model's test, and decides what it shows. May be interrupted at any point and repeated.
 * @param deadline wall-clock milliseconds
 */
export async function judgeTest(
  { test, fix }: { readonly test: ProposedTest; readonly fix: ProofAnswer['fix'] },
  { claim, commits }: ProofState,
  deadline: number,
  step: ProofStep,
): Promise<Judgement> {
  const { parts } = step;
  const checkout = await loadCheckout(step);
  const patch =
    (await findTestProblem(test, claim.path, checkout, parts.syntax)) ?? (await addTest(test, checkout, parts));
  if (typeof patch === 'string') return notRun(`The test was rejected: ${patch}.`);
  const suite = selectSuite(checkout.suites, test.path);
  if (suite === undefined) return notRun('The test was rejected: no test command covers its path.');
  const own = await applyFix(fix, claim, checkout, parts);
  const rejection = typeof own === 'string' ? `The proposed fix was rejected: ${own}.` : undefined;
  const base = await revertProduct(commits.base, checkout);
  const added = base && (await findToleratedAddition(test, base.files, checkout));
  const candidates = [await applySuggestion(claim, checkout), own, added === undefined ? base : undefined];
  const versions = candidates.filter((each) => typeof each === 'object');
  if (rejection !== undefined && versions.length === 0) return notRun(rejection);
  const narrow = narrowSuite(suite, { ...test, subject: claim.path }, await addModuleFiles(test.path, checkout));
  const nearby = narrow && (await selectNearbyTests(narrow, suite, [test.path, claim.path], checkout));
  const existing = nearby ?? [narrow?.related ?? suite];
  const startedAt = parts.runtime.monotonic();
  const elapsedMs = () => parts.runtime.monotonic() - startedAt;
  const run = createTestRunner(deadline, step);
  const reproduction = await reproduce(
    { test, versions, suite, narrow, existing },
    { read: checkout.read, run, elapsedMs, onProgress: parts.onProgress },
  );
  const { command, failing } = reproduction;
  const masked = parts.redact(patch.text);
  const shown = {
    patch: masked,
    ...(masked !== patch.text && { isAltered: true as const }),
    command: command.shown,
    directory: command.folder,
    output: failing.output.trim(),
  };
  if (reproduction.result === 'shown') {
    const { passedWith } = reproduction.version;
    const atBase = added === undefined ? reproduction.atBase : 'failed';
    const reason = [
      atBase === 'passed' ? CHANGED : explainObservation(passedWith.kind, atBase, added),
      reproduction.hasSuggestionFailed && 'The suggestion does not make the test pass.',
      reproduction.isSuiteUnfinished && 'The existing tests did not finish, so they may still require this behaviour.',
      (nearby ?? narrow?.related) &&
        command !== suite &&
        'Only the nearest existing tests were run, because the suite is large.',
      reproduction.breaksOwnTests &&
        'The change has tests of its own that do not pass without it: if they require this behaviour, it is intended.',
      passedWith.kind === 'base' &&
        !reproduction.breaksOwnTests &&
        editsAssertions(checkout) &&
        'The change also edits existing assertions, so the new behaviour may be intended.',
    ]
      .filter(Boolean)
      .join(' ');
    if (atBase === 'passed') return { result: 'reproduced', atBase, reason, test: shown, passedWith };
    // Without `passedWith`, no reader calls the fix tested.
    return { result: 'not-reproduced', atBase, reason, test: shown };
  }
  const { result, about = failing, tried, isFinal, isEnvironment } = reproduction;
  const why =
    result === 'not-run'
      ? await nameRuntime(describeSandbox(reproduction.reason, about), test.path, suite, run)
      : reproduction.reason;
  const reason = tried !== undefined && rejection !== undefined ? `${rejection} ${why}` : why;
  return { result, reason, test: shown, output: `$ ${about.suite.shown}\n${about.output}`, isFinal, isEnvironment };
}

function explainObservation(fix: Version['passedWith']['kind'], atBase: BaseResult, added: string | undefined): string {
  const run = atBase === 'failed' ? 'it does not pass at the base' : 'it could not be run at the base';
  const why = added === undefined ? run : `it uses ${added}, which the base does not have`;
  return `A new test fails, and passes with ${fix === 'suggestion' ? 'the suggestion' : 'a fix by the model'}, but ${why}. So it shows what the code does, not that this is a defect or that the fix is right.`;
}

/** Returns commands for the tests that stand for a suite that is too large to finish. */
async function selectNearbyTests(
  narrow: NarrowCommand,
  suite: TestSuite,
  [test, subject]: readonly [string, string],
  { facts, suites }: Checkout,
) {
  const tests = listNearestTests(subject, facts.paths).filter(
    (path) => isPlainPath(path) && selectSuite(suites, path) === suite,
  );
  if (narrow.related !== undefined || tests.length <= MAX_SUITE_FILES) return undefined;
  const paths = new Set([...tests.filter((path) => path === test), ...tests.slice(0, NEARBY_FILES)]);
  const commands = [...paths].flatMap((path) => narrowSuite(suite, { path, name: '', subject }, facts) ?? []);
  return commands.length === 0 ? undefined : commands;
}

function editsAssertions({ changes }: Checkout): boolean {
  return changes.items.some(({ path, patch = '' }) => isTestFile(path) && REMOVED_ASSERTION.test(patch));
}

/** Returns the test as a patch, or why it is rejected. */
async function addTest(test: ProposedTest, checkout: Checkout, parts: WorkbenchParts) {
  const code = placeTest(await checkout.read(test.path), test);
  const edited = await applyEdits([{ path: test.path, code, edits: [], madeBy: 'command' }], parts);
  if (typeof edited === 'string') return edited;
  if (edited.patch === '') return 'git ignores its path';
  const isTooLarge = Buffer.byteLength(edited.patch) > MAX_PROOF_TEST_BYTES;
  return isTooLarge ? `its patch exceeds the limit of ${MAX_PROOF_TEST_BYTES} bytes` : { text: edited.patch };
}

/** Returns the head with the model's fix, or why that is rejected; undefined if there is no fix. */
async function applyFix(
  fix: ProofAnswer['fix'],
  claim: Claim,
  checkout: Checkout,
  parts: WorkbenchParts,
): Promise<Version | string | undefined> {
  if (fix.length === 0) return undefined;
  if (!fix.every(({ path }) => checkout.isReadable(path))) return 'it changes an excluded file';
  const byPath = Map.groupBy(fix, ({ path }) => path);
  const edits = [...byPath].map(([path, replacements]) => ({ path, code: null, edits: replacements }));
  const edited = await applyEdits(edits, parts);
  if (typeof edited === 'string') return edited;
  const { files, patch } = edited;
  const other = await findChangedTests(files, checkout);
  if (other !== undefined) return `it changes tests, their support files or configuration in ${other}`;
  if (!files.has(claim.path)) return 'it does not change the file of the finding';
  const places = (byPath.get(claim.path) ?? []).map(({ search }) => isAtFinding(search, claim, checkout));
  if (!(await Promise.all(places)).includes(true)) return 'it is neither near the finding nor within the change';
  if (Buffer.byteLength(patch) > MAX_FIX_BYTES) return `its patch exceeds the limit of ${MAX_FIX_BYTES} bytes`;
  return { passedWith: { kind: 'fix', patch: parts.redact(patch) }, files };
}

/** Applies edits to the head under the developer's guards. Nothing runs here, and the patch has only these files. */
async function applyEdits(
  edits: readonly FileEdit[],
  parts: WorkbenchParts,
): Promise<{ readonly files: Overlay; readonly patch: string } | string> {
  const copy = await WorkingCopy.open([], EMPTY_DRAFT, parts);
  const files = new Map<string, string | null>();
  for (const edit of edits) {
    const problem = await copy.edit(edit);
    if (problem !== undefined) return problem;
    files.set(edit.path, (await copy.read(edit.path)) ?? null);
  }
  return { files, patch: await (await copy.checkOut()).diff() };
}
