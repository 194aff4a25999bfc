import type { PeerId } from '#protocols/ids.ts';
import type { Presence } from '#protocols/presence.ts';

/** A node of the mesh as this node sees it. */
export interface Member {
  readonly peer: PeerId;
  readonly presence: Presence;
  /**
   * True if a newer presence or any frame of the node arrived within three presence intervals (W1). Always true for
   * this node itself.
   */
  readonly live: boolean;
  /** Live, but not heard from for more than two presence intervals. */
  readonly quiet: boolean;
  readonly connected: boolean;
  /** Set if its connection broke and a new one failed since its last presence: the first sign of a crash. */
  readonly dialProblem?: string;
  /** Monotonic milliseconds at which the last newer presence arrived. */
  readonly heardAt: number;
  /** Its wall clock minus ours at that time, milliseconds. */
  readonly driftMs: number;
}

export interface Roster {
  /**
   * Returns every node heard of since the start, including this one. Where credentials are required, a node has only
   * the roles and generals of its credential, and is omitted without one, even if it is this node (T2).
   */
  members(): readonly Member[];
  /** Calls `listener` when a node joins or leaves, or when its card, readiness or load changes. */
  onChange(listener: () => void): void;
}

/** A node whose key two processes use. */
export interface DuplicateNode {
  readonly peer: PeerId;
  /** The name and the first address of each process. */
  readonly processes: readonly string[];
}
