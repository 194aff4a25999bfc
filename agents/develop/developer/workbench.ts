import type { Syntax } from '#roles/ports/code/syntax.ts';
import type { SandboxResult } from '#roles/ports/code/workspace.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { readRawFile, type SealedFile, type SealedWorkspace } from '../../context/gate/gate-workspace.ts';
import type { TestRun } from '../../repository/testing/report.ts';
import { evaluateTestRun, type SuiteOutcome, type TestReport } from '../../repository/testing/report.ts';
import { getOutputLimit, type TestSuite } from '../../repository/testing/suite.ts';
import { findEditedDefinition, MAX_SUITES, selectAffectedSuites } from '../../repository/testing/suites.ts';
import { classifyPath } from '../../runtime/rules/paths.ts';
import { nameFailedTests } from './failed-tests.ts';
import { extractFailures, findNewFailures } from './failures.ts';
import type { Change } from './form.ts';
import { explainHiddenFiles } from './hidden-files.ts';
import { isProtectedFile } from './protected-paths.ts';
import { type AppliedChanges, applyChanges, type ChangeProblem } from './rework.ts';
import type { Baseline } from './state.ts';

export interface WorkbenchParts {
  readonly workspace: SealedWorkspace;
  readonly syntax: Syntax;
  readonly redact: Redact;
  /** As in the developer's state. */
  readonly ruleFiles?: readonly string[];
}

interface TestLimits {
  /** Default: the limit of the node. */
  readonly timeoutMs?: number;
  /** Bytes to keep from the end of the output. */
  readonly keepBytes: number;
}

export interface TestPlan {
  /** All suites of the repository; only those affected by the changes run. */
  readonly suites: readonly TestSuite[];
  readonly limits: TestLimits;
  readonly signal: AbortSignal;
}

/** Result of a suite with the changes in place. */
export interface SuiteRun extends SuiteOutcome {
  readonly suite: TestSuite;
  /** How the command ended, for the model. */
  readonly why: string;
  readonly lacking: readonly string[];
}

/** Result of testing the changes so far. */
export type TestAttempt =
  /** The changes are invalid, and nothing was run. */
  | { readonly outcome: 'refused'; readonly problems: readonly ChangeProblem[] }
  /** `runs` is empty if no test command was detected. */
  | { readonly outcome: 'ran'; readonly runs: readonly SuiteRun[] };

/**
 * Resets the workspace to the base with the changes applied, and runs the repository's own tests there. May be
 * interrupted at any point and repeated.
 * @throws MeshError `sandbox-missing`, `workspace-full`
 */
export async function tryChanges(
  changes: readonly Change[],
  plan: TestPlan,
  parts: WorkbenchParts,
): Promise<TestAttempt> {
  const { files, problems, base } = await applyToWorkspaceBase(changes, parts);
  if (problems.length > 0) return { outcome: 'refused', problems };
  await writeFiles(files, parts.workspace);
  const runs: SuiteRun[] = [];
  for (const [index, suite] of selectAffectedSuites(plan.suites, files.keys()).entries()) {
    const edited = await findEditedDefinition(suite, files, (path) => readRawFile(base.get(path)));
    if (index < MAX_SUITES) runs.push(markRedefined(await runSuite(suite, plan, parts), edited));
    else runs.push(toSkippedRun(suite));
  }
  return { outcome: 'ran', runs };
}

/** Lists a suite as not run. */
export function toSkippedRun(suite: TestSuite): SuiteRun {
  return { suite, report: NOT_RUN, output: '', why: '', lacking: [] };
}

/** A change that edits its own test command can show any result it likes. */
export function markRedefined(run: SuiteRun, edited: string | undefined): SuiteRun {
  if (edited === undefined || run.report.end !== 'passed') return run;
  return { ...run, report: { ...run.report, end: 'redefined', detail: edited } };
}

/** Runs the same suites without the changes: failures that also occur here are not caused by them. */
export async function runBaseline(
  suites: readonly TestSuite[],
  plan: Omit<TestPlan, 'suites'>,
  parts: Pick<WorkbenchParts, 'workspace' | 'redact'>,
): Promise<Baseline[]> {
  return (await runSuitesOnBase(suites, plan, parts)).map(({ suite, report, output }) => ({
    folder: suite.folder,
    command: suite.shown,
    report,
    failures: report.end === 'passed' ? [] : extractFailures(output),
  }));
}

/** Runs suites on the base commit of the workspace. */
export async function runSuitesOnBase(
  suites: readonly TestSuite[],
  plan: Omit<TestPlan, 'suites'>,
  parts: Pick<WorkbenchParts, 'workspace' | 'redact'>,
): Promise<SuiteRun[]> {
  if (suites.length > 0) await parts.workspace.reset();
  const runs: SuiteRun[] = [];
  for (const suite of suites) runs.push(await runSuite(suite, plan, parts));
  return runs;
}

