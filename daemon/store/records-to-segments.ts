import { parseEpoch, parsePeerId } from '../../protocols/ids.ts';
import type { Migration } from './migration.ts';
import { encodeSegment } from './segment.ts';
import { type Database, openBytes, parseSegmentRowKey, SUBLEVELS, segmentRowKey } from './tables.ts';

/** Sublevels in which layout 1 kept each record, and each head under the sequence number after it. */
const RECORDS = 'records';
const HEADS = 'heads';
const HASH_BYTES = 32;
/** Segments per write. */
const BATCH_SIZE = 64;

/** Migrates to layout 2, which keeps the records of a commit group and the head after them in one row. */
export const RECORDS_TO_SEGMENTS: Migration = { from: 1, to: 2, run };

async function run(db: Database): Promise<void> {
  const segments = openBytes(db, SUBLEVELS.segments);
  let batch = db.batch();
  for await (const segment of buildSegments(db)) {
    batch.put(segment.key, segment.value, { sublevel: segments });
    if (batch.length < BATCH_SIZE) continue;
    await batch.write();
    batch = db.batch();
  }
  // Not synced here unless it is the last batch: its sync covers all earlier writes, and the schema version follows.
  await batch.write({ sync: true });
}

/** Reads both tables side by side, because logs and sequence numbers have the same order in them. */
async function* buildSegments(db: Database): AsyncGenerator<{ readonly key: string; readonly value: Buffer }> {
  const records = openBytes(db, RECORDS);
  let [log, from] = ['', 0];
  for await (const [key, value] of openBytes(db, HEADS).iterator()) {
    const head = parseSegmentRowKey(key);
    if (head.log !== log) [log, from] = [head.log, 0];
    const [origin = '', epoch = ''] = log.split('/');
    const id = { origin: parsePeerId(origin), epoch: parseEpoch(epoch) };
    const range = { gte: segmentRowKey(id, from), lt: segmentRowKey(id, head.seq) };
    const bodies = await records.values(range).all();
    const signed = { hash: value.subarray(0, HASH_BYTES), signature: value.subarray(HASH_BYTES) };
    const batch = { from, records: bodies, head: { ...id, length: head.seq, ...signed } };
    yield { key: segmentRowKey(id, from), value: encodeSegment(batch).value };
    from = head.seq;
  }
}
