import { hasCode } from '../../../../protocols/errors.ts';
import type { RepositorySettings } from '../../../../protocols/repositories/repository-settings.ts';
import type { FileKind, IndexUpdate, Retrieval, SearchHit } from '../../../ports/code/retrieval.ts';
import type { BaseFile, Workspace } from '../../../ports/code/workspace.ts';
import { type Conventions, inferConventions } from './conventions.ts';
import { type RepositoryFacts, selectFactFiles } from './testing/facts.ts';
import type { TestSuite } from './testing/suite.ts';
import { detectTestSuites } from './testing/suites.ts';

export interface RepositoryContextQuery {
  readonly repository: string;
  /** Branch that the workspace started from. */
  readonly base: string;
  /** What to build, in the words of the issue. */
  readonly text: string;
  /** Test commands from the repository's settings. */
  readonly tests?: RepositorySettings['tests'];
}

/** What the developer knows about a repository before planning. */
export interface RepositoryContext {
  /** Search hits for the text, with their snippets; best match first. */
  readonly code: readonly SearchHit[];
  readonly tests: readonly SearchHit[];
  readonly documents: readonly SearchHit[];
  readonly conventions: Conventions;
  /** Empty if no test command was detected. */
  readonly suites: readonly TestSuite[];
  /** Number of files excluded from the search index, by reason. */
  readonly leftOut: Readonly<Record<string, number>>;
}

/** Enough to locate the code; the plan requests more files. */
const MAX_HITS: Readonly<Record<'code' | 'test' | 'document', number>> = { code: 12, test: 6, document: 3 };
/** Number of matching files that conventions are derived from. */
const SAMPLE_FILES = 6;

/** Reads a repository at its base commit and ignores anything written to the workspace since. */
export async function loadRepositoryContext(
  { repository, base, text, tests: configuredTests }: RepositoryContextQuery,
  { workspace, retrieval }: { readonly workspace: Pick<Workspace, 'baseFiles'>; readonly retrieval: Retrieval },
): Promise<RepositoryContext> {
  const files = await workspace.baseFiles();
  // Uses a separate index. In the shared one, other generals would find this agent's unfinished work, and this agent
  // would find code that is not in its base commit.
  const index = `${repository}#${base}`;
  const update = await retrieval.update(index, files);
  const search = (kind: FileKind & keyof typeof MAX_HITS) => retrieval.search(index, text, MAX_HITS[kind], [kind]);
  const [code, tests, documents] = [await search('code'), await search('test'), await search('document')];
  const texts = new Map(files.map(({ path, read }) => [path, read]));
  const read = async (path: string) => (await texts.get(path)?.()) ?? '';
  const facts = await loadRepositoryFacts(files);
  const samples = await Promise.all(
    [...code.slice(0, SAMPLE_FILES), ...tests.slice(0, 2)].map(async ({ path }) => ({ path, text: await read(path) })),
  );
  return {
    code,
    tests,
    documents,
    conventions: inferConventions(facts, samples),
    suites: detectTestSuites(facts, configuredTests),
    leftOut: countSkippedFiles(update),
  };
}

/** Collects repository facts from the files at the base commit. */
export async function loadRepositoryFacts(files: readonly BaseFile[]): Promise<RepositoryFacts> {
  const paths = files.map(({ path }) => path);
  const wanted = selectFactFiles(paths);
  const texts = new Map<string, string>();
  for (const file of files) {
    const text = wanted.has(file.path) ? await tryRead(file) : undefined;
    if (text !== undefined) texts.set(file.path, text);
  }
  return { paths, text: (path) => texts.get(path) };
}

/** Returns undefined for an unreadable manifest, so that the others still count. */
async function tryRead(file: BaseFile): Promise<string | undefined> {
  try {
    return await file.read();
  } catch (error) {
    if (!hasCode(error, 'git-failed')) throw error;
    return undefined;
  }
}

function countSkippedFiles({ leftOut }: IndexUpdate): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { why } of leftOut) counts[why] = (counts[why] ?? 0) + 1;
  return counts;
}