/** Runs a suite on the files that the workspace has now. */
export async function runSuite(
  suite: TestSuite,
  { limits, signal }: Omit<TestPlan, 'suites'>,
  { workspace, redact }: Pick<WorkbenchParts, 'workspace' | 'redact'>,
): Promise<SuiteRun> {
  const { folder, argv } = suite;
  const command = {
    argv,
    ...(folder !== '' && { folder }),
    ...limits,
    needsKeys: true,
    keepBytes: getOutputLimit(suite, limits.keepBytes),
  };
  const result = await workspace.run(command, signal);
  const { report, output } = evaluateTestRun(result, redact);
  const { hidden = [], lacking = [] } = result;
  // A suite also passes if some of its tests are hidden.
  const mayMatter = hidden.some((path) => report.end !== 'passed' || classifyPath(path).has('test'));
  const explained = mayMatter ? { ...report, hidden: explainHiddenFiles(hidden, output) } : report;
  return { suite, report: explained, output, why: describeExit(result), lacking };
}

function describeExit({ exitCode, timedOut, over }: SandboxResult): string {
  if (timedOut) return 'the tests timed out';
  if (over !== undefined) return `the tests exceeded a limit: ${over}`;
  return exitCode === null ? 'the tests were killed by a signal' : `the tests exited with code ${exitCode}`;
}

/** Regressions and inconclusive results caused by the changes, and the results of all suites. */
export interface BaselineComparison {
  readonly worse: readonly { readonly run: SuiteRun; readonly why: string }[];
  readonly tests: readonly TestRun[];
}

const NOT_RUN: TestReport = { end: 'left' };

/** Compares each suite with its result without the changes. */
export function compareWithBaseline(runs: readonly SuiteRun[], baseline: readonly Baseline[]): BaselineComparison {
  const pairs = runs.map((run) => {
    const { folder, shown } = run.suite;
    return { run, before: baseline.find((each) => each.folder === folder && each.command === shown) };
  });
  return {
    worse: pairs.flatMap(({ run, before }) => {
      const why = explainRegression(run, before);
      return why === undefined ? [] : [{ run, why }];
    }),
    tests: pairs.map(({ run: { suite, report, output }, before }) => {
      const failing = nameFailedTests(output, report.counts?.failed ?? 0, before?.failures);
      const after = failing.length === 0 ? report : { ...report, failing };
      return { folder: suite.folder, command: suite.shown, before: before?.report ?? NOT_RUN, after };
    }),
  };
}

/** Includes runs without any tests: the first test to fail afterwards is caused by the change. */
const NON_FAILING_ENDS: ReadonlySet<TestReport['end']> = new Set(['passed', 'uncounted', 'none']);
/** Leaves room for the output itself. */
const MAX_REASON_CHARS = 4_000;

function explainRegression({ report, output, why }: SuiteRun, before: Baseline | undefined): string | undefined {
  if (report.unavailable !== undefined) return undefined;
  // A base that could not be tested excuses no failure.
  const previous = before?.report.unavailable === undefined ? before?.report : undefined;
  const ran = (previous?.counts?.passed ?? 0) + (previous?.counts?.failed ?? 0);
  switch (report.end) {
    case 'passed':
    case 'redefined':
    case 'left':
      return undefined;
    case 'none':
      return ran === 0 ? undefined : `${why}, but no test ran. Without your changes ${ran} ran.`;
    case 'uncounted':
      return ran === 0 ? undefined : `${why}, but the output reports no test count. Without your changes ${ran} ran.`;
    case 'failed':
    case 'broken':
    case 'missing':
    case 'late':
    case 'over':
    case 'contradictory': {
      if (before === undefined || previous === undefined || NON_FAILING_ENDS.has(previous.end)) return why;
      const fresh = findNewFailures(output, before.failures);
      if (fresh.length === 0) return previous.end === report.end ? undefined : why;
      const reason = `${why}. Some of these failures existed before your changes: leave them alone. New failures:\n${fresh.join('\n')}\n`;
      return reason.slice(0, MAX_REASON_CHARS);
    }
  }
}

export type AppliedToBase = AppliedChanges & { readonly base: ReadonlyMap<string, SealedFile> };

/** Returns the files after applying the changes to the workspace's base, and that base. */
export async function applyToWorkspaceBase(
  changes: readonly Change[],
  { workspace, ...guards }: WorkbenchParts,
): Promise<AppliedToBase> {
  const base = new Map((await workspace.baseFiles()).map((file) => [file.path, file]));
  const read = (path: string) => readRawFile(base.get(path));
  const describeBase = (path: string) => base.get(path);
  const findWriteObstacle = (path: string) => workspace.findWriteObstacle(path);
  return { base, ...(await applyChanges(changes, { ...guards, base: read, describeBase, findWriteObstacle })) };
}

/** Whether only a person may write a file: it is protected, or writing text would damage it. */
export async function isUnwritable(
  path: string,
  { workspace, ruleFiles }: Pick<WorkbenchParts, 'workspace' | 'ruleFiles'>,
): Promise<boolean> {
  return isProtectedFile(path, ruleFiles) || (await workspace.findWriteObstacle(path)) !== undefined;
}

/** Writes the files to a clean workspace, so that nothing remains of an earlier test run. */
export async function writeFiles(files: ReadonlyMap<string, string | null>, workspace: SealedWorkspace): Promise<void> {
  await workspace.reset();
  for (const [path, text] of files) {
    if (text === null) await workspace.remove(path);
    else await workspace.write(path, text);
  }
}
