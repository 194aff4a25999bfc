import { MeshError } from '#protocols/errors.ts';
import { logKey, type PeerId } from '#protocols/ids.ts';
import type { UsageTotalsRecord } from '#protocols/records/agent-records.ts';
import { headBytes, type SignedHead } from '#protocols/records/log-chain.ts';
import type { Identity } from '../../ports/runtime.ts';
import type { BlobStore } from '../../ports/store/blobs.ts';
import type { CommitGroup, Disk } from '../../ports/store/disk.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { emptyTip, type Tip } from '../log/chain.ts';
import { checkShape, fitBatch } from '../log/check-batch.ts';
import type { LogMessage } from '../sync/frames.ts';
import { storeFloorCredential } from '../tables/floor-credentials.ts';
import type { RowReader } from '../tables/projection.ts';
import { getRow } from '../tables/rows.ts';
import { raiseTotals } from '../tables/usage.ts';
import type { BlobPiece } from './blobs.ts';

export interface RestoreParts {
  /** Must be empty. */
  readonly disk: Disk;
  readonly tables: Tables;
  readonly blobs: Pick<BlobStore, 'put'>;
  readonly verify: Identity['verify'];
}

export interface RestoreStats {
  readonly logs: number;
  readonly records: number;
}

/** A part of a log, or the floor at which a log begins whose older records were dropped (L5). */
export type LogPiece = Extract<LogMessage, { type: 'batch' | 'floor' }>;

export type BackupPiece = LogPiece | BlobPiece | UsageTotalsRecord;

/**
 * Writes logs, blobs and usage of a backup to a disk. Verifies each log as if a peer had sent it: the chain from its
 * start or floor, and the signature of every head. The next start builds the tables.
 * @param from the node that made the backup
 * @throws MeshError `chain-broken`, `head-forged`, and errors of the disk
 */
export async function restoreAll(
  pieces: AsyncIterable<BackupPiece>,
  from: PeerId,
  { disk, tables, blobs, verify }: RestoreParts,
): Promise<RestoreStats> {
  const tips = new Map<string, Tip>();
  const rows: RowReader = { get: (table, key) => getRow(tables, table, key) };
  let records = 0;
  for await (const piece of pieces) {
    if (piece.type === 'blob') {
      await blobs.put(piece.name, piece.bytes, piece.note);
      continue;
    }
    if (piece.type === 'usage-totals') {
      await disk.commit({ batches: [], ops: raiseTotals(piece, rows) });
      continue;
    }
    const head = piece.type === 'batch' ? piece.batch.head : piece.head;
    const log = logKey(head);
    const group = toCommitGroup(piece, tips.get(log) ?? emptyTip(head), from);
    if (!verify(head.origin, headBytes(head), head.signature)) {
      throw new MeshError('head-forged', { log, length: head.length, peer: from });
    }
    await disk.commit({ ...group, ops: piece.type === 'floor' ? storeFloorCredential(piece, rows) : [] });
    tips.set(log, { length: head.length, hash: head.hash });
    records += group.batches[0]?.records.length ?? 0;
  }
  return { logs: tips.size, records };
}

/** @throws MeshError `chain-broken` if the piece does not continue the log */
function toCommitGroup(piece: LogPiece, tip: Tip, from: PeerId): Omit<CommitGroup, 'ops'> {
  const chainError = ({ length, ...head }: SignedHead) =>
    new MeshError('chain-broken', { peer: from, log: logKey(head), length });
  if (piece.type === 'floor') {
    if (piece.head.length <= tip.length) throw chainError(piece.head);
    return { batches: [], floors: [piece.head] };
  }
  checkShape(piece.batch, from);
  const fit = fitBatch(piece.batch, tip);
  if (fit.kind !== 'next') throw chainError(piece.batch.head);
  return { batches: [fit.batch] };
}
