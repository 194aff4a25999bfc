import { errorMessage } from '#protocols/errors.ts';
import { type LogId, logKey } from '#protocols/ids.ts';
import { LIMITS } from '#protocols/names.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import type { Batch, Disk } from '#roles/ports/store/disk.ts';
import { emptyTip, extendTip, isSameHash } from '#roles/replica/log/chain.ts';

export type RecordCheck =
  | { readonly state: 'verified'; readonly bytes: Uint8Array }
  /** Retention has removed the record. */
  | { readonly state: 'dropped' }
  | { readonly state: 'failed'; readonly reason: string };

export interface ProveRecordsParts {
  readonly disk: Pick<Disk, 'read' | 'headAt'>;
  /** Floors by log. */
  readonly floors: ReadonlyMap<string, Pick<SignedHead, 'length'>>;
  /** Whether the head is signed by the node that writes the log. */
  readonly isSigned: (head: SignedHead) => boolean;
}

type ReadLimits = Parameters<Disk['read']>[2];

const BATCH_LIMITS: ReadLimits = { records: LIMITS.groupRecords, bytes: LIMITS.groupBytes };
const MIN_LIMITS: ReadLimits = { records: 1, bytes: 1 };

/**
 * Yields a proof for each of these records of one log: the hash chain must lead from the signed head before the record,
 * through the record, to the next signed head.
 * @param seqs sequence numbers in ascending order
 */
export async function* proveRecords(
  log: LogId,
  seqs: readonly number[],
  parts: ProveRecordsParts,
): AsyncGenerator<readonly [place: number, proof: RecordCheck]> {
  const floor = parts.floors.get(logKey(log))?.length ?? 0;
  for (let i = 0; i < seqs.length;) {
    const seq = seqs[i] ?? 0;
    if (seq < floor) {
      yield [seq, { state: 'dropped' }];
      i += 1;
      continue;
    }
    const proven = await readProvenBatch(log, seq, parts);
    if (typeof proven === 'string') {
      yield [seq, { state: 'failed', reason: proven }];
      i += 1;
      continue;
    }
    for (; i < seqs.length && (seqs[i] ?? 0) < proven.head.length; i++) {
      const each = seqs[i] ?? 0;
      yield [each, { state: 'verified', bytes: proven.records[each - proven.from] ?? new Uint8Array() }];
    }
  }
}

/** Returns a verified batch that includes this record, or the reason for failure. */
async function readProvenBatch(log: LogId, seq: number, parts: ProveRecordsParts): Promise<Batch | string> {
  const batch = await readAndVerify(log, seq, BATCH_LIMITS, parts);
  // Damage later in the batch must not fail the proof of this record.
  return typeof batch === 'string' ? readAndVerify(log, seq, MIN_LIMITS, parts) : batch;
}

async function readAndVerify(
  log: LogId,
  seq: number,
  limits: ReadLimits,
  { disk, isSigned }: ProveRecordsParts,
): Promise<Batch | string> {
  try {
    const start = (await disk.headAt(log, seq)) ?? emptyTip(log);
    const batch = await disk.read(log, start.length, limits);
    if (batch === undefined || batch.head.length <= seq) return 'the record is missing';
    if (!isSameHash(extendTip(start, batch.records).hash, batch.head.hash)) {
      return 'the record was changed: it no longer matches the hash that its node signed';
    }
    return isSigned(batch.head) ? batch : 'the record is not signed by its node';
  } catch (error) {
    return errorMessage(error);
  }
}
