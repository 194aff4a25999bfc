import { type LogId, logKey, type Position } from '../../../protocols/ids.ts';
import type { SignedHead } from '../../../protocols/records/log-chain.ts';
import { type Decoded, decodeRecord, type MeshRecord } from '../../../protocols/records/record.ts';
import type { Batch } from '../../ports/disk.ts';
import type { Committed } from '../../ports/journal.ts';
import type { TableOp } from '../../ports/tables.ts';
import type { RowReader } from '../tables/projection.ts';
import type { Writers } from '../tables/writers.ts';
import type { Tip } from './chain.ts';
import type { GroupItem } from './commit-group.ts';

/** A record of this node. Its place in the chain is fixed when it is added; the head is signed once per group. */
export interface OwnItem extends GroupItem {
  readonly kind: 'own';
  readonly log: LogId;
  readonly seq: number;
  readonly record: MeshRecord;
  readonly encoded: Uint8Array;
  readonly tip: Tip;
}

/** A checked batch of another node, or of an earlier boot of this one. */
export interface ReceivedItem extends GroupItem {
  readonly kind: 'received';
  readonly batch: Batch;
  /** True if only its records are written for now, and its rows later. */
  readonly deferred: boolean;
  /** Its records, before it is known whether they count. Absent if it is deferred. */
  readonly decoded?: readonly Decoded[];
}

/** A deferred batch whose rows are written now. Its records are already on disk. */
interface LateItem extends GroupItem {
  readonly kind: 'late';
  readonly batch: Batch;
}

/** A log begins after this head from now on (L5). */
interface FloorItem extends GroupItem {
  readonly kind: 'floor';
  readonly head: SignedHead;
  /** True if our copy ends before the floor. The records in between will never arrive. */
  readonly isJump: boolean;
  /** Rows that change with the floor, computed from the tables at that time. */
  readonly change?: Change;
}

/** Computes rows that depend on other rows. */
export type Change = (rows: RowReader) => readonly TableOp[];

/** Rows that belong to no record. All rows that wait are written with them. */
interface NoteItem extends GroupItem {
  readonly kind: 'note';
  readonly ops: readonly TableOp[];
}

/** Makes the tables right after a change of which records count. It is written alone. */
interface ReviewItem extends GroupItem {
  readonly kind: 'review';
}

export type Item = OwnItem | ReceivedItem | LateItem | FloorItem | NoteItem | ReviewItem;

/** What one group writes, and what it reports to listeners. */
export interface GroupContent {
  readonly batches: readonly Batch[];
  readonly floors: readonly SignedHead[];
  /** New ends of logs, whether written or jumped to. */
  readonly ends: readonly SignedHead[];
  /** Heads that the tables have reached after this group. */
  readonly projected: readonly SignedHead[];
  readonly entries: readonly Committed[];
  readonly ops: readonly TableOp[];
  /** True even if they have no rows. */
  readonly hasNotes: boolean;
  readonly changes: readonly Change[];
}

/** @param entries the results of `entriesOf` for all items */
export function contentOf(
  items: readonly Item[],
  entries: readonly Committed[],
  sign: (log: LogId, tip: Tip) => SignedHead,
): GroupContent {
  const own = runsOf(items.filter((item) => item.kind === 'own')).map((run) => ownBatch(run, sign));
  const received = items.filter((item) => item.kind === 'received');
  const late = items.filter((item) => item.kind === 'late');
  const projected = [...own, ...[...received.filter(({ deferred }) => !deferred), ...late].map(({ batch }) => batch)];
  const floors = items.filter((item) => item.kind === 'floor');
  const jumps = floors.filter(({ isJump }) => isJump).map(({ head }) => head);
  const batches = [...own, ...received.map(({ batch }) => batch)];
  return {
    batches,
    floors: floors.map(({ head }) => head),
    ends: [...batches.map(({ head }) => head), ...jumps],
    projected: [...projected.map(({ head }) => head), ...jumps],
    entries,
    ops: items.flatMap((item) => (item.kind === 'note' ? item.ops : [])),
    hasNotes: items.some(({ kind }) => kind === 'note'),
    changes: floors.map(({ change }) => change).filter((change) => change !== undefined),
  };
}

/** Returns one run per log: a node that had to give up its epoch may write to two logs in one group. */
function runsOf(items: readonly OwnItem[]): OwnItem[][] {
  return [...Map.groupBy(items, (item) => logKey(item.log)).values()];
}

function ownBatch(run: readonly OwnItem[], sign: (log: LogId, tip: Tip) => SignedHead): Batch {
  const last = run.at(-1) as OwnItem;
  return { from: run[0]?.seq ?? 0, records: run.map((item) => item.encoded), head: sign(last.log, last.tip) };
}

/** Returns the records of an item that must be projected and reported. */
export function entriesOf(item: Item, writers: Writers): Committed[] {
  switch (item.kind) {
    case 'own': {
      const position = { ...item.log, seq: item.seq };
      return [{ position, decoded: writers.judge(position, { ok: true, record: item.record }), own: true }];
    }
    case 'received':
      return item.deferred ? [] : entriesOfBatch(item.batch, writers, item.decoded);
    case 'late':
      return entriesOfBatch(item.batch, writers);
    case 'floor':
    case 'note':
    case 'review':
      return [];
  }
}

function entriesOfBatch(
  { head, from, records }: Batch,
  writers: Writers,
  decoded: readonly Decoded[] = records.map(decodeRecord),
): Committed[] {
  return decoded.map((each, i) => {
    const position: Position = { origin: head.origin, epoch: head.epoch, seq: from + i };
    return { position, decoded: writers.judge(position, each), own: false };
  });
}
