import { ignoreError } from '#lib/ignore-error.ts';
import { hasCode } from '#protocols/errors.ts';
import { detectLanguage } from '#roles/text/diff/language.ts';
import { classifyGenerated } from '#roles/text/diff/rank.ts';
import { readRawFile, type SealedFile, type SealedWorkspace } from '../../context/gate/gate-workspace.ts';
import { loadRepositorySettings } from '../../context/settings/repository-settings.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { type RepositoryFacts, selectFactFiles } from '../../repository/testing/facts.ts';
import type { TestSuite } from '../../repository/testing/suite.ts';
import { detectTestSuites } from '../../repository/testing/suites.ts';
import { type Conventions, inferConventions } from './conventions.ts';

/** What the developer knows about a repository before planning. */
export interface RepositoryContext {
  readonly paths: readonly string[];
  readonly conventions: Conventions;
  /** Empty if no test command was detected. */
  readonly suites: readonly TestSuite[];
}

/** Number of source files that the code style is derived from. */
const SAMPLE_FILES = 8;
const MAX_SAMPLE_BYTES = 100_000;

/** Reads a repository at its base commit and ignores anything written to the workspace since. */
export async function loadRepositoryContext(
  workspace: Pick<SealedWorkspace, 'baseFiles'>,
  { repository, branch, forge, signal }: Pick<ToolContext, 'repository' | 'branch' | 'forge' | 'signal'>,
): Promise<RepositoryContext> {
  const { tests } = await loadRepositorySettings({ repository, branch, forge, signal });
  const files = await workspace.baseFiles();
  const facts = await loadRepositoryFacts(files);
  const samples = await Promise.all(
    selectSamples(files).map(async (file) => ({ path: file.path, text: (await tryRead(file)) ?? '' })),
  );
  return { paths: facts.paths, conventions: inferConventions(facts, samples), suites: detectTestSuites(facts, tests) };
}

/** Returns source files from all over the repository. */
function selectSamples(files: readonly SealedFile[]): readonly SealedFile[] {
  const sources = files.filter(
    ({ path, bytes = 0 }) =>
      bytes <= MAX_SAMPLE_BYTES && detectLanguage(path) !== undefined && classifyGenerated(path) === undefined,
  );
  const stride = Math.ceil(sources.length / SAMPLE_FILES);
  return sources.filter((_, at) => at % stride === 0);
}

/** Collects repository facts from the files at the base commit. */
export async function loadRepositoryFacts(files: readonly SealedFile[]): Promise<RepositoryFacts> {
  const paths = files.map(({ path }) => path);
  const wanted = selectFactFiles(paths);
  const texts = new Map<string, string>();
  for (const file of files) {
    const text = wanted.has(file.path) ? await tryRead(file) : undefined;
    if (text !== undefined) texts.set(file.path, text);
  }
  return { paths, text: (path) => texts.get(path) };
}

/** Returns undefined for a hidden or unreadable file, so that the others still count. */
async function tryRead(file: SealedFile): Promise<string | undefined> {
  return file.isHidden ? undefined : ignoreError(readRawFile(file), (error) => hasCode(error, 'git-failed'));
}
