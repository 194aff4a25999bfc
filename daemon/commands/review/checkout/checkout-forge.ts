import { MeshError } from '#protocols/errors.ts';
import { REPOSITORY_SETTINGS_FILE } from '#protocols/repositories/repository-settings.ts';
import type {
  ChangedFile,
  CommitRange,
  Comparison,
  Forge,
  ForgeCommit,
  ForgeFile,
  ForgeIssue,
  ForgePullRequest,
  IssueRef,
  Listing,
} from '#roles/ports/forge/forge.ts';
import { decodeFile, toLinkFile, UNREADABLE_FILE } from '../../../adapters/forges/shared/file-content.ts';
import { computeChanges } from '../../../adapters/git/diffs/changes.ts';
import { DEFAULT_DIFF_BOUNDS } from '../../../adapters/git/diffs/git-diffs.ts';
import { listCommitsBetween } from '../../../adapters/git/diffs/history.ts';
import { Git } from '../../../adapters/git/git.ts';
import { readBlobs } from '../../../adapters/git/reader/blobs.ts';
import { isSha } from '../../../adapters/git/refs.ts';
import type { Checkout } from './checkout.ts';

export const MAX_FILE_BYTES = 2 ** 20;
const NONE = { items: [], cut: false } as const;

interface TreeEntry {
  readonly id: string;
  readonly isLink: boolean;
}

/** Presents a change in a local checkout as a pull request without comments or checks. */
export class CheckoutForge implements Forge {
  readonly #checkout: Checkout;
  readonly #pull: ForgePullRequest;
  readonly #baseTip: string;
  readonly #settingsText: string | undefined;
  readonly #trees = new Map<string, Promise<ReadonlyMap<string, TreeEntry>>>();

  /**
   * @param pull its base is the commit that the head is compared with
   * @param baseTip the commit that the base ref points to
   * @param settingsText replaces `.mindmesh.yaml` of the base branch
   */
  constructor(checkout: Checkout, pull: ForgePullRequest, baseTip: string, settingsText?: string) {
    this.#checkout = checkout;
    this.#pull = pull;
    this.#baseTip = baseTip;
    this.#settingsText = settingsText;
  }

  async pullRequest(): Promise<ForgePullRequest> {
    return this.#pull;
  }

  changedFiles({ commits }: { readonly commits?: CommitRange }, signal: AbortSignal): Promise<Listing<ChangedFile>> {
    return diffCommits(this.#checkout, commits ?? this.#range(), signal);
  }

  commits(): Promise<Listing<ForgeCommit>> {
    return this.#listCommits(this.#range());
  }

  async compare(query: CommitRange, signal: AbortSignal): Promise<Comparison> {
    const range = { base: this.#resolve(query.base), head: this.#resolve(query.head) };
    const base = (await this.#checkout.query(['merge-base', range.base, range.head])) ?? range.base;
    const files = await diffCommits(this.#checkout, { base, head: range.head }, signal);
    return { commits: await this.#listCommits(range), files, hasDiverged: base !== range.base };
  }

  async file({ path, ref }: { readonly path: string; readonly ref: string }): Promise<ForgeFile | undefined> {
    // Settings are read from a branch, and the files for a model from a commit.
    if (this.#settingsText !== undefined && path === REPOSITORY_SETTINGS_FILE && !isSha(ref))
      return { text: this.#settingsText, cut: false };
    const entry = (await this.#loadTree(ref)).get(path);
    return entry && readEntry(this.#checkout, entry);
  }

  async paths({ ref }: { readonly ref: string }): Promise<Listing<string>> {
    return { items: [...(await this.#loadTree(ref)).keys()], cut: false };
  }

  async issue({ number }: IssueRef): Promise<ForgeIssue> {
    if (number === this.#pull.number) return { ...this.#pull, isPullRequest: true };
    throw new MeshError(
      'not-found',
      { what: 'issue', id: `#${number}` },
      { fix: 'A local checkout has no issues. To include them, pass the URL of a pull request.' },
    );
  }

  async tip({ branch }: { readonly branch: string }): Promise<string> {
    return this.#resolve(branch);
  }

  readonly pullRequestsOf = async () => NONE;
  readonly comments = async () => NONE;
  readonly reviewComments = async () => NONE;
  readonly reviews = async () => NONE;
  readonly checks = async () => NONE;
  readonly openPullRequest = async () => undefined;
  readonly permission = async () => undefined;

  #range(): CommitRange {
    return { base: this.#pull.base.sha, head: this.#pull.head.sha };
  }

  /** Every ref other than the head resolves to the base, so that a change cannot set its own rules. */
  #resolve(ref: string): string {
    const { base, head } = this.#pull;
    if (ref === base.ref) return this.#baseTip;
    if (ref === head.ref) return head.sha;
    return /^[0-9a-f]{40,64}$/.test(ref) ? ref : this.#baseTip;
  }

  #loadTree(ref: string): Promise<ReadonlyMap<string, TreeEntry>> {
    return this.#trees.getOrInsertComputed(this.#resolve(ref), (sha) => listBlobs(this.#checkout, [sha]));
  }

  #listCommits(range: CommitRange): Promise<Listing<ForgeCommit>> {
    return listCommitsBetween({ run: (args, input = '') => this.#checkout.run(args, { input }) }, range);
  }
}

/** Lists the changed files between two commits, with their patches. */
export async function diffCommits(
  checkout: Checkout,
  { base, head }: CommitRange,
  signal: AbortSignal,
): Promise<Listing<ChangedFile>> {
  // A partial clone fetches the changed files for this, into the scratch repository.
  if (await checkout.isPartial()) await checkout.run(['diff-tree', '-r', '--shortstat', base, head]);
  const git = new Git(checkout.scratch);
  const run = (args: readonly [string, ...string[]], input = '') => git.run(args, { input, signal });
  const request = { repository: '', base, head, isWanted: () => true };
  return computeChanges({ run, read: (files) => readBlobs(git, files, signal) }, request, DEFAULT_DIFF_BOUNDS);
}

/** Reads one file of a commit, without listing the others. */
export async function readCommitFile(checkout: Checkout, sha: string, path: string): Promise<ForgeFile | undefined> {
  const entry = (await listBlobs(checkout, [sha, '--', `:(literal)${path}`])).get(path);
  return entry && readEntry(checkout, entry);
}

async function listBlobs(checkout: Checkout, operands: readonly string[]): Promise<ReadonlyMap<string, TreeEntry>> {
  const rows = await checkout.run(['ls-tree', '-r', '-z', '--full-tree', ...operands]);
  const blobs = rows.matchAll(/(\d+) (\w+) (\w+)\t([^\0]+)\0/g).filter(([, , type]) => type === 'blob');
  return new Map(blobs.map(([, mode, , id = '', path = '']) => [path, { id, isLink: mode === '120000' }]));
}

async function readEntry(checkout: Checkout, { id, isLink }: TreeEntry): Promise<ForgeFile> {
  if (Number(await checkout.run(['cat-file', '-s', id])) > MAX_FILE_BYTES) return UNREADABLE_FILE;
  const bytes = await checkout.runForBytes(['cat-file', 'blob', id]);
  return isLink ? toLinkFile(bytes.toString()) : decodeFile(bytes);
}
