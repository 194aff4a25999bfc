import { existsSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { relative, resolve } from 'node:path';
import type { SealedWorkspaces } from '#agents/context/gate/gate-workspace.ts';
import { loadSettingsWithProblems } from '#agents/context/settings/repository-settings.ts';
import { createStepContext, pinToHead, type StepContext } from '#agents/context/task/step-context.ts';
import { createDefaultParts } from '#agents/handlers.ts';
import { NO_TEST_COMMAND, toSentence } from '#agents/proof/causes.ts';
import { checkEnvironment, type EnvironmentCheck } from '#agents/proof/check.ts';
import { type Checkout, loadCheckout } from '#agents/proof/checkout.ts';
import { selectSuite } from '#agents/proof/commands.ts';
import { selectTypicalFile } from '#agents/proof/existing-tests.ts';
import { isTestFile } from '#agents/proof/file-roles.ts';
import { TEST_FILE_VARIABLE } from '#agents/proof/narrow/variable.ts';
import { openProofWorkspace } from '#agents/proof/open-workspace.ts';
import { createTestRunner, type RunTests } from '#agents/proof/run-tests.ts';
import { readRuntime } from '#agents/proof/runtime.ts';
import { SandboxUnavailableError } from '#agents/repository/testing/unavailable.ts';
import { abortable } from '#lib/timeout.ts';
import type { TestCheckView } from '#protocols/api/test-check.ts';
import { MeshError } from '#protocols/errors.ts';
import { DEVELOPER } from '#protocols/generals.ts';
import { REPOSITORY_SETTINGS_FILES } from '#protocols/repositories/repository-settings.ts';
import { NO_REVIEW_DEFAULTS } from '#protocols/repositories/review-defaults.ts';
import { OwnSecrets } from '#roles/text/secrets/own-secrets.ts';
import { createRedactor } from '#roles/text/secrets/redact.ts';
import { createRuntime } from '../../../adapters/runtime/runtime.ts';
import { loadTemplates } from '../../../adapters/templates/templates.ts';
import { collectSecrets } from '../../../node/secrets.ts';
import { openCheckoutTarget } from '../checkout/checkout-target.ts';
import { createOpenedEvent, measureChange } from '../event.ts';
import { MemoryLog } from '../memory-log.ts';
import type { ReviewOptions } from '../review.ts';
import { keepAlive, PEER, SILENT_LOG, SILENT_METER } from '../standalone.ts';
import type { TargetParts } from '../target.ts';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { openRepositoryTarget, type TestTarget } from './repository-target.ts';
import { prepareWorkspaces } from './workspaces.ts';

interface CheckRequest {
  readonly cwd: string;
  /** Relative to `cwd`, or to the root of `repository`. Default: a typical source file. */
  readonly file?: string;
  /** Is checked in place of the checkout. */
  readonly repository?: { readonly url: string; readonly branch?: string };
}

type CheckOptions = Pick<ReviewOptions, 'config' | 'env' | 'signal' | 'onProgress'>;
type Checked = Omit<TestCheckView, 'durationMs'>;

const MAX_OUTPUT_CHARS = 4_000;
const UNCOMMITTED_NOTE =
  'The check used your uncommitted settings. Commit them to the base branch: proofs read them from there.';
const IGNORED_SETTINGS = {
  result: 'inconclusive',
  reason: 'The test passed, but defaults replaced the settings that have a mistake. Fix what the notes name.',
} as const;

/**
 * Checks the test environment of a checkout or a repository as a proof does, without a model.
 * @throws MeshError `usage`, `not-found`, `git-failed`, `sandbox-missing`, `exclusions-unknown`
 */
export function checkTests({ cwd, file, repository }: CheckRequest, options: CheckOptions): Promise<TestCheckView> {
  const { config, env, signal } = options;
  return withTemporaryDirectory(tmpdir(), async (dir) => {
    using _ = keepAlive();
    const runtime = createRuntime(SILENT_LOG);
    const startedAt = runtime.monotonic();
    const secrets = new OwnSecrets(collectSecrets(config));
    const redact = createRedactor(secrets);
    const parts = { config, env, dir, runtime, redact, learnSecret: secrets.learn, signal };
    const target = await (repository
      ? openRepositoryTarget(repository.url, repository.branch, parts)
      : openCheckoutTarget({ cwd, generals: [], post: false }, parts));
    const withWorkspaces = await prepareWorkspaces(target, parts);
    const path = file === undefined || repository ? file : toRepositoryPath(resolve(cwd, file), target);
    const onProgress = (text: string) => options.onProgress(redact(text.replace(/^./, (first) => first.toUpperCase())));
    const checked = await withWorkspaces((workspaces) =>
      abortable(checkFile(path, target, workspaces, createStep(target, parts), onProgress), signal),
    );
    return { ...checked, durationMs: Math.round(runtime.monotonic() - startedAt) };
  });
}

function toRepositoryPath(path: string, { source }: TestTarget): string {
  return relative(source.checkout?.root ?? '', existsSync(path) ? realpathSync(path) : path);
}

function createStep({ pull, forge }: TestTarget, { config, runtime, redact, signal }: TargetParts): StepContext {
  const { org, cluster, region } = config.node;
  const opened = createOpenedEvent(pull, measureChange([]), org, runtime);
  // Settings come from what is checked: no model sees a file, and its code runs anyway.
  const event = { ...opened, data: { ...opened.data, defaultBranch: pull.head.ref } };
  const self = { peer: PEER, name: 'review', org, cluster, region, roles: [], generals: [], version: '' };
  const log = new MemoryLog(PEER, runtime.ulid(), redact);
  const parts = {
    ...createDefaultParts(self),
    templates: loadTemplates(),
    journal: log,
    tables: log,
    runtime,
    meter: SILENT_METER,
    redact,
    forge,
    reviewDefaults: NO_REVIEW_DEFAULTS,
  };
  const general = { name: DEVELOPER, specialisations: [], concurrency: 1, capacity: 1 };
  return pinToHead(createStepContext({ general, event, signal }, parts), { head: pull.head.sha, base: pull.base });
}

async function checkFile(
  named: string | undefined,
  { pull }: TestTarget,
  workspaces: SealedWorkspaces,
  pinned: StepContext,
  onProgress: (text: string) => void,
): Promise<Checked> {
  const open = async (focus: string | undefined) => {
    const spec = { key: pinned.task.event.id, branch: pull.head.ref, target: pull.base, focus, onProgress };
    return { ...pinned, parts: { ...pinned.parts, workspace: await openProofWorkspace(workspaces, spec, pinned) } };
  };
  const checkout = await loadCheckout(await open(named));
  const file = selectFile(named, checkout);
  onProgress(`checking the tests of ${file}`);
  const { problems, hasIntactTests } = await loadSettingsWithProblems(pinned.toolContext);
  const isUncommitted = checkout.changes.items.some(({ path }) =>
    REPOSITORY_SETTINGS_FILES.some((each) => each === path),
  );
  const notes = [...problems, ...(isUncommitted ? [UNCOMMITTED_NOTE] : [])];
  const suite = selectSuite(checkout.suites, file);
  if (suite === undefined) return { result: 'not-run', reason: NO_TEST_COMMAND, file, notes };
  const run = createTestRunner(Number.POSITIVE_INFINITY, await open(file));
  try {
    const requested = named !== undefined && isTestFile(named) ? named : undefined;
    const check = await checkEnvironment({ path: file, suite }, checkout, { run, requested, onProgress });
    const isMisleading = check.result === 'works' && problems.length > 0 && !hasIntactTests;
    return await describeCheck(isMisleading ? { ...check, ...IGNORED_SETTINGS } : check, { file, notes }, run);
  } catch (error) {
    if (!(error instanceof SandboxUnavailableError)) throw error;
    return { result: 'not-run', reason: toSentence(error.reason), file, notes };
  }
}

async function describeCheck(
  { result, reason, attempt }: EnvironmentCheck,
  { file, notes }: Pick<Checked, 'file' | 'notes'>,
  run: RunTests,
): Promise<Checked> {
  if (attempt === undefined) return { result, reason, file, notes };
  const { test, command, isNarrowed } = attempt;
  const { counts, installProblem, notes: remarks = [] } = attempt.run.report;
  const output = attempt.run.output.trim().slice(-MAX_OUTPUT_CHARS).toWellFormed();
  const ran = { command: command.shown, directory: command.folder, isNarrowed, counts, output };
  const others = [...remarks, ...(result === 'not-run' ? [] : (installProblem?.split('\n') ?? []))];
  const isByName = isNarrowed && !command.shown.includes(TEST_FILE_VARIABLE);
  return {
    result,
    reason,
    file,
    test: { path: test.path, name: (isByName && test.name) || undefined, ...ran },
    runtime: await readRuntime(file, command, run),
    notes: [...others.filter((note) => !reason.includes(note)), ...notes],
  };
}

function selectFile(named: string | undefined, checkout: Checkout): string {
  const file = named ?? selectTypicalFile(checkout);
  if (file === undefined)
    throw new MeshError(
      'usage',
      { problem: 'there is no source file' },
      { fix: 'Name the file to check: `--check-tests FILE`, or `--check-tests URL#FILE`.' },
    );
  if (checkout.facts.paths.includes(file)) return file;
  const fix = 'Name a source file that git does not ignore, and reviews.paths does not exclude.';
  throw new MeshError('not-found', { what: 'file', id: file }, { fix });
}
