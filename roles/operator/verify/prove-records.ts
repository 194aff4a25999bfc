import { messageOf } from '../../../protocols/errors.ts';
import { type LogId, logKey } from '../../../protocols/ids.ts';
import { LIMITS } from '../../../protocols/names.ts';
import type { SignedHead } from '../../../protocols/records/log-chain.ts';
import type { Batch, Disk } from '../../ports/disk.ts';
import { emptyTip, extendTip, sameHash } from '../../replica/log/chain.ts';

export type RecordProof =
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

type Limits = Parameters<Disk['read']>[2];

const MANY: Limits = { records: LIMITS.groupRecords, bytes: LIMITS.groupBytes };
const FEWEST: Limits = { records: 1, bytes: 1 };

/**
 * Yields a proof for each of these records of one log: the hash chain has to lead from the signed head before the record
 * over the record to the next signed head.
 * @param places sequence numbers in ascending order
 */
export async function* proveRecords(
  log: LogId,
  places: readonly number[],
  parts: ProveRecordsParts,
): AsyncGenerator<readonly [place: number, proof: RecordProof]> {
  const floor = parts.floors.get(logKey(log))?.length ?? 0;
  for (let i = 0; i < places.length; ) {
    const place = places[i] ?? 0;
    if (place < floor) {
      yield [place, { state: 'dropped' }];
      i += 1;
      continue;
    }
    const led = await ledTo(log, place, parts);
    if (typeof led === 'string') {
      yield [place, { state: 'failed', reason: led }];
      i += 1;
      continue;
    }
    for (; i < places.length && (places[i] ?? 0) < led.head.length; i++) {
      const each = places[i] ?? 0;
      yield [each, { state: 'verified', bytes: led.records[each - led.from] ?? new Uint8Array() }];
    }
  }
}

/** Returns proved records that include this one, or what is wrong. */
async function ledTo(log: LogId, place: number, parts: ProveRecordsParts): Promise<Batch | string> {
  const many = await read(log, place, MANY, parts);
  // Damage further on must not cast doubt on this record.
  return typeof many === 'string' ? read(log, place, FEWEST, parts) : many;
}

async function read(
  log: LogId,
  place: number,
  limits: Limits,
  { disk, isSigned }: ProveRecordsParts,
): Promise<Batch | string> {
  try {
    const start = (await disk.headAt(log, place)) ?? emptyTip(log);
    const batch = await disk.read(log, start.length, limits);
    if (batch === undefined || batch.head.length <= place) return 'the record is missing';
    if (!sameHash(extendTip(start, batch.records).hash, batch.head.hash)) {
      return 'the record was changed: the hash chain does not lead to the signed head';
    }
    return isSigned(batch.head) ? batch : 'its node did not sign it';
  } catch (error) {
    return messageOf(error);
  }
}
