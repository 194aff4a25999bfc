import { createHash, hash } from 'node:crypto';
import type { LogId } from '../ids.ts';
import { LIMITS } from '../names.ts';

/** Starts the sha256 chain over a log's records (L2). The hash covers the log's id, so logs cannot be swapped. */
export function genesisHash(log: LogId): Uint8Array {
  return createHash('sha256').update(`mindmesh/log/1\n${log.origin}\n${log.epoch}\n`).digest();
}

/**
 * Returns the chain hash after these records. Intermediate digests stay strings, and digest and record share one
 * buffer: half the time of byte digests (1.0 against 1.9 µs for 1 kB, Node 26.10).
 */
export function chainHash(previous: Uint8Array, records: Iterable<Uint8Array>): Uint8Array {
  let digest = Buffer.from(previous).toString('latin1');
  for (const record of records) {
    const input =
      record.length <= LIMITS.recordBytes ? linkBuffer : Buffer.allocUnsafe(previous.length + record.length);
    const end = input.write(digest, 'latin1') + record.length;
    input.set(record, end - record.length);
    digest = hash('sha256', input.subarray(0, end), 'latin1');
  }
  return Buffer.from(digest, 'latin1');
}

const linkBuffer = Buffer.allocUnsafeSlow(32 + LIMITS.recordBytes);

/** End of a log: the only thing that its origin signs, once for each commit group. */
export interface Head extends LogId {
  readonly length: number;
  readonly hash: Uint8Array;
}

export interface SignedHead extends Head {
  /** Ed25519 over `headBytes`, by the origin's node key. */
  readonly signature: Uint8Array;
}

export function headBytes(head: Head): Uint8Array {
  const { buffer, byteOffset, length } = head.hash;
  const hash = Buffer.from(buffer, byteOffset, length).toString('hex');
  return Buffer.from(`mindmesh/head/1\n${head.origin}\n${head.epoch}\n${head.length}\n${hash}\n`);
}
