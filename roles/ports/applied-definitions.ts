import type { DefinitionFile, Definitions } from '#protocols/definitions/definitions.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';

export interface AppliedSet {
  readonly stamp: SetStamp;
  readonly files: readonly DefinitionFile[];
  readonly definitions: Definitions;
  /** Reviews that the set removes, as confirmed by whoever applied it. */
  readonly removedReviews?: readonly string[];
}

/** The sets from `mindmesh apply` that this node accepts. A node that has not opted in has none. */
export interface AppliedDefinitions {
  current(): AppliedSet | undefined;
  /** Also finds a replaced set, for as long as an open event was distributed with it. */
  find(id: string): AppliedSet | undefined;
  /** True if this node has opted in, and the set has not arrived. False for a set that it refuses. */
  isAwaited(id: string): boolean;
  /** Calls the listener after `current` has changed. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void;
}

export interface SetHistory {
  /** Returns the newest stored set that was applied by a wall-clock time, unless it was lost. */
  findAt(time: number): AppliedSet | undefined;
}
