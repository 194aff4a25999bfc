import { MeshError } from '#protocols/errors.ts';
import { LIMITS } from '#protocols/names.ts';
import { encodeRecord } from '#protocols/records/encode-record.ts';
import { type MeshRecord, parseRecord } from '#protocols/records/record.ts';

/** A record and its encoded bytes. */
export interface CheckedRecord {
  readonly record: MeshRecord;
  readonly encoded: Uint8Array;
}

/**
 * Validates a record as a reader would: an acknowledged record that nobody can read is effectively lost.
 * @throws MeshError `record-invalid`, `record-too-large`.
 */
export function checkRecord(record: MeshRecord): CheckedRecord {
  const parsed = parseRecord(record);
  if (!parsed.success) {
    throw new MeshError('record-invalid', { type: record.type, problem: parsed.problem });
  }
  const encoded = encodeRecord(parsed.data);
  if (encoded.length > LIMITS.recordBytes) {
    throw new MeshError('record-too-large', { bytes: encoded.length, limit: LIMITS.recordBytes });
  }
  return { record: parsed.data, encoded };
}
