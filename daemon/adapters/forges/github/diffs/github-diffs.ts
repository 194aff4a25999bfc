import { Outages } from '#lib/outages.ts';
import { SingleFlight } from '#lib/single-flight.ts';
import { errorMessage, type MeshError } from '#protocols/errors.ts';
import { hasUnknownMode } from '#protocols/repositories/file-mode.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { Diffs } from '#roles/ports/forge/diffs.ts';
import type { ChangedFile, ChangeRef, CompareQuery, Comparison, IssueRef, Listing } from '#roles/ports/forge/forge.ts';
import type { ClonedTrees } from '#roles/ports/forge/trees.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { classifyGenerated } from '#roles/text/diff/rank.ts';
import { hasBinaryName } from '../../shared/changed-files.ts';
import { DiffCache } from '../../shared/diff-cache.ts';
import type { GitHub } from '../client.ts';
import {
  type ApiComparison,
  isDiffWithheld,
  readComparison,
  readPull,
  readPullFiles,
  readPullFilesInRange,
} from './api-diffs.ts';
import { toChangedFile } from './file-shape.ts';
import { addModes, mayBeUnchanged, withModes } from './modes.ts';
import { GitHubTrees } from './trees.ts';

export interface GitHubDiffsParts {
  readonly github: GitHub;
  /** Fills the gaps in the API's diffs. Without it, the gaps are only flagged. */
  readonly git?: GitParts;
  readonly trees?: ClonedTrees;
}

interface GitParts {
  readonly diffs: Diffs;
  readonly runtime: Pick<Runtime, 'monotonic' | 'log'>;
}

/** What is known of a comparison so far. */
type PartialComparison = Partial<ApiComparison>;

type DiffRange = CompareQuery & Pick<ChangeRef, 'named'>;

type FileName = Pick<ChangedFile, 'path' | 'previousPath' | 'mode'>;

interface CacheEntry extends Comparison {
  readonly expiresAt: number;
}

const MAX_COMMITS = 1_000;
/** TTL of a diff whose gaps git did not fill. It serves the generals of one review; after that git is retried. */
const INCOMPLETE_DIFF_TTL_MS = 60_000;
const SHA = /^[0-9a-f]{40}$/;

/** Reads diffs from GitHub's API, and falls back to git for what the API omits, truncates or withholds. */
export class GitHubDiffs {
  readonly trees: GitHubTrees;
  readonly #parts: GitHubDiffsParts;
  readonly #cache = new DiffCache<CacheEntry>();
  readonly #flights = new SingleFlight<CacheEntry>();
  /** Of the git server, by repository. */
  readonly #outages = new Outages();

  constructor(parts: GitHubDiffsParts) {
    this.#parts = parts;
    this.trees = new GitHubTrees(parts.github, parts.trees);
  }

  async changedFiles(
    { repository, number, commits, named }: ChangeRef,
    signal: AbortSignal,
  ): Promise<Listing<ChangedFile>> {
    if (commits === undefined) return this.#readCurrentFiles({ repository, number }, signal);
    const query = { repository, base: commits.base, head: commits.head, named, needsModes: true } as const;
    return (await this.#readCached(query, number, signal)).files;
  }

  compare(range: CompareQuery, signal: AbortSignal): Promise<Comparison> {
    return this.#readCached(range, undefined, signal);
  }

  async #readCurrentFiles(ref: IssueRef, signal: AbortSignal): Promise<Listing<ChangedFile>> {
    const { github } = this.#parts;
    const { items, cut } = await readPullFiles(github, ref, signal);
    const files = { items: items.map(toChangedFile), cut };
    if (!files.items.some(mayBeUnchanged)) return files;
    const { base, head } = await readPull(github, ref, signal);
    return addModes(this.trees, { repository: ref.repository, base: base.sha, head: head.sha }, files, signal);
  }

