import { sumBy } from '#lib/sum.ts';
import { MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { LIMITS } from '#protocols/names.ts';
import type { Batch } from '../../ports/store/disk.ts';
import { extendTip, isSameHash, type Tip } from './chain.ts';

/** The largest batch. Two neighbouring heads of a log are never further apart, so one read reaches the next head. */
export const BATCH_LIMITS = { records: LIMITS.groupRecords, bytes: LIMITS.groupBytes };

export function totalRecordBytes(records: readonly Uint8Array[]): number {
  return sumBy(records, (record) => record.length);
}

/**
 * Checks the limits that hold for every batch, whoever sends it. @throws MeshError `record-too-large`,
 * `frame-malformed`.
 */
export function checkShape(batch: Batch, from: PeerId): void {
  const { records, head } = batch;
  const tooLarge = records.find((record) => record.length > LIMITS.recordBytes);
  if (tooLarge) throw new MeshError('record-too-large', { bytes: tooLarge.length, limit: LIMITS.recordBytes });
  const problem = findShapeProblem(records.length, totalRecordBytes(records));
  if (problem) throw new MeshError('frame-malformed', { peer: from, problem });
  if (head.length !== batch.from + records.length) {
    throw new MeshError('frame-malformed', { peer: from, problem: 'the head of the batch does not match its records' });
  }
}

function findShapeProblem(records: number, bytes: number): string | undefined {
  if (records === 0) return 'the batch is empty';
  if (records > LIMITS.groupRecords) return `the batch has too many records (${records})`;
  if (bytes > LIMITS.groupBytes) return `the batch is too large (${bytes} bytes)`;
  return undefined;
}

export type BatchFit =
  /** The batch ends at or before our end. */
  | { readonly kind: 'old' }
  /** The batch begins after our end. */
  | { readonly kind: 'gap' }
  /** Its records lead from our end to its head. */
  | { readonly kind: 'next'; readonly batch: Batch }
  /** Its records do not lead to its head: the records, the head or our own copy differ from what the origin wrote. */
  | { readonly kind: 'broken' };

/** Returns how a batch of valid shape fits the end of our log. The caller verifies signatures. */
export function fitBatch(batch: Batch, tip: Tip): BatchFit {
  if (batch.head.length <= tip.length) return { kind: 'old' };
  if (batch.from > tip.length) return { kind: 'gap' };
  const records = batch.records.slice(tip.length - batch.from);
  if (!isSameHash(extendTip(tip, records).hash, batch.head.hash)) return { kind: 'broken' };
  return { kind: 'next', batch: { from: tip.length, records, head: batch.head } };
}
