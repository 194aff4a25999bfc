import { MAX_COMMITS, MAX_LOG_BYTES, MAX_MESSAGE_CHARS } from './limits.ts';
import { isSyncMerge, listReverted, readPullRequest, readRevertedSubject, readSubject } from './messages.ts';
import type { Repository } from './repository.ts';

export interface Commit {
  readonly sha: string;
  /** Empty for the first commit, and at the boundary of a shallow clone. */
  readonly parents: readonly string[];
  /** When it was committed, in milliseconds. */
  readonly time: number;
  readonly subject: string;
  readonly message: string;
  readonly pullRequest?: number;
}

/** The newest commits of a history, with the merges and reverts that relate them. */
export class CommitGraph {
  /** The newest first, and no parent before its children. */
  readonly commits: readonly Commit[];
  readonly isTruncated: boolean;
  readonly #bySha: ReadonlyMap<string, Commit>;
  readonly #merges = new Map<Commit, Commit | undefined>();
  readonly #reverted = new Map<Commit, Commit[]>();
  readonly #undone = new Set<Commit>();

  static async read(repository: Repository, tip: string): Promise<CommitGraph> {
    const options = ['-z', '--date-order', `--max-count=${MAX_COMMITS + 1}`, '--format=%H %ct %P%n%B'];
    const { text, isCut } = await repository.read(['log', ...options, tip, '--'], MAX_LOG_BYTES);
    const entries = text.split('\0').slice(0, -1);
    return new CommitGraph(entries.slice(0, MAX_COMMITS).map(parseCommit), isCut || entries.length > MAX_COMMITS);
  }

  private constructor(commits: readonly Commit[], isTruncated: boolean) {
    this.commits = commits;
    this.isTruncated = isTruncated;
    this.#bySha = new Map(commits.map((commit) => [commit.sha, commit]));
    this.#assignMerges();
    for (const commit of commits) {
      const reverted = this.#findReverted(commit);
      if (reverted.length > 0) this.#reverted.set(commit, reverted);
      // A revert comes before what it reverts, so it is already known whether it was itself reverted.
      if (!this.#undone.has(commit)) for (const each of reverted) this.#undone.add(each);
    }
  }

  get(sha: string | undefined): Commit | undefined {
    return this.#bySha.get(sha ?? '');
  }

  /** Returns the only commit that an abbreviated hash, or `#` and the number of a pull request, stands for. */
  find(target: string): Commit | undefined {
    const exact = this.get(target);
    if (exact !== undefined) return exact;
    const number = target.startsWith('#') ? Number(target.slice(1)) : undefined;
    const matches = this.commits.filter(({ sha, pullRequest }) =>
      number === undefined ? sha.startsWith(target) : pullRequest === number,
    );
    return matches.length === 1 ? matches[0] : undefined;
  }

  /** Returns the merge of the branch on which a commit was made; undefined for a commit of the main line. */
  getMerge(commit: Commit): Commit | undefined {
    return this.#merges.get(commit);
  }

  listReverted(commit: Commit): readonly Commit[] {
    return this.#reverted.get(commit) ?? [];
  }

  /** Whether a commit or its branch was reverted, and not applied again. */
  isUndone(commit: Commit): boolean {
    return this.#undone.has(commit) || this.#undone.has(this.getMerge(commit) ?? commit);
  }

  #findReverted(revert: Commit): Commit[] {
    const named = listReverted(revert.message).flatMap(({ target }) => this.find(target) ?? []);
    const quoted = readRevertedSubject(revert.subject);
    // The merge of a branch with a revert repeats the revert's subject.
    if (named.length > 0 || quoted === undefined || revert.parents.length > 1) return [...new Set(named)];
    // After a rebase, the hash in the message is that of a commit that no longer exists.
    const older = this.commits.slice(this.commits.indexOf(revert) + 1);
    return older.filter(({ subject }) => subject === quoted).slice(0, 1);
  }

  /** Visits older merges first, because a branch consists of the commits that no earlier merge brought. */
  #assignMerges(): void {
    const pending = [{ tip: this.commits[0], merge: undefined as Commit | undefined }];
    for (let branch = pending.pop(); branch !== undefined; branch = pending.pop()) {
      for (let commit = branch.tip; commit && !this.#merges.has(commit); commit = this.get(commit.parents[0])) {
        this.#merges.set(commit, branch.merge);
        for (const parent of commit.parents.slice(1))
          pending.push({ tip: this.get(parent), merge: isSyncMerge(commit.message) ? branch.merge : commit });
      }
    }
  }
}

function parseCommit(entry: string): Commit {
  const end = entry.indexOf('\n');
  const [sha = '', seconds, ...parents] = entry.slice(0, end).trim().split(' ');
  const message = entry.slice(end + 1, end + 1 + MAX_MESSAGE_CHARS).trim();
  // A commit can carry a date that `Date` cannot represent.
  const time = new Date(Number(seconds) * 1000).getTime() || 0;
  return { sha, parents, time, subject: readSubject(message), message, pullRequest: readPullRequest(message) };
}
