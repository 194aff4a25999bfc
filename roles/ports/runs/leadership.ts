/**
 * Elects the node that decides about the runs of a cluster (E3). For a short time two nodes may both think they lead.
 * That is harmless: what both start has the same name, and what both push has the same expected sha.
 */
export interface Leadership {
  isLeader(): boolean;
  /** Calls `listener` when the leader may have changed. */
  onChange(listener: () => void): void;
}
