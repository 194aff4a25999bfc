import type { FileMode } from '#protocols/repositories/file-mode.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import type { CommitFilter, DatedCommit, Tag, Thread, ThreadFilter } from './activity.ts';

/**
 * Read access to the place where code, issues and pull requests live. Everything written there is an effect
 * (roles/ports/effects.ts). All texts are untrusted. Methods throw a `MeshError` with a category.
 */
export interface Forge {
  /** Keeps a forge behind the gate, which hides files, from being used as this one (T17). */
  readonly isGated?: never;
  pullRequest(ref: IssueRef, signal: AbortSignal): Promise<ForgePullRequest>;
  /**
   * Returns the files that a pull request changes. With `commits` that is the diff `base...head` of exactly those shas,
   * whatever the pull request shows by now; it throws rather than return another. Without, modes may be missing.
   */
  changedFiles(ref: ChangeRef, signal: AbortSignal): Promise<Listing<ChangedFile>>;
  /** Commits of a pull request, oldest first. */
  commits(ref: IssueRef, signal: AbortSignal): Promise<Listing<ForgeCommit>>;
  /**
   * Returns the latest commits of a branch (default: the default branch), newest first. Absent if there is no history.
   */
  history?(
    query: { repository: string; branch?: string; limit: number },
    signal: AbortSignal,
  ): Promise<readonly ForgeCommit[]>;
  /** Returns the commits in `base..head`, oldest first, and the changed files. */
  compare(query: CompareQuery, signal: AbortSignal): Promise<Comparison>;
  /** Returns the pull requests associated with a commit. */
  pullRequestsOf(query: { repository: string; sha: string }, signal: AbortSignal): Promise<Listing<ForgePullRequest>>;
  /**
   * Returns the commit of the base branch that the commits of a merged pull request follow, for every merge method.
   * Returns undefined if they cannot be told from the work of others.
   */
  baseBeforeMerge?(pull: ForgePullRequest, signal: AbortSignal): Promise<string | undefined>;
  /** Returns the open pull request from one branch of the repository to another. There is at most one. */
  openPullRequest(
    query: { repository: string; head: string; base: string },
    signal: AbortSignal,
  ): Promise<ForgePullRequest | undefined>;
  /** Returns undefined if the path does not exist at that ref. */
  file(query: { repository: string; path: string; ref: string }, signal: AbortSignal): Promise<ForgeFile | undefined>;
  /** Returns the paths of all files at a ref. */
  paths(query: { repository: string; ref: string }, signal: AbortSignal): Promise<Listing<string>>;
  issue(ref: IssueRef, signal: AbortSignal): Promise<ForgeIssue>;
  /**
   * Returns the issues and pull requests that the mesh's account opened, oldest first. With `openSince` (milliseconds),
   * it omits those that have been closed and unchanged since then. Absent without an account.
   */
  ownIssues?(query: { repository: string; openSince?: number }, signal: AbortSignal): Promise<readonly OwnIssue[]>;
  /** Returns why a repository has no code or accepts no issue, if the forge says so. Absent without an account. */
  limitation?(
    query: { repository: string },
    signal: AbortSignal,
  ): Promise<'empty' | 'archived' | 'no-issues' | undefined>;
  /** Returns the comments on an issue or pull request, oldest first. */
  comments(ref: IssueRef, signal: AbortSignal): Promise<Listing<ForgeComment>>;
  /** Returns the comments on lines of a pull request, oldest first. */
  reviewComments(ref: IssueRef, signal: AbortSignal): Promise<Listing<ForgeComment>>;
  /** Returns the submitted reviews, oldest first. */
  reviews(ref: IssueRef, signal: AbortSignal): Promise<Listing<ForgeReview>>;
  /**
   * Returns the check runs and commit statuses of a commit in one list, the latest of each name. `cut` is also set if
   * the credential may read only the statuses.
   */
  checks(query: { repository: string; sha: string }, signal: AbortSignal): Promise<Listing<ForgeCheck>>;
  /** Returns the details of a failed check. Absent if the forge has only summaries. */
  checkOutput?(query: CheckRef, signal: AbortSignal): Promise<CheckOutput>;
  /**
   * Returns how a pull request lags behind its base, if that blocks its merge. `unknown` means that the forge is still
   * computing it.
   */
  baseLag?(ref: IssueRef, signal: AbortSignal): Promise<BaseLag | 'unknown' | undefined>;
  /**
   * Returns when a pull request last changed other than by added commits; undefined if its history is too long to be
   * read. Absent if the forge keeps no history.
   */
  rewrites?(ref: IssueRef, signal: AbortSignal): Promise<PullRewrites | undefined>;
  /**
   * Returns the accounts that have pushed to a pull request since it was opened. `cut`: the forge does not show every
   * push. Absent if it records none.
   */
  pushers?(ref: IssueRef, signal: AbortSignal): Promise<Listing<string>>;
  /**
   * Returns an account's permission in a repository, which an association such as `MEMBER` does not imply. Returns
   * undefined if the forge does not know the account or hides the repository from us.
   */
  permission(query: { repository: string; login: string }, signal: AbortSignal): Promise<Permission | undefined>;
  /** Whether a repository is private; false if it is unknown or hidden from us. Absent if none is private. */
  isPrivate?(query: { repository: string }, signal: AbortSignal): Promise<boolean>;
  /** Returns the names that a repository and its default branch have now; undefined if it does not exist. */
  names?(query: { repository: string }, signal: AbortSignal): Promise<RepositoryNames | undefined>;
  /** Returns undefined if the repository was renamed or transferred. The signal also ends all reads of the result. */
  activity?(query: { repository: string }, signal: AbortSignal): Promise<RepositoryActivity | undefined>;
  /** Returns the sha at the tip of a branch; undefined if the branch does not exist. */
  tip(query: { repository: string; branch: string }, signal: AbortSignal): Promise<string | undefined>;
}

