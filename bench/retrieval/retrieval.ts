import { basename, resolve } from 'node:path';
import type { Embedder } from '../../daemon/adapters/git/retrieval/embeddings.ts';
import type { FileKind } from '../../roles/ports/code/retrieval.ts';
import { round } from '../percentiles.ts';
import { AskedIndex } from './asked-index.ts';
import { type Commit, GitHistory } from './git-history.ts';
import { endingOf, mainLanguageOf } from './main-language.ts';
import { meanOf, type Recall } from './queries.ts';
import { connectEmbedder } from './remembering-embedder.ts';

export interface RetrievalOptions {
  /** Folder of a repository, with or without a work tree. */
  readonly repo: string;
  /** Commit that counts as the newest. Default: HEAD. */
  readonly at?: string;
  /** Number of commits to go back from there. */
  readonly commits: number;
  /** A server with `/embeddings`. Default: search by words alone. */
  readonly embeddings?: { readonly baseUrl: string; readonly model: string };
  readonly tell: (line: string) => void;
}

export interface RetrievalReport {
  readonly case: 'retrieval';
  readonly repository: string;
  readonly commits: number;
  readonly files: number;
  readonly embeddingModel?: string;
  /** File extensions of the language that most of the code is in. */
  readonly language: readonly string[];
  /** Code in that language; each commit is searched in the repository as it was before it. */
  readonly code: Recall;
  /** The same including tests. */
  readonly withTests: Recall;
  /** Code and tests in that language; all commits are searched in the newest state. */
  readonly newest: Recall;
  /** Code in all languages, as it was before the commit. */
  readonly allLanguages: Recall;
  readonly firstUpdateMs: number;
  /** Mean of all later updates, one per commit. */
  readonly nextUpdateMs: number;
  readonly filesReadPerUpdate: number;
  readonly queryMs: number;
}

const CODE: readonly FileKind[] = ['code'];
const CODE_AND_TESTS: readonly FileKind[] = ['code', 'test'];

/**
 * Measures how well a commit's subject finds the files that the commit changed. Each commit is searched in the
 * repository as it was before it, so that the index does not contain the answer; files that it created do not count.
 * With some hundred commits, the choice of commits changes recall by 0.03 to 0.06.
 */
export async function runRetrieval(options: RetrievalOptions): Promise<RetrievalReport> {
  const { repo, at = 'HEAD', commits, embeddings, tell } = options;
  const history = new GitHistory(resolve(repo), at);
  try {
    const questions = await history.commits(commits);
    tell(`${questions.length} commits of ${basename(resolve(repo))}`);
    const report = await walk(history, questions, embeddings && connectEmbedder(embeddings));
    const { recallAt10, queries } = report.code;
    tell(`recall@10 in ${report.language[0] ?? 'no language'}: ${recallAt10} of ${queries} questions`);
    return {
      case: 'retrieval',
      repository: basename(resolve(repo)),
      commits: questions.length,
      ...(embeddings && { embeddingModel: embeddings.model }),
      ...report,
    };
  } finally {
    history.close();
  }
}

async function walk(history: GitHistory, commits: readonly Commit[], embedder: Embedder | undefined) {
  const language = mainLanguageOf((await history.files()).map(({ path }) => path));
  const [all, main] = [new AskedIndex(embedder), new AskedIndex(embedder, (path) => language.includes(endingOf(path)))];
  const update = async (commit: string) => {
    const files = await history.files(commit);
    await main.update(files);
    return all.update(files);
  };
  const [code, withTests, allLanguages]: [number[], number[], number[]] = [[], [], []];
  const firstUpdateMs = commits[0] === undefined ? 0 : await update(`${commits[0].sha}^`);
  const readAtFirst = all.filesRead;
  let nextMs = 0;
  for (const commit of commits) {
    code.push(...(await main.ask(commit, CODE)));
    withTests.push(...(await main.ask(commit, CODE_AND_TESTS)));
    allLanguages.push(...(await all.ask(commit, CODE)));
    nextMs += await update(commit.sha);
  }
  const newest: number[] = [];
  for (const commit of commits) newest.push(...(await main.ask(commit, CODE_AND_TESTS)));
  const each = Math.max(1, commits.length);
  return {
    files: all.files,
    language,
    code: meanOf(code),
    withTests: meanOf(withTests),
    newest: meanOf(newest),
    allLanguages: meanOf(allLanguages),
    firstUpdateMs: round(firstUpdateMs),
    nextUpdateMs: round(nextMs / each),
    filesReadPerUpdate: round((all.filesRead - readAtFirst) / each),
    queryMs: round(all.queryMs),
  };
}
