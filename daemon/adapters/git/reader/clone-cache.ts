import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { LRUCache } from 'lru-cache';
import { BoundedMap } from '#lib/bounded-map.ts';
import { ignoreError } from '#lib/ignore-error.ts';
import { Outages } from '#lib/outages.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { isPointer } from '#protocols/repositories/file-mode.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { Revision } from '#roles/ports/code/git-reader.ts';
import type { ClonedTrees, Tree } from '#roles/ports/forge/trees.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { GitCredentialProvider } from '../origin/forge-origin.ts';
import { isSha, toBranchRef, toCloneUrl, validateRepository } from '../refs.ts';
import { listWithinBounds, type TreeFile } from '../shallow-clone.ts';
import { DEFAULT_WORKSPACE_BOUNDS, type WorkspaceBounds } from '../workspace-bounds.ts';
import { Clone } from './clone.ts';
import type { CommitRequest, GitDirectories, LocalCommit } from './git-directories.ts';
import { SharedFetch } from './shared-fetch.ts';

export interface CloneCacheOptions {
  /** Parent of the clones, readable only by this user. Leftovers of an earlier process are deleted. */
  readonly dir: string;
  /** Git server of the forge, e.g. `https://github.com`. */
  readonly siteUrlOf: (repository: string) => string;
  /** `treeBytes` also limits one fetch, and is the size at which a clone is replaced. */
  readonly bounds?: Partial<WorkspaceBounds>;
  /** Number of clones to keep; the least recently used is evicted. */
  readonly clones?: number;
  /** After this time, an outage is reported as an ordinary failure, so that readers continue without the clone. */
  readonly outageWaitMs?: number;
}

export interface CloneCacheParts {
  readonly credentials: GitCredentialProvider;
  readonly clock: Pick<Runtime, 'after' | 'monotonic'>;
}

interface Entry {
  readonly clone: Clone;
  /** By depth and ref. */
  readonly fetches: Map<string, SharedFetch>;
  /** Settles after the last fetch; never rejects. */
  queue: Promise<unknown>;
  users: number;
  /** Whether a fetch has succeeded within the bounds. */
  hasCommit?: true;
}

interface ListedCommit extends Tree {
  /** Without links and submodules. */
  readonly files: readonly TreeFile[];
}

export const DEFAULT_MAX_CLONES = 8;
/** Each fetch adds a pack, and many packs slow git down. */
const MAX_FETCHES = 200;
/** Two of the largest commits, whose lists take 15 MB each. */
const MAX_LISTED_FILES = 100_000;
/** A review reads its head, its base and their merge base. */
const MAX_LISTED_COMMITS = 12;
const HISTORY_DEPTH = 200;
/** A branch is fetched again after this time. */
const BRANCH_TTL_MS = 60_000;
/** How long an oversized fetch is remembered, so that it is not repeated for each call. */
const TOO_LARGE_TTL_MS = 60 * 60_000;

/**
 * Keeps one shallow clone for each recently used repository, and fetches commits into it on demand. A forge serves the
 * head of a fork's pull request by its sha from the repository of that pull request.
 */
