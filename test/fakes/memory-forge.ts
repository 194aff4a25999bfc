import type { Permission } from '../../protocols/repositories/permission.ts';
import type { DatedCommit } from '../../roles/ports/forge/activity.ts';
import type {
  ChangedFile,
  Forge,
  ForgeCheck,
  ForgeComment,
  ForgeIssue,
  ForgePullRequest,
  ForgeReview,
  Listing,
  RepositoryActivity,
} from '../../roles/ports/forge/forge.ts';

/** Contents of one repository; anything else does not exist. */
export interface ForgeContent {
  readonly repository?: string;
  readonly files?: Readonly<Record<string, string>>;
  readonly changed?: readonly ChangedFile[];
  readonly comments?: readonly ForgeComment[];
  readonly checks?: readonly ForgeCheck[];
  /** There are checks that the credential may not read. */
  readonly hasUnreadableChecks?: boolean;
  /** Of every account. Default: write. */
  readonly permission?: Permission;
  readonly issue?: Partial<ForgeIssue>;
  /** Pull requests that brought any commit to its branch. */
  readonly pulls?: readonly ForgePullRequest[];
  /** Replaces `pulls` where commits have different ones. */
  readonly pullsOf?: (sha: string) => readonly ForgePullRequest[];
  /** The commits of every range, newest first. Without them, the forge has no activity. */
  readonly range?: readonly DatedCommit[];
  readonly pullRequest?: Partial<ForgePullRequest>;
  readonly reviews?: readonly ForgeReview[];
  readonly reviewComments?: readonly ForgeComment[];
}

/** Forge that reads from memory and records its calls. */
export class MemoryForge implements Forge {
  /** `file src/a.ts`, `changedFiles`, … in the order of the calls. */
  readonly asked: string[] = [];
  declare readonly activity?: Forge['activity'];
  readonly #content: ForgeContent;

  constructor(content: ForgeContent = {}) {
    this.#content = content;
    const { range } = content;
    if (range) this.activity = async () => ({ commits: async () => all(range) }) as unknown as RepositoryActivity;
  }

  async pullRequest({ repository, number }: { repository: string; number: number }): Promise<ForgePullRequest> {
    this.asked.push('pullRequest');
    return {
      repository,
      number,
      title: 'A pull request',
      body: '',
      state: 'open',
      draft: false,
      merged: false,
      author: 'octocat',
      association: 'MEMBER',
      labels: [],
      base: { ref: 'main', sha: 'a'.repeat(40) },
      head: { ref: 'work', sha: 'b'.repeat(40), repository },
      url: `https://github.com/${repository}/pull/${number}`,
      ...this.#content.pulls?.find((pull) => pull.merged && pull.number === number),
      ...this.#content.pullRequest,
    };
  }

  async issue({ repository, number }: { repository: string; number: number }): Promise<ForgeIssue> {
    this.asked.push('issue');
    return {
      repository,
      number,
      title: 'An issue',
      body: '',
      state: 'open',
      author: 'octocat',
      association: 'MEMBER',
      labels: [],
      url: `https://github.com/${repository}/issues/${number}`,
      isPullRequest: false,
      ...this.#content.issue,
    };
  }

  async changedFiles(_at?: object): Promise<Listing<ChangedFile>> {
    this.asked.push('changedFiles');
    return all(this.#content.changed ?? []);
  }

  async file({ path }: { path: string }) {
    this.asked.push(`file ${path}`);
    const text = this.#content.files?.[path];
    return text === undefined ? undefined : { text, cut: false };
  }

  async permission(): Promise<Permission> {
    this.asked.push('permission');
    return this.#content.permission ?? 'write';
  }

  async paths(): Promise<Listing<string>> {
    this.asked.push('paths');
    return all(Object.keys(this.#content.files ?? {}));
  }

  async comments(): Promise<Listing<ForgeComment>> {
    this.asked.push('comments');
    return all(this.#content.comments ?? []);
  }

  async checks(): Promise<Listing<ForgeCheck>> {
    this.asked.push('checks');
    return { items: this.#content.checks ?? [], cut: this.#content.hasUnreadableChecks === true };
  }

  reviewComments = async () => all(this.#content.reviewComments ?? []);
  reviews = async () => all(this.#content.reviews ?? []);
  commits = async () => all<never>([]);
  pullRequestsOf = async ({ sha }: { sha: string }) => all(this.#content.pullsOf?.(sha) ?? this.#content.pulls ?? []);
  openPullRequest = async ({ head, base }: { head: string; base: string }) =>
    this.#content.pulls?.find((pull) => pull.state === 'open' && pull.head.ref === head && pull.base.ref === base);

  async compare({ base, head }: { base: string; head: string }) {
    this.asked.push(`compare ${base}...${head}`);
    return { commits: all<never>([]), files: all(this.#content.changed ?? []) };
  }

  names: NonNullable<Forge['names']> = async ({ repository }) => ({ repository, defaultBranch: 'main' });
  baseBeforeMerge = async () => 'a'.repeat(40);
  tip = async () => 'b'.repeat(40);
}

function all<T>(items: readonly T[]): Listing<T> {
  return { items, cut: false };
}