export interface RepositoryNames {
  readonly repository: string;
  readonly defaultBranch: string;
}

/**
 * The issues, pull requests, tags and commits of one repository. A model chooses the arguments, and none leads to another
 * repository. Times are in milliseconds.
 */
export interface RepositoryActivity {
  /** Returns candidates in any order. Forges ignore some filters, so the caller applies them again. */
  threads(filter: ThreadFilter): Promise<Listing<Thread>>;
  /** Returns the best matches in the forge's search index, which may lag and may have a low rate limit. */
  search(filter: ThreadFilter, words: readonly string[]): Promise<readonly Thread[]>;
  /** Returns undefined if it does not exist, or was transferred to another repository. */
  thread(number: number): Promise<Thread | undefined>;
  tags(): Promise<Listing<Tag>>;
  /** Returns the commit of the tag with exactly this name, by default the tip of the default branch. */
  resolve(tag?: string): Promise<string | undefined>;
  /** Newest first. */
  commits(filter: CommitFilter): Promise<Listing<DatedCommit>>;
  /** Returns a commit only if `head` contains it, because forges also serve the commits of forks. */
  commit(hash: string, head: string): Promise<DatedCommit | undefined>;
}

/** Items of a paginated list. `cut`: there are more than the forge lists or the adapter reads. */
export interface Listing<T> {
  readonly items: readonly T[];
  readonly cut: boolean;
}

/** Two shas, compared from their merge base. */
export interface CommitRange {
  readonly base: string;
  readonly head: string;
}

export interface Comparison {
  readonly commits: Listing<ForgeCommit>;
  readonly files: Listing<ChangedFile>;
  /** True if `head` does not contain all of `base`. `files` then lists what `head` changed since the two diverged. */
  readonly hasDiverged?: boolean;
}

/** An issue or a pull request. */
export interface IssueRef {
  /** `owner/name` on GitHub, otherwise `host/owner/name`. */
  readonly repository: string;
  readonly number: number;
}

export interface ChangeRef extends IssueRef {
  readonly commits?: CommitRange;
  /** Also fetches the large patches of generated and vendored files at these paths. Requires `commits`. */
  readonly named?: readonly string[];
}

export interface ForgePullRequest extends IssueRef {
  readonly title: string;
  readonly body: string;
  readonly state: 'open' | 'closed';
  /** True if nobody can comment because it is locked or its repository archived. Absent if the forge does not say. */
  readonly locked?: boolean;
  readonly draft: boolean;
  readonly merged: boolean;
  readonly author: string;
  /** `OWNER`, `MEMBER`, …: the author's association. */
  readonly association: string;
  readonly labels: readonly string[];
  readonly base: { readonly ref: string; readonly sha: string };
  /** `repository`: where the branch is; absent if that was deleted. */
  readonly head: { readonly ref: string; readonly sha: string; readonly repository?: string };
  /** Sha of the merge on the base branch; absent until merged. */
  readonly mergeSha?: string;
  readonly url: string;
}

export interface ForgeCommit {
  readonly sha: string;
  readonly message: string;
  readonly author: string;
}

/** `cut`: the file is larger than a megabyte or is not text; `text` is then empty. */
export interface ForgeFile {
  readonly text: string;
  readonly cut: boolean;
  /** The target of a symbolic link, as it is written. A link is `cut`, because its target may be excluded. */
  readonly linksTo?: string;
}

