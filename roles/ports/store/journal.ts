import type { Epoch, EventId, Position } from '#protocols/ids.ts';
import type { DecodedRecord, NewRecord } from '#protocols/records/record.ts';

/** A synced record on this disk, own or replicated. */
export interface CommittedRecord {
  readonly position: Position;
  readonly decoded: DecodedRecord;
  /** True if this process wrote the record in its current epoch. */
  readonly own: boolean;
}

/** Access to the log: write records, and be notified of every record that arrives. */
export interface Journal {
  /** The epoch of this boot. */
  readonly epoch: Epoch;
  /**
   * Resolves once the record is synced.
   * @param encoded its bytes, if another thread has already validated and encoded it
   * @throws MeshError `record-too-large`. A failed write ends the process (L8).
   */
  append(record: NewRecord, encoded?: Uint8Array): Promise<Position>;
  /**
   * Called before a group is written. The returned records are written in the same group. Nothing in `entries` is
   * synced yet, so the listener must not act on it. Not called for every group.
   */
  beforeCommit?(listener: (entries: readonly CommittedRecord[]) => readonly NewRecord[]): void;
  /**
   * Called after each commit with its records, in commit order. A listener that throws is a bug and ends the process.
   */
  onCommit(listener: (entries: readonly CommittedRecord[]) => void): void;
  /** Whether another node's record of this event will be synced here no later than a record that is appended now. */
  isArriving?(id: EventId): boolean;
  /** Returns one record, own or replicated; undefined if it is not here. */
  read(position: Position): Promise<DecodedRecord | undefined>;
}
