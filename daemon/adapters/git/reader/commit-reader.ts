import { MeshError } from '#protocols/errors.ts';
import type {
  FilesQuery,
  GitReader,
  GrepQuery,
  GrepResult,
  LineCommit,
  LineHistoryQuery,
} from '#roles/ports/code/git-reader.ts';
import type { Listing } from '#roles/ports/forge/forge.ts';
import { deadlineSignal } from '../../network/timers.ts';
import { readTextFiles } from './blobs.ts';
import type { CommitRequest, GitDirectories, LocalCommit } from './git-directories.ts';
import { grepCommit } from './grep.ts';
import { readLineChange } from './line-change.ts';

export interface CommitReaderOptions {
  /** Timeout of one read, excluding the fetch before it. Default: 15 s. */
  readonly timeMs?: number;
}

/** The configuration of a checkout must neither change the output nor start a program. */
const PLAIN = ['--no-color', '--no-notes', '--no-show-signature', '--no-ext-diff', '--no-textconv'];
/** No line of a message or of a patch starts with NUL. */
const FORMAT = ['--encoding=UTF-8', '--date=short', '--format=%x00%H%n%P%n%ad%n%B%n%x00'];
const PREFIXES = ['--src-prefix=a/', '--dst-prefix=b/'];
/** Each change costs reading and masking two files. */
const MAX_CHANGES = 5;

export const DEFAULT_TIME_MS = 15_000;

/** Reads commits in git directories. Patterns run in git's process, which is killed at the time limit. */
export class CommitReader implements GitReader {
  readonly #directories: GitDirectories;
  readonly #timeMs: number;

  constructor(directories: GitDirectories, { timeMs = DEFAULT_TIME_MS }: CommitReaderOptions = {}) {
    this.#directories = directories;
    this.#timeMs = timeMs;
  }

  grep(query: GrepQuery, signal: AbortSignal): Promise<GrepResult> {
    return this.#read('grep', query, signal, (commit, limited) => grepCommit(commit, query, limited));
  }

  readFiles(query: FilesQuery, signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
    return this.#read('cat-file', query, signal, (commit, limited) => readTextFiles(commit, query.paths, limited));
  }

  lineHistory(query: LineHistoryQuery, signal: AbortSignal): Promise<Listing<LineCommit>> {
    const request = { ...query, wantsHistory: true };
    return this.#read('log', request, signal, (commit, limited) => logLines(commit, query, limited));
  }

  #read<T>(
    what: string,
    request: CommitRequest,
    signal: AbortSignal,
    work: (commit: LocalCommit, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const fix = 'Narrow the request to fewer files. If this persists, check the load of this node.';
    return this.#directories.use(request, signal, (commit) => {
      const limited = deadlineSignal(this.#timeMs, signal);
      return work(commit, limited).catch((error: unknown) => {
        if (!limited.aborted || signal.aborted) throw error;
        throw new MeshError('git-failed', { what, problem: `timed out after ${this.#timeMs / 1_000} s` }, { fix });
      });
    });
  }
}

/** @throws MeshError `git-failed`, also for a file or a line that does not exist */
async function logLines(
  { git, sha }: LocalCommit,
  { path, lines, limit }: LineHistoryQuery,
  signal: AbortSignal,
): Promise<Listing<LineCommit>> {
  const flags = [...PLAIN, ...FORMAT, '--find-renames', `--max-count=${limit + 1}`];
  const target =
    lines === undefined
      ? ['--no-patch', '--follow', sha, '--', path]
      : [...PREFIXES, `-L${lines.from},${lines.to}:${path}`, sha];
  const log = await git.run(['log', ...flags, ...target], { signal });
  const items: LineCommit[] = [];
  let isShallow = false;
  for (const [, header = '', patch = ''] of log.matchAll(/\0([^\0]*)\n\0(.*?)(?=\n\0|$)/gs)) {
    const [id = '', parents = '', date = '', ...message] = header.split('\n');
    // The last commit of a shallow clone seems to add every line; only its raw text names its parents.
    const isBoundary =
      parents === '' && /^tree \w+\nparent /.test(await git.run(['cat-file', 'commit', id], { signal }));
    isShallow ||= isBoundary;
    if (isBoundary) continue;
    const hasChange = items.length < MAX_CHANGES && !parents.includes(' ');
    const change = hasChange ? await readLineChange({ git, sha: id }, parents, patch, signal) : undefined;
    items.push({ sha: id, date, message: message.join('\n').trim(), change });
  }
  return { items: items.slice(0, limit), cut: isShallow || items.length > limit };
}