  /** @param number the pull request, if only its files are needed; undefined to read the commits too */
  async #readCached(range: DiffRange, number: number | undefined, signal: AbortSignal): Promise<Comparison> {
    const { repository, base, head } = range;
    if (!SHA.test(base) || !SHA.test(head)) return toComparison(await this.#read(range, number, signal));
    const key = `${repository} ${number} ${base} ${head} ${range.named} ${range.needsModes}`;
    const cached = this.#cache.get(key);
    if (cached !== undefined && cached.expiresAt > this.#now()) return toComparison(cached);
    const read = async (shared: AbortSignal) => this.#cache.add(key, await this.#read(range, number, shared));
    return toComparison(await this.#flights.run(key, read, signal));
  }

  async #read(range: DiffRange, number: number | undefined, signal: AbortSignal): Promise<CacheEntry> {
    const { github, git, trees } = this.#parts;
    // The clone fetches while the API compares. `addModes` joins that fetch.
    if (range.needsModes) trees?.tree({ repository: range.repository, ref: range.head }, signal).catch(() => undefined);
    let draft: PartialComparison = {};
    let refusal: MeshError | undefined;
    try {
      draft = await readComparison(github, range, number === undefined ? MAX_COMMITS : 1, signal);
    } catch (error) {
      if (!isDiffWithheld(error)) throw error;
      refusal = error;
    }
    if (number !== undefined && draft.files?.cut !== false) {
      const files = await readPullFilesInRange(github, { repository: range.repository, number }, range, signal);
      if (files !== undefined) draft = { ...draft, files };
    }
    if (draft.files !== undefined) {
      const from = { ...range, base: draft.mergeBase };
      draft = { ...draft, files: await addModes(this.trees, from, draft.files, signal) };
    }
    const filled = hasGaps(draft.files, range) ? await this.#tryFillGaps(range, draft, signal) : draft;
    const { files, commits = { items: [], cut: true }, hasDiverged } = filled ?? draft;
    if (files === undefined) throw refusal;
    const ttlMs = git === undefined ? 0 : INCOMPLETE_DIFF_TTL_MS;
    return {
      commits,
      files,
      ...(hasDiverged && { hasDiverged }),
      expiresAt: filled === undefined ? this.#now() + ttlMs : Number.POSITIVE_INFINITY,
    };
  }

  /** Returns undefined if git is not configured, rejects the request, hits a limit, or has been down for too long. */
  async #tryFillGaps(
    range: DiffRange,
    draft: PartialComparison,
    signal: AbortSignal,
  ): Promise<PartialComparison | undefined> {
    const { git } = this.#parts;
    const { repository, base, head } = range;
    // A branch may have moved since the API responded.
    if (git === undefined || !SHA.test(head) || !SHA.test(draft.mergeBase ?? base)) return undefined;
    try {
      const filled = await fillGaps(git.diffs, range, draft, signal);
      this.#outages.recordSuccess(repository);
      return filled;
    } catch (error) {
      if (signal.aborted || (isUnavailable(error) && this.#outages.recordFailure(repository, this.#now()))) throw error;
      git.runtime.log.warn(
        { repository, base, head, problem: errorMessage(error) },
        'cannot complete a diff with git; using only the part that the GitHub API returned',
      );
      return undefined;
    }
  }

  #now(): number {
    return this.#parts.git?.runtime.monotonic() ?? 0;
  }
}

function toComparison({ expiresAt: _, ...comparison }: CacheEntry): Comparison {
  return comparison;
}

function isGap({ path, isOmitted }: ChangedFile, { named = [] }: DiffRange): boolean {
  return isOmitted === true && (!classifyGenerated(path) || named.includes(path));
}

function hasGaps(files: Listing<ChangedFile> | undefined, range: DiffRange): boolean {
  return files === undefined || files.cut || files.items.some((file) => hasUnknownMode(file) || isGap(file, range));
}

/** Lists the files with git, but keeps GitHub's patches, because GitHub accepts comments only on their lines. */
async function fillGaps(
  git: Diffs,
  range: DiffRange,
  draft: PartialComparison,
  signal: AbortSignal,
): Promise<PartialComparison> {
  const { mergeBase, ...history } =
    draft.mergeBase === undefined ? await git.history(range, signal) : { mergeBase: draft.mergeBase };
  const apiFiles = new Map(draft.files?.items.map((file) => [fileKey(file), file]));
  const isWanted = (file: FileName) => {
    const apiFile = apiFiles.get(fileKey(file));
    return apiFile === undefined ? !hasBinaryName(file) : isGap(apiFile, range);
  };
  const { items, cut } = await git.files({ ...range, base: mergeBase, isWanted }, signal);
  const merge = (file: ChangedFile): ChangedFile => {
    const apiFile = apiFiles.get(fileKey(file));
    const { isOmitted, ...rest } = file;
    if (apiFile !== undefined && (isOmitted || !apiFile.isOmitted)) return withModes(apiFile, file);
    if (isOmitted && hasBinaryName(file)) return { ...rest, isBinary: true };
    return file.patch === undefined ? file : { ...file, isFromGit: true };
  };
  const files = { items: items.map(merge), cut };
  return draft.commits === undefined
    ? { ...history, files, hasDiverged: mergeBase !== range.base }
    : { ...draft, files };
}

/** Git and GitHub may detect renames differently. */
function fileKey({ path, previousPath = '' }: FileName): string {
  return `${previousPath}\0${path}`;
}
