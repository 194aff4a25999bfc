import { plural } from '../../../../../lib/plural.ts';
import type { SuiteOutcome } from '../testing/report.ts';
import type { TestSuite } from '../testing/suite.ts';
import type { Checkout } from './checkout.ts';
import type { NarrowCommand } from './commands.ts';
import type { ProposedTest } from './form.ts';
import { checkControl, checkFailure, countOf, explainNoPass, type Objection } from './runs.ts';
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
  /** Runs a command on the head with these files. By default, it may take all remaining time. */
  run(command: TestSuite, files: Overlay, maxMs?: number): Promise<SuiteOutcome>;
  /** Milliseconds since the trial started. */
  elapsedMs(): number;
}

export type Trial = { readonly command: TestSuite; readonly failing: SuiteOutcome } & (
  | { readonly result: 'reproduced'; readonly version: Version }
  | (Objection & {
      /** The run that the objection is about, if that is not the failing one. */
      readonly about?: SuiteOutcome;
      /** Another attempt would only be another throw of the dice. */
      readonly isFinal?: boolean;
    })
);

/** Both runs are repeated once, and again if all runs so far took less than this. */
const CHEAP_MS = 60_000;
/** Limits a run of the existing tests. A slower suite objects to nothing. */
const MAX_SUITE_MS = 180_000;
const HEAD: Overlay = new Map();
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
  return second.failing.report.end === 'passed' ? first : second;
}

function needsWholeSuite(trial: Trial, { skipsScript = false }: NarrowCommand): boolean {
  if (trial.result === 'reproduced') return false;
  const { failing, about } = trial;
  // One test does not reach a coverage threshold.
  if (about?.report.end === 'failed' && countOf(about).failed === 0) return true;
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
  const invalid = checkFailure(failing, test);
  if (invalid !== undefined) return { ...common, ...invalid };
  const control = await parts.run(command, HEAD);
  const unrelated = checkControl(failing, control);
  if (unrelated !== undefined) return { ...common, ...unrelated };
  const misses: Miss[] = [];
  for (const version of versions) {
    const run = await runTest(version.files);
    const why = explainNoPass(run, failing, control);
    // The whole suite has passed already if it is the command.
    const checkSuite = () => (command === suite ? undefined : findRegression(version, suite, parts));
    const miss = why === undefined ? await checkSuite() : { why, run };
    if (miss === undefined) {
      if (await isStable(version, runTest, parts)) return { ...common, result: 'reproduced', version };
      const reason = 'The result changed in a repeated run: the test is flaky, or depends on the source text.';
      return { ...common, result: 'not-reproduced', reason, isFinal: true };
    }
    misses.push({ ...miss, why: `${PLACES[version.passedWith.kind]}, ${miss.why}` });
  }
  const why = misses.map((miss) => miss.why).join('; ') || 'there is no fix or base to compare with';
  const reason = `The test fails, but that does not show a defect: ${why}.`;
  return { ...common, result: 'not-reproduced', reason, about: misses[0]?.run };
}

/** Why a version does not confirm the test. */
interface Miss {
  readonly why: string;
  readonly run: SuiteOutcome;
}

/** Any behaviour can be "fixed". If existing tests require it, it is intended. */
async function findRegression({ files }: Version, suite: TestSuite, parts: TrialParts): Promise<Miss | undefined> {
  const run = await parts.run(suite, files, MAX_SUITE_MS);
  if (countOf(run).failed === 0) return undefined;
  const more = countOf(run).failed - countOf(await parts.run(suite, HEAD, MAX_SUITE_MS)).failed;
  return more > 0 ? { why: `it passes, but that breaks ${plural(more, 'existing test')}`, run } : undefined;
}

/** Only the opposite result counts: a linter in the test command may reject the decoys. */
async function isStable(
  version: Version,
  runTest: (files: Overlay) => Promise<SuiteOutcome>,
  parts: TrialParts,
): Promise<boolean> {
  const repeat = async (failing: Overlay, passing: Overlay) =>
    (await runTest(failing)).report.end !== 'passed' && countOf(await runTest(passing)).failed === 0;
  if (!(await repeat(...(await addDecoys(version, parts))))) return false;
  return parts.elapsedMs() >= CHEAP_MS || repeat(HEAD, version.files);
}
