import type { MeshRecord } from './record.ts';

/** Returns the bytes of a record, which its log's chain covers. */
export function encodeRecord(record: MeshRecord): Uint8Array {
  return Buffer.from(JSON.stringify(record));
}
