import type { Source } from '#protocols/names.ts';
import type { Webhook } from '../ingest.ts';
import type { Listing } from './forge.ts';

/**
 * The activity of one repository, read from its forge's API. A thread is an issue or a pull request. Times are
 * milliseconds by the forge's clock. Methods throw a `MeshError` with a category.
 */
export interface Feed {
  readonly source: Source;
  /** Follows a rename or a transfer. */
  readRepository(signal: AbortSignal): Promise<FeedRepository>;
  /** Most recently updated first. */
  listOpenPulls(signal: AbortSignal): Promise<DatedListing<ThreadState>>;
  /** Lists the threads that were updated at `since` or later. */
  listUpdated(since: number, signal: AbortSignal): Promise<DatedListing<ThreadUpdate>>;
  readThread(thread: ThreadUpdate, signal: AbortSignal): Promise<FeedThread>;
  /** Returns when a commit was created, which is before its push. Absent if the forge records every push. */
  readCommitTime?(sha: string, signal: AbortSignal): Promise<number>;
  /** Lists the finished checks of a pull request, in one list for each permission that they need. */
  listChecks(pull: PullState, signal: AbortSignal): readonly Promise<readonly Act[]>[];
  /** Lists the commits that the forge's merge queue tests now. Absent if it has no such queue. */
  listQueued?(query: QueueQuery, signal: AbortSignal): Promise<readonly Act[]>;
}

export interface QueueQuery {
  /** Numbers of open pull requests. */
  readonly pulls: readonly number[];
  /** Ids of acts to skip, because confirming one costs a request. */
  readonly reported: readonly string[];
}

export interface FeedRepository {
  readonly id: number;
  /** As events name it. */
  readonly name: string;
  readonly url: string;
}

export interface DatedListing<T> extends Listing<T> {
  /** When the first page was read. */
  readonly now: number;
  /** How long the forge asks clients to wait before they read this list again. */
  readonly pauseMs?: number;
}

export interface ThreadUpdate {
  readonly number: number;
  readonly isPull: boolean;
  readonly updatedAt: number;
}

/** The fields that are compared between two reads of a thread. */
export interface ThreadState {
  readonly number: number;
  readonly updatedAt: number;
  readonly isOpen: boolean;
  /** Digest of title and description. */
  readonly text: string;
  readonly pull?: PullState;
}

export interface PullState {
  readonly head: string;
  /** Absent for a fork. */
  readonly branch?: string;
  readonly base: string;
  readonly isDraft?: true;
}

export interface FeedThread {
  readonly state: ThreadState;
  readonly createdAt: number;
  readonly labels: readonly string[];
  /** May include acts before `since`. */
  readTimeline(since: number): Promise<Timeline>;
}

export interface Timeline extends Listing<Act> {
  /** Time of the newest entry, including those that are not acts, such as assignments. */
  readonly lastEntryAt: number;
  describeOpening(): Promise<Webhook>;
  /** Describes the push of the current head. */
  describePush(before: string | undefined): Promise<Webhook & { readonly isPusherKnown: boolean }>;
  /** Describes the edit that led to the current text and base. It has no sender. */
  describeEdit(oldBase: string | undefined): Webhook;
  /** Describes the current head as a push by the author, unless somebody else has pushed it to a fork. */
  describeHead(): Promise<Webhook & HeadTimes>;
  /** Describes the thread as it is, without an act. It has no sender. */
  describeState(): Webhook;
}

interface HeadTimes {
  /** Undefined if the forge does not show its record of the push. */
  readonly pushedAt: number | undefined;
  /** When the pull request was last reopened or marked as ready; 0 if the timeline has no such entry. */
  readonly resumedAt: number;
}

export interface Act {
  /** Unique in the repository, and the same for every reader. */
  readonly id: string;
  /** Set if its webhook is traced to the same entry on the forge, so that the two need no matching. */
  readonly key?: string;
  readonly at: number;
  /** Returns it as a webhook would report it. Called only for new acts, because it may cost requests. */
  describe(): Webhook | Promise<Webhook>;
}

/** Durable storage for how far each repository was polled. */
export interface CursorStore {
  /** Returns undefined for a repository that was never polled. */
  load(repository: string): Promise<string | undefined>;
  save(repository: string, cursor: string): Promise<void>;
}