export interface CompareQuery extends CommitRange {
  readonly repository: string;
  /** Modes may be missing without it, because they cost further requests on GitHub. */
  readonly needsModes?: true;
}

/** A file without `patch`, `isBinary` and `isOmitted` has no changed line: it is empty, renamed, or has a new mode. */
export interface ChangedFile {
  readonly path: string;
  readonly status: 'added' | 'removed' | 'modified' | 'renamed' | 'other';
  readonly additions: number;
  readonly deletions: number;
  /** Unified diff without file headers. */
  readonly patch?: string;
  readonly previousPath?: string;
  /** After and before the change. Absent for a regular file, and on the side where the file does not exist. */
  readonly mode?: FileMode;
  readonly previousMode?: FileMode;
  /** Git's id of the content after the change. Absent for a removed file. */
  readonly blobId?: string;
  readonly isBinary?: true;
  /** It has or may have changed lines, but no complete patch was available. `patch` is absent. */
  readonly isOmitted?: true;
  /** The forge did not show this patch, so it may reject a comment on one of its lines. */
  readonly isFromGit?: true;
  /** It looks generated or vendored, but the repository or the general names it, or a fork changed it. Adapters never set this. */
  readonly isNamed?: true;
  /** The base of the pull request marks it as generated. Adapters never set this. */
  readonly isMarked?: true;
}

export interface ForgeIssue extends IssueRef {
  readonly title: string;
  readonly body: string;
  readonly state: 'open' | 'closed';
  /** True if nobody can comment. Absent if the forge does not say. */
  readonly locked?: boolean;
  readonly author: string;
  /** `OWNER`, `MEMBER`, …: the author's association. */
  readonly association: string;
  readonly labels: readonly string[];
  readonly url: string;
  /** True for a pull request, because forges also list these as issues. */
  readonly isPullRequest: boolean;
  /** True if it was closed as not planned, or as a duplicate. */
  readonly isDiscarded?: true;
  /** Number of attached files, without images that the body shows. */
  readonly attachments?: number;
}

export type OwnIssue = Pick<ForgeIssue, 'number' | 'title' | 'body' | 'state' | 'url' | 'isPullRequest'> & {
  /** Milliseconds by the forge's clock. */
  readonly createdAt?: number;
};

export interface ForgeComment {
  readonly id: string;
  readonly author: string;
  /** `OWNER`, `MEMBER`, …: the author's association. */
  readonly association: string;
  readonly isBot: boolean;
  readonly body: string;
  /** RFC 3339. */
  readonly createdAt: string;
  /** Absent if the comment was never edited. */
  readonly editedAt?: string;
  /** Number of attached files, without images that the body shows. */
  readonly attachments?: number;
  /** The review that a review comment belongs to. */
  readonly reviewId?: string;
  /** Id of the first comment of its review thread, if it is a reply. */
  readonly inReplyTo?: string;
  /** Where the comment is. `line` is absent if that code has changed since. */
  readonly path?: string;
  readonly line?: number;
  /** First line of a range that ends at `line`. */
  readonly startLine?: number;
  /** In place of `line`, for a comment on a deleted line: its number in the base. */
  readonly oldLine?: number;
}

export interface ForgeReview {
  readonly id: string;
  readonly author: string;
  readonly association: string;
  readonly isBot: boolean;
  readonly state: 'approved' | 'changes-requested' | 'commented' | 'dismissed';
  readonly body: string;
  /** The reviewed commit. */
  readonly sha: string;
}

export interface BaseLag {
  /** False: it could be merged, but the base accepts only branches that are up to date. */
  readonly isConflict: boolean;
  /** The tip of the base branch, and its merge base with the pull request. */
  readonly tip: string;
  readonly mergeBase: string;
}

/** Milliseconds by the forge's clock, in whole seconds. Absent if it never happened. */
export interface PullRewrites {
  readonly baseChangedAt?: number;
  readonly forcePushedAt?: number;
}

/** `url` distinguishes the jobs of several workflows that share a name. */
export interface CheckRef extends Pick<ForgeCheck, 'name' | 'url'> {
  readonly repository: string;
  readonly sha: string;
}

export interface CheckOutput {
  readonly text: string;
  /** Failures first. */
  readonly annotations: readonly { readonly path: string; readonly line: number; readonly message: string }[];
  /** The log of its job, with gaps if it is very large; absent if it has none, or that cannot be read. */
  readonly log?: string;
}

export interface ForgeCheck {
  readonly name: string;
  readonly status: 'queued' | 'in_progress' | 'completed';
  /** `success`, `failure`, …; absent until the check has completed. */
  readonly conclusion?: string;
  readonly summary?: string;
  readonly url?: string;
}
