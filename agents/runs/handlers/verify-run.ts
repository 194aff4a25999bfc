import { errorMessage } from '#protocols/errors.ts';
import type { RepositorySettings } from '#protocols/repositories/repository-settings.ts';
import { readRawFile, type SealedFile, type SealedWorkspace } from '../../context/gate/gate-workspace.ts';
import { loadRepositorySettings } from '../../context/settings/repository-settings.ts';
import { createStepContext } from '../../context/task/step-context.ts';
import { loadRepositoryFacts } from '../../develop/developer/context.ts';
import { openTaskWorkspace, type WorkspacePlace } from '../../develop/developer/open-workspace.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { reportProgress, TESTING } from '../../develop/developer/progress.ts';
import {
  compareWithBaseline,
  markRedefined,
  runBaseline,
  runSuitesOnBase,
  type SuiteRun,
  toSkippedRun,
} from '../../develop/developer/workbench.ts';
import { selectFactFiles } from '../../repository/testing/facts.ts';
import {
  detectTestSuites,
  findEditedDefinition,
  MAX_SUITES,
  selectAffectedSuites,
} from '../../repository/testing/suites.ts';
import { formatTestResults, formatUntested } from '../../repository/testing/summary.ts';
import { getTargetBranch, type PushedRun, type RunTaskContext } from './outcome.ts';

const UNVERIFIED = 'Any statements about tests are the coding agent’s own.';
const NO_SANDBOX = formatUntested(`the node that published this change has no sandbox. ${UNVERIFIED}`);
/** The error is for operators. */
const FAILED = formatUntested(`they could not be started, and the node’s log has the cause. ${UNVERIFIED}`);
/** Failing tests may be named anywhere in the output. */
const TEST_LIMITS = { keepBytes: 262_144 };

/**
 * Runs the repository's tests on the commit that a coding agent pushed, and on its target branch for comparison. If
 * this node cannot run them, returns a note that the change is untested.
 */
export async function verifyRun(outcome: PushedRun, context: RunTaskContext, parts: DevelopmentParts): Promise<string> {
  const { lastPr, branch } = outcome;
  const { workspaces } = parts;
  if (workspaces === undefined) return NO_SANDBOX;
  await reportProgress(`${TESTING}.`, context, parts);
  const key = `${context.assignment.eventId} ${context.assignment.slot}`;
  const { repository } = context.event;
  const step = createStepContext(context, parts);
  const opened: SealedWorkspace[] = [];
  const open = async (place: WorkspacePlace) => {
    const workspace = await openTaskWorkspace(workspaces, place, step);
    opened.push(workspace);
    return workspace;
  };
  try {
    const { tests } = await loadRepositorySettings(step.toolContext);
    const ref = getTargetBranch(outcome);
    const before = await open({ key: `${key} before`, base: ref });
    const target = { ref, sha: before.baseSha };
    const after = await open({ key: `${key} after`, base: branch, baseSha: lastPr.sha, target });
    return await testAndCompare(before, after, tests, context, parts);
  } catch (error) {
    context.signal.throwIfAborted();
    parts.runtime.log.warn(
      { repository, problem: errorMessage(error) },
      'cannot run the tests of a run; the change is published as untested',
    );
    return FAILED;
  } finally {
    for (const workspace of opened) await workspace.close();
  }
}

async function testAndCompare(
  before: SealedWorkspace,
  after: SealedWorkspace,
  tests: RepositorySettings['tests'],
  { signal }: RunTaskContext,
  { redact }: DevelopmentParts,
): Promise<string> {
  const [old, files] = [await before.baseFiles(), await after.baseFiles()];
  const baseSuites = detectTestSuites(await loadRepositoryFacts(old), tests);
  const all = baseSuites.length > 0 ? baseSuites : detectTestSuites(await loadRepositoryFacts(files), tests);
  const changed = diffPaths(old, files);
  const affected = selectAffectedSuites(all, changed);
  const suites = affected.slice(0, MAX_SUITES);
  const manifests = await readTexts(selectFactFiles(changed), files);
  const plan = { limits: TEST_LIMITS, signal };
  const baseline = await runBaseline(suites, plan, { workspace: before, redact });
  const runs: SuiteRun[] = [];
  for (const run of await runSuitesOnBase(suites, plan, { workspace: after, redact })) {
    const read = (path: string) => readRawFile(old.find((file) => file.path === path));
    runs.push(markRedefined(run, await findEditedDefinition(run.suite, manifests, read)));
  }
  runs.push(...affected.slice(MAX_SUITES).map(toSkippedRun));
  const { worse, tests: testSummary } = compareWithBaseline(runs, baseline);
  return formatTestResults(testSummary, [...new Set(runs.flatMap(({ lacking }) => lacking))], redact, worse.length > 0);
}

/** Null for a deleted file. */
async function readTexts(
  paths: ReadonlySet<string>,
  files: readonly SealedFile[],
): Promise<ReadonlyMap<string, string | null>> {
  const texts = new Map<string, string | null>();
  for (const path of paths) texts.set(path, (await readRawFile(files.find((file) => file.path === path))) ?? null);
  return texts;
}

function diffPaths(old: readonly SealedFile[], files: readonly SealedFile[]): readonly string[] {
  const oldHashes = new Map(old.map(({ path, hash }) => [path, hash]));
  const currentPaths = new Set(files.map(({ path }) => path));
  return [
    ...files.filter(({ path, hash }) => oldHashes.get(path) !== hash).map(({ path }) => path),
    ...old.filter(({ path }) => !currentPaths.has(path)).map(({ path }) => path),
  ];
}
