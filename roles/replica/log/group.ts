import { type LogId, logKey, type Position } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import { type DecodedRecord, decodeRecord, type MeshRecord } from '#protocols/records/record.ts';
import type { Batch } from '../../ports/store/disk.ts';
import type { CommittedRecord } from '../../ports/store/journal.ts';
import type { TableOp } from '../../ports/store/tables.ts';
import type { RowChange } from '../tables/projection.ts';
import type { Writers } from '../tables/writers.ts';
import type { Tip } from './chain.ts';
import type { GroupItem } from './commit-group.ts';

/** A record of this node. Its position in the chain is fixed when it is added; the head is signed once per group. */
export interface OwnItem extends GroupItem {
  readonly kind: 'own';
  readonly log: LogId;
  readonly seq: number;
  readonly record: MeshRecord;
  readonly encoded: Uint8Array;
  readonly tip: Tip;
}

/** A verified batch of another node, or of an earlier boot of this one. */
export interface ReceivedItem extends GroupItem {
  readonly kind: 'received';
  readonly batch: Batch;
  /** True if only its records are written for now, and its rows later. */
  readonly deferred: boolean;
  /** The decoded records, before authorisation. Undefined if the batch is deferred. */
  readonly decoded?: readonly DecodedRecord[];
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
  readonly change?: RowChange;
}

/** Rows that belong to no record. All buffered rows are flushed with them. */
interface NoteItem extends GroupItem {
  readonly kind: 'note';
  readonly ops: readonly TableOp[];
  readonly change?: RowChange | undefined;
}

/** Corrects the tables after the set of authorised records has changed. Written in a group of its own. */
interface ReviewItem extends GroupItem {
  readonly kind: 'review';
}

export type CommitItem = OwnItem | ReceivedItem | LateItem | FloorItem | NoteItem | ReviewItem;

/** What one group writes, and what it reports to listeners. */
export interface GroupContent {
  readonly batches: readonly Batch[];
  readonly floors: readonly SignedHead[];
  /** New ends of logs, whether written or jumped to. */
  readonly ends: readonly SignedHead[];
  /** Heads that the tables have reached after this group. */
  readonly projected: readonly SignedHead[];
  readonly entries: readonly CommittedRecord[];
  readonly ops: readonly TableOp[];
  /** True even if they have no rows. */
  readonly hasNotes: boolean;
  readonly changes: readonly RowChange[];
}

/** @param entries the results of `toEntries` for all items */
export function buildGroupContent(
  items: readonly CommitItem[],
  entries: readonly CommittedRecord[],
  sign: (log: LogId, tip: Tip) => SignedHead,
): GroupContent {
  const own = groupByLog(items.filter((item) => item.kind === 'own')).map((run) => buildOwnBatch(run, sign));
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
    changes: items.flatMap((item) => ('change' in item && item.change) || []),
  };
}

/** Returns one run per log: a node that had to abandon its epoch may write to two logs in one group. */
function groupByLog(items: readonly OwnItem[]): OwnItem[][] {
  return [...Map.groupBy(items, (item) => logKey(item.log)).values()];
}

function buildOwnBatch(run: readonly OwnItem[], sign: (log: LogId, tip: Tip) => SignedHead): Batch {
  const last = run.at(-1) as OwnItem;
  return { from: run[0]?.seq ?? 0, records: run.map((item) => item.encoded), head: sign(last.log, last.tip) };
}

/** Returns the records of an item that must be projected and reported. */
export function toEntries(item: CommitItem, writers: Writers): CommittedRecord[] {
  switch (item.kind) {
    case 'own': {
      const position = { ...item.log, seq: item.seq };
      return [{ position, decoded: writers.authorise(position, { ok: true, record: item.record }), own: true }];
    }
    case 'received':
      return item.deferred ? [] : toBatchEntries(item.batch, writers, item.decoded);
    case 'late':
      return toBatchEntries(item.batch, writers);
    case 'floor':
    case 'note':
    case 'review':
      return [];
  }
}

function toBatchEntries(
  { head, from, records }: Batch,
  writers: Writers,
  decoded: readonly DecodedRecord[] = records.map(decodeRecord),
): CommittedRecord[] {
  return decoded.map((each, i) => {
    const position: Position = { origin: head.origin, epoch: head.epoch, seq: from + i };
    return { position, decoded: writers.authorise(position, each), own: false };
  });
}
