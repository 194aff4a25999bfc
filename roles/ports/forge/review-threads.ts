import type { EffectKey } from '#protocols/effects/effects.ts';
import type { IssueRef } from './forge.ts';

/** A review thread that starts with one of our remarks. */
export interface ReviewThread {
  readonly id: string;
  /** Short id of the remark. */
  readonly remark: string;
  readonly isResolved: boolean;
  /** True if somebody else has replied with more than a request such as `/mindmesh prove`. */
  readonly isAnswered: boolean;
  /** Login of the person who resolved it. Absent for a bot, a deleted user, an external contributor and our own account. */
  readonly resolvedBy?: string;
  /** Set if our own account resolved it. */
  readonly isResolvedByUs?: true;
  /** Set if the note of the remark calls it resolved. */
  readonly hasResolvedNote?: true;
  /** Set if a person reacted to the remark with 👍. */
  readonly hasThumbsUp?: true;
  /** Set if a person reacted to the remark with 👎. */
  readonly hasThumbsDown?: true;
  readonly path: string;
  /** Line in the file at `head`, the commit that the remark is about. */
  readonly line?: number;
  readonly head: string;
  /** The remark, without its marker and its note. */
  readonly text: string;
}

/** Reads back what our own account wrote on a pull request. Resolving a thread is an effect. */
export interface ReviewThreads {
  /** Returns the login of our own account; undefined if the forge does not reveal it. @throws MeshError */
  ownLogin?(repository: string): Promise<string | undefined>;
  /** Returns the threads that our own account started, oldest first. @throws MeshError with a category */
  ours(ref: IssueRef, signal: AbortSignal): Promise<readonly ReviewThread[]>;
  /**
   * Returns the text of our comment with this key; without one, that of our last review that is a summary.
   * @throws MeshError with a category
   */
  summary(ref: IssueRef, key: EffectKey, signal: AbortSignal): Promise<string | undefined>;
  /** Returns the ids of our reviews that request changes. @throws MeshError with a category */
  requestsForChanges(ref: IssueRef, signal: AbortSignal): Promise<readonly string[]>;
}
