import { type MeshError, messageOf } from '../../../protocols/errors.ts';
import { HOUR_MS } from '../../../protocols/time.ts';
import { isAway } from '../../../roles/policy/failure.ts';
import type { Diffs } from '../../../roles/ports/diffs.ts';
import type { ChangedFile, CommitRange, Comparison, Listed, NumberedThing } from '../../../roles/ports/forge.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import { madeBy } from '../../../roles/text/diff/rank.ts';
import { BoundedCache } from '../bounded-cache.ts';
import type { GitHub } from '../client.ts';
import {
  type ApiComparison,
  clearUnchanged,
  isDiffWithheld,
  mayBeUnchanged,
  type RepositoryRange,
  readComparison,
  readPull,
  readPullFiles,
  readPullFilesOf,
} from './api-diffs.ts';
import { hasBinaryName, toChangedFile } from './file-shape.ts';
import { SingleFlight } from './single-flight.ts';

export interface GitHubDiffsParts {
  readonly github: GitHub;
  /** Fills the gaps of the API. Without it they stay, and are flagged. */
  readonly git?: GitParts;
}

interface GitParts {
  readonly diffs: Diffs;
  readonly runtime: Pick<Runtime, 'monotonic' | 'log'>;
}

/** What is known of a comparison so far. */
type Draft = Partial<ApiComparison>;

type FileName = Pick<ChangedFile, 'path' | 'previousPath'>;

interface Entry {
  readonly comparison: Comparison;
  readonly expiresAt: number;
}

const MAX_COMMITS = 1_000;
const CACHE_BYTES = 32 * 2 ** 20;
/** A diff with gaps that git did not fill serves the generals of one review; after that git is asked again. */
const GAPS_KEPT_MS = 60_000;
/** How long work waits for a git server that is down, before it goes on with what the API gives. */
const GIT_PATIENCE_MS = 600_000;
/** A failure this long after the last one is a new outage. */
const OUTAGE_GAP_MS = HOUR_MS;
const SHA = /^[0-9a-f]{40}$/;

/** Reads diffs from GitHub's API, and from git what the API omits, cuts or withholds. */
export class GitHubDiffs {
  readonly #parts: GitHubDiffsParts;
  readonly #cache = new BoundedCache<Entry>(CACHE_BYTES);
  readonly #flights = new SingleFlight<Comparison>();
  /** By repository. */
  readonly #outages = new BoundedCache<{ readonly first: number; readonly last: number }>(2 ** 20);

  constructor(parts: GitHubDiffsParts) {
    this.#parts = parts;
  }

  async changedFiles(
    { repository, number, commits }: NumberedThing & { readonly commits?: CommitRange },
    signal: AbortSignal,
  ): Promise<Listed<ChangedFile>> {
    if (commits === undefined) return this.#shownFiles({ repository, number }, signal);
    return (await this.#cached({ repository, base: commits.base, head: commits.head }, number, signal)).files;
  }

  compare(range: RepositoryRange, signal: AbortSignal): Promise<Comparison> {
    return this.#cached(range, undefined, signal);
  }

  async #shownFiles(at: NumberedThing, signal: AbortSignal): Promise<Listed<ChangedFile>> {
    const { github } = this.#parts;
    const { items, cut } = await readPullFiles(github, at, signal);
    const files = { items: items.map(toChangedFile), cut };
    if (!files.items.some(mayBeUnchanged)) return files;
    const { base, head } = await readPull(github, at, signal);
    return clearUnchanged(github, { repository: at.repository, base: base.sha, head: head.sha }, files, signal);
  }