export class CloneCache implements GitDirectories, ClonedTrees {
  readonly #options: CloneCacheOptions;
  readonly #bounds: WorkspaceBounds;
  readonly #parts: CloneCacheParts;
  /** By repository, the most recently used last. */
  readonly #entries: BoundedMap<string, Entry>;
  /** Replaced or evicted, and deleted once nobody reads them. */
  readonly #retired = new Set<Entry>();
  /** The files of the commits that were used last, by sha: a review reads a commit several times. */
  readonly #listed = new LRUCache<string, ListedCommit>({
    max: MAX_LISTED_COMMITS,
    maxSize: MAX_LISTED_FILES,
    sizeCalculation: ({ entries }) => entries.size || 1,
  });
  readonly #tooLarge = new Map<string, { readonly error: unknown; readonly until: number }>();
  /** Of the git server, by repository. */
  readonly #outages: Outages;
  #cloneCount = 0;
  #cleared: Promise<void> | undefined;

  constructor(options: CloneCacheOptions, parts: CloneCacheParts) {
    this.#options = options;
    this.#bounds = { ...DEFAULT_WORKSPACE_BOUNDS, ...options.bounds };
    this.#parts = parts;
    this.#outages = new Outages(options.outageWaitMs);
    this.#entries = new BoundedMap(options.clones ?? DEFAULT_MAX_CLONES, (entry) => this.#retired.add(entry));
  }

  async use<T>(request: CommitRequest, signal: AbortSignal, work: (commit: LocalCommit) => Promise<T>): Promise<T> {
    const source = isSha(request.ref) || request.ref === 'HEAD' ? request.ref : toBranchRef(request.ref);
    const entry = this.#touch(validateRepository(request.repository), source);
    const fetch = (wanted: string, depth: number) =>
      this.#share(entry, request.repository, wanted, depth).wait(signal, request.isPatient === true);
    entry.users += 1;
    try {
      const sha = await fetch(source, 1);
      // If this fails, the reader reports that the history is incomplete.
      if (request.wantsHistory) await fetch(sha, HISTORY_DEPTH).catch(() => signal.throwIfAborted());
      return await work({ git: entry.clone.git, sha, files: this.#listed.get(sha)?.files });
    } finally {
      entry.users -= 1;
      this.#removeRetired();
    }
  }

  async tree(at: Revision, signal: AbortSignal): Promise<Tree | undefined> {
    if (!isSha(at.ref) || !this.#entries.get(at.repository)?.hasCommit) return undefined;
    const list = async (commit: LocalCommit) => this.#listed.get(commit.sha) ?? this.#list(at.repository, commit);
    return ignoreError(this.use(at, signal, list), () => !signal.aborted);
  }

  async #list(repository: string, commit: LocalCommit): Promise<ListedCommit> {
    const all = await listWithinBounds(repository, commit, this.#bounds);
    const files = all.filter(({ mode }) => !isPointer(mode));
    const listed = { files, entries: new Map(all.map((file) => [file.path, file])), cut: false };
    this.#listed.set(commit.sha, listed);
    return listed;
  }

  /** Returns the repository's entry; a new one if the old one is full and does not have the commit. */
  #touch(repository: string, source: string): Entry {
    const known = this.#entries.get(repository);
    const isFull =
      known !== undefined && (known.clone.bytes > this.#bounds.treeBytes || known.clone.fetchCount >= MAX_FETCHES);
    if (isFull && !(isSha(source) && known.fetches.has(toKey(source, 1)))) this.#retire(repository);
    const entry = this.#entries.get(repository) ?? this.#open(repository);
    this.#entries.set(repository, entry);
    return entry;
  }

  #open(repository: string): Entry {
    // Clones of an earlier process are not reused, because their state is unknown.
    this.#cleared ??= rm(this.#options.dir, { recursive: true, force: true }).catch(() => undefined);
    this.#cloneCount += 1;
    const dir = join(this.#options.dir, String(this.#cloneCount));
    const clone = new Clone(
      { dir, repository, url: this.#toUrl(repository), fetchBytes: this.#bounds.treeBytes },
      this.#parts.clock,
    );
    return { clone, fetches: new Map(), queue: this.#cleared, users: 0 };
  }

  #retire(repository: string): void {
    const entry = this.#entries.get(repository);
    if (entry !== undefined) this.#retired.add(entry);
    this.#entries.delete(repository);
  }

  #removeRetired(): void {
    for (const entry of [...this.#retired].filter(({ users }) => users === 0)) {
      this.#retired.delete(entry);
      // A clone that cannot be deleted now is deleted by the next process.
      entry.queue = entry.queue.then(() => entry.clone.remove()).catch(() => undefined);
    }
  }

  /** Returns the fetch that is running or done, or queues one. */
  #share(entry: Entry, repository: string, source: string, depth: number): SharedFetch {
    const { clock } = this.#parts;
    const key = toKey(source, depth);
    const known = entry.fetches.get(key);
    if (known?.isUsable(isSha(source) ? Number.POSITIVE_INFINITY : BRANCH_TTL_MS)) return known;
    const previous = entry.queue;
    const fetch: SharedFetch = new SharedFetch(clock, async (signal) => {
      await previous;
      const sha = await this.#unlessTooLarge(`${repository} ${key}`, () =>
        this.#fetch(entry.clone, { repository, source, depth }, signal),
      );
      entry.hasCommit = true;
      // A shallow fetch may truncate the history of commits that were deepened before.
      if (depth === 1) this.#forgetHistories(entry);
      if (depth === 1) entry.fetches.set(toKey(sha, 1), fetch);
      return sha;
    });
    entry.fetches.set(key, fetch);
    entry.queue = fetch.settled;
    // A fetch that fails before git runs does not count towards `MAX_FETCHES`, so nothing else would remove it.
    void fetch.settled.then(() => {
      if (entry.fetches.get(key) === fetch && !fetch.isUsable(Number.POSITIVE_INFINITY)) entry.fetches.delete(key);
    });
    return fetch;
  }

  #forgetHistories({ fetches }: Entry): void {
    for (const key of [...fetches.keys()].filter((each) => each.startsWith(`${HISTORY_DEPTH} `))) fetches.delete(key);
  }

  async #fetch(
    clone: Clone,
    { repository, source, depth }: { readonly repository: string; readonly source: string; readonly depth: number },
    signal: AbortSignal,
  ): Promise<string> {
    try {
      const login = await this.#parts.credentials(repository, signal);
      const credential = login && { ...login, url: this.#toUrl(repository) };
      const sha = await clone.fetch({ source, depth, credential }, signal);
      this.#outages.recordSuccess(repository);
      if (!this.#listed.has(sha)) await this.#list(repository, { git: clone.git, sha });
      return sha;
    } catch (cause) {
      if (!isUnavailable(cause) || this.#outages.recordFailure(repository, this.#parts.clock.monotonic())) throw cause;
      const problem = `${this.#toUrl(repository)} is unavailable; run \`mindmesh doctor\` to check the connection`;
      throw new MeshError('git-failed', { what: 'fetch', problem }, { cause });
    }
  }

  async #unlessTooLarge(key: string, fetch: () => Promise<string>): Promise<string> {
    const now = this.#parts.clock.monotonic();
    for (const [each, { until }] of this.#tooLarge) if (until <= now) this.#tooLarge.delete(each);
    const refusal = this.#tooLarge.get(key);
    if (refusal !== undefined) throw refusal.error;
    try {
      return await fetch();
    } catch (error) {
      if (hasCode(error, 'workspace-full')) this.#tooLarge.set(key, { error, until: now + TOO_LARGE_TTL_MS });
      // For example a full disk. Callers continue without the clone.
      throw error instanceof MeshError ? error : new MeshError('git-failed', { what: 'fetch', problem: String(error) });
    }
  }

  #toUrl(repository: string): string {
    return toCloneUrl(this.#options.siteUrlOf(repository), repository);
  }
}

function toKey(source: string, depth: number): string {
  return `${depth} ${source}`;
}
