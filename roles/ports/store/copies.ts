import type { LogId, Position } from '#protocols/ids.ts';

/** How many other nodes must have a record, and how long to wait for them. */
export interface CopyRequirement {
  readonly peers: number;
  /** Milliseconds. */
  readonly withinMs: number;
}

/** The end of one of this node's own logs. */
export interface OwnLogEnd extends LogId {
  /** Number of records before it. */
  readonly length: number;
}

/**
 * Tracks which other nodes have synced what this node wrote. Relies on reports of authenticated nodes of the same org:
 * a false report goes unnoticed until the copy is needed.
 */
export interface Copies {
  /**
   * Resolves to true once enough other nodes have the record, or to false if they do not in time. Never rejects. For a
   * record of another node's log only that node counts, because nothing is known about further copies.
   */
  stored(position: Position, requirement: CopyRequirement): Promise<boolean>;
  /** Whether another node has the record now. */
  has(position: Position): boolean;
  /** Whether a node is connected whose copy would count. */
  hasPeer(): boolean;
  /** Returns the position of the last record that this node wrote. */
  newest(): Position;
}
