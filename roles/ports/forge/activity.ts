/** Items that one list reads from the forge. */
export const MAX_ACTIVITY_ITEMS = 500;

export interface ThreadFilter {
  readonly isPullRequest: boolean;
  readonly state: 'open' | 'closed' | 'all';
  readonly label?: string;
  /** Bounds of the last update. */
  readonly since?: number;
  readonly before?: number;
}

/** An issue or a pull request. */
export interface Thread {
  readonly number: number;
  readonly isPullRequest: boolean;
  readonly title: string;
  readonly body: string;
  readonly state: 'open' | 'closed' | 'merged';
  readonly isDraft: boolean;
  readonly author: string;
  readonly labels: readonly string[];
  readonly comments: number;
  readonly createdAt: number;
  readonly updatedAt: number;
  readonly closedAt?: number;
  readonly url: string;
}

export interface Tag {
  readonly name: string;
  /** Absent unless a release was published for it. */
  readonly release?: { readonly publishedAt: number; readonly isPrerelease: boolean };
}

/** `base..head`, both as `resolve` returned them. */
export interface CommitFilter {
  readonly head: string;
  readonly base?: string;
  readonly path?: string;
  readonly since?: number;
}

export interface DatedCommit {
  readonly sha: string;
  readonly message: string;
  readonly author: string;
  readonly committedAt: number;
  readonly parents: readonly string[];
}