  /** @param number of the pull request whose files are wanted; undefined if the commits are wanted too */
  async #cached(range: RepositoryRange, number: number | undefined, signal: AbortSignal): Promise<Comparison> {
    const { repository, base, head } = range;
    if (!SHA.test(base) || !SHA.test(head)) return (await this.#read(range, number, signal)).comparison;
    const key = `${repository} ${number} ${base} ${head}`;
    const known = this.#cache.get(key);
    if (known !== undefined && known.expiresAt > this.#now()) return known.comparison;
    const read = async (shared: AbortSignal) => {
      const entry = await this.#read(range, number, shared);
      this.#cache.set(key, entry, sizeOf(entry.comparison));
      return entry.comparison;
    };
    return this.#flights.run(key, read, signal);
  }

  async #read(range: RepositoryRange, number: number | undefined, signal: AbortSignal): Promise<Entry> {
    const { github, git } = this.#parts;
    let draft: Draft = {};
    let refusal: MeshError | undefined;
    try {
      draft = await readComparison(github, range, number === undefined ? MAX_COMMITS : 1, signal);
    } catch (error) {
      if (!isDiffWithheld(error)) throw error;
      refusal = error;
    }
    if (number !== undefined && draft.files?.cut !== false) {
      const files = await readPullFilesOf(github, { repository: range.repository, number }, range, signal);
      if (files !== undefined) draft = { ...draft, files };
    }
    if (draft.files !== undefined) {
      const from = { ...range, base: draft.mergeBase ?? range.base };
      draft = { ...draft, files: await clearUnchanged(github, from, draft.files, signal) };
    }
    const filled = hasGaps(draft.files) ? await this.#fillUnlessRefused(range, draft, signal) : draft;
    const { files, commits = { items: [], cut: true }, isParted } = filled ?? draft;
    if (files === undefined) throw refusal;
    const gapsKeptMs = git === undefined ? 0 : GAPS_KEPT_MS;
    return {
      comparison: { commits, files, ...(isParted && { isParted }) },
      expiresAt: filled === undefined ? this.#now() + gapsKeptMs : Number.POSITIVE_INFINITY,
    };
  }

  /** Returns undefined if git is missing, refused, at a limit, or down for too long. */
  async #fillUnlessRefused(range: RepositoryRange, draft: Draft, signal: AbortSignal): Promise<Draft | undefined> {
    const { git } = this.#parts;
    const { repository, base, head } = range;
    // A branch may have moved since the API answered.
    if (git === undefined || !SHA.test(head) || !SHA.test(draft.mergeBase ?? base)) return undefined;
    try {
      const filled = await fill(git.diffs, range, draft, signal);
      this.#outages.delete(repository);
      return filled;
    } catch (error) {
      if (signal.aborted || (isAway(error) && this.#outageMs(repository) < GIT_PATIENCE_MS)) throw error;
      git.runtime.log.warn({ repository, base, head, problem: messageOf(error) }, 'cannot complete a diff with git');
      return undefined;
    }
  }

  /** Notes a failure, and returns how long they have lasted. */
  #outageMs(repository: string): number {
    const now = this.#now();
    const known = this.#outages.get(repository);
    const first = known !== undefined && now - known.last < OUTAGE_GAP_MS ? known.first : now;
    this.#outages.set(repository, { first, last: now });
    return now - first;
  }

  #now(): number {
    return this.#parts.git?.runtime.monotonic() ?? 0;
  }
}

function hasGaps(files: Listed<ChangedFile> | undefined): boolean {
  return files === undefined || files.cut || files.items.some((file) => file.isOmitted && !madeBy(file.path));
}

/** Git lists the files. GitHub's patches stay where it has them, because it accepts comments only on their lines. */
async function fill(git: Diffs, range: RepositoryRange, draft: Draft, signal: AbortSignal): Promise<Draft> {
  const { mergeBase, ...history } =
    draft.mergeBase === undefined ? await git.history(range, signal) : { mergeBase: draft.mergeBase };
  const shown = new Map(draft.files?.items.map((file) => [keyOf(file), file]));
  const isWanted = (file: FileName) => {
    const known = shown.get(keyOf(file));
    return known === undefined ? !hasBinaryName(file) : known.isOmitted === true && !madeBy(file.path);
  };
  const { items, cut } = await git.files({ ...range, base: mergeBase, isWanted }, signal);
  const merge = (file: ChangedFile): ChangedFile => {
    const known = shown.get(keyOf(file));
    const { isOmitted, ...rest } = file;
    if (known !== undefined && (isOmitted || !known.isOmitted)) return known;
    if (isOmitted && hasBinaryName(file)) return { ...rest, isBinary: true };
    return file.patch === undefined ? file : { ...file, isFromGit: true };
  };
  const files = { items: items.map(merge), cut };
  return draft.commits === undefined ? { ...history, files, isParted: mergeBase !== range.base } : { ...draft, files };
}

/** Git and GitHub may differ on what is a rename. */
function keyOf({ path, previousPath = '' }: FileName): string {
  return `${previousPath}\0${path}`;
}

function sizeOf({ files, commits }: Comparison): number {
  const texts = [...files.items.map(({ path, patch = '' }) => path + patch), ...commits.items.map((c) => c.message)];
  return texts.reduce((sum, text) => sum + text.length + 200, 0);
}
