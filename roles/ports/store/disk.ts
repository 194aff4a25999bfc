import type { LogId } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import type { TableOp } from './tables.ts';

/** Consecutive records of one log, up to a head that its origin signed. */
export interface Batch {
  /** Sequence number of the first record. */
  readonly from: number;
  readonly records: readonly Uint8Array[];
  /** `head.length` is `from + records.length`. */
  readonly head: SignedHead;
}

/** Written atomically. */
export interface CommitGroup {
  readonly batches: readonly Batch[];
  readonly ops: readonly TableOp[];
  /**
   * New floors: all records before the head are dropped from its log (L5). Only heads returned by `headAt` are allowed,
   * or a peer's head if our log ends before it.
   */
  readonly floors?: readonly SignedHead[];
}

export interface WriteWatch {
  /** Watches a synced write for a stall (L12), and settles like it. */
  track(write: Promise<void>): Promise<void>;
}

/** Stores the bytes of the logs. Adapters only move bytes and sync; all decisions are in `roles/replica`. */
export interface Disk {
  /** Returns the longest signed head of every stored log. A log whose records were all dropped ends at its floor. */
  heads(): Promise<readonly SignedHead[]>;
  /** Returns the signed head after which a log begins, for all logs that do not begin at their first record. */
  floors(): Promise<readonly SignedHead[]>;
  /**
   * Writes atomically and resolves once everything is synced.
   * @throws MeshError `disk-full` or `store-write-failed`. The caller must end the process, because LevelDB may lose
   * later writes (L8).
   */
  commit(group: CommitGroup): Promise<void>;
  /**
   * Returns the records from `from` up to a signed head: the longest batch within the limits, otherwise the shortest
   * one. Returns undefined if nothing follows `from`, or if `from` lies below the floor.
   */
  read(log: LogId, from: number, limits: { records: number; bytes: number }): Promise<Batch | undefined>;
  /** Returns the longest stored head whose length is at most `length`. */
  headAt(log: LogId, length: number): Promise<SignedHead | undefined>;
  /** Returns one record; undefined if it is not here. */
  record(log: LogId, seq: number): Promise<Uint8Array | undefined>;
  /** Returns the space of dropped records to the file system. Slow, so call it rarely. */
  reclaim(): Promise<void>;
}
