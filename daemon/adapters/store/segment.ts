import { parseEpoch, parsePeerId } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import type { Batch } from '#roles/ports/store/disk.ts';
import { parseSegmentRowKey } from './tables.ts';

/**
 * The records of one commit group and the signed head after them, stored as one row. This saves a row for each record,
 * and a log can be truncated at its floor row by row.
 *
 * u32 number of records | u32 length of each | 32 bytes hash and 64 bytes signature of the head | records
 *
 * All integers are big-endian. The key is the sequence number of the first record.
 */
export interface Segment {
  readonly from: number;
  /** The sequence number after the last record. */
  readonly end: number;
  readonly value: Buffer;
}

const U32_BYTES = 4;
const HASH_BYTES = 32;
const SIGNATURE_BYTES = 64;

export function encodeSegment({ from, records, head }: Batch): Segment {
  const table = Buffer.allocUnsafe(U32_BYTES * (1 + records.length));
  table.writeUInt32BE(records.length, 0);
  for (const [i, record] of records.entries()) table.writeUInt32BE(record.length, U32_BYTES * (1 + i));
  return { from, end: head.length, value: Buffer.concat([table, head.hash, head.signature, ...records]) };
}

/** @throws RangeError, which the caller reports as damage. */
export function readSegment(key: string, value: Buffer): Segment {
  const { seq } = parseSegmentRowKey(key);
  if (value.length < U32_BYTES || value.length < recordsStart(value))
    throw new RangeError(`the segment ${key} is truncated`);
  return { from: seq, end: seq + value.readUInt32BE(0), value };
}

/** @throws RangeError, which the caller reports as damage. */
export function readSegmentHead(key: string, { value, end }: Segment): SignedHead {
  const [origin, epoch] = parseSegmentRowKey(key).log.split('/');
  const offset = recordsStart(value) - HASH_BYTES - SIGNATURE_BYTES;
  return {
    origin: parsePeerId(origin ?? ''),
    epoch: parseEpoch(epoch ?? ''),
    length: end,
    hash: value.subarray(offset, offset + HASH_BYTES),
    signature: value.subarray(offset + HASH_BYTES, offset + HASH_BYTES + SIGNATURE_BYTES),
  };
}

/** Returns the records from `start` up to but not including `stop`. @throws RangeError if the row is truncated. */
export function readSegmentRecords({ from, end, value }: Segment, start = from, stop = end): Buffer[] {
  const records: Buffer[] = [];
  let offset = recordsStart(value);
  for (let seq = from; seq < stop; seq++) {
    const length = value.readUInt32BE(U32_BYTES * (1 + seq - from));
    if (offset + length > value.length) throw new RangeError(`record ${seq} is truncated`);
    if (seq >= start) records.push(value.subarray(offset, offset + length));
    offset += length;
  }
  return records;
}

/** Returns the total size of the records from `start` on without reading them. */
export function sumRecordBytes({ from, end, value }: Segment, start = from): number {
  let bytes = 0;
  for (let seq = start; seq < end; seq++) bytes += value.readUInt32BE(U32_BYTES * (1 + seq - from));
  return bytes;
}

function recordsStart(value: Buffer): number {
  return U32_BYTES * (1 + value.readUInt32BE(0)) + HASH_BYTES + SIGNATURE_BYTES;
}
