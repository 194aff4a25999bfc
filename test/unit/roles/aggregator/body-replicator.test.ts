import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeBlobName } from '../../../../protocols/blob-name.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import { BODY_WAIT_MS, BodyReplicator } from '../../../../roles/aggregator/body-replicator.ts';
import type { Journal } from '../../../../roles/ports/store/journal.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { MemoryBlobs } from '../../../fakes/memory-blobs.ts';
import { eventRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

const BODY = Buffer.from('A long body.');

/** Returns a replicator that has learnt of a body, whose holder is out of reach for so many requests. */
async function hearOfBody(failures: number) {
  const { replica, runtime, disk } = await startedNode('old');
  const journal: Pick<Journal, 'onCommit'> = {
    onCommit: (listener) => replica.onCommit((entries) => listener(entries.map((each) => ({ ...each, own: false })))),
  };
  const asked: string[] = [];
  const get = async (blob: string) =>
    asked.push(blob) > failures ? BODY : Promise.reject(new MeshError('blob-missing', { blob }));
  const store = new MemoryBlobs();
  const parts = { journal, blobs: { get }, store, tables: disk, runtime };
  const replicator = new BodyReplicator(parts);
  const record = eventRecord(1);
  await replica.append({ ...record, event: { ...record.event, dataref: computeBlobName(BODY) } });
  return { replicator, runtime, asked, parts };
}

test('aggregator / bodies / one whose holder is not connected yet stays pending until it is copied', async () => {
  const { replicator, runtime, asked } = await hearOfBody(2);
  await runtime.advance(2_000);
  assert.deepEqual([replicator.pending, asked.length], [1, 2]);
  await runtime.advance(600_000);
  assert.deepEqual([replicator.pending, asked.length], [0, 3]);
});

test('aggregator / bodies / one of a stalled aggregator does not delay those of another', async () => {
  const { replica, runtime, disk } = await startedNode('old');
  const origins = ['stalled', 'healthy'].map(peerNamed);
  const journal: Pick<Journal, 'onCommit'> = {
    onCommit: (listener) =>
      replica.onCommit((entries) => {
        for (const origin of origins)
          listener(entries.map((each) => ({ ...each, own: false, position: { ...each.position, origin } })));
      }),
  };
  const responses = [new Promise<Uint8Array>(() => {})];
  const replicator = new BodyReplicator({
    journal,
    blobs: { get: async () => responses.shift() ?? BODY },
    store: new MemoryBlobs(),
    tables: disk,
    runtime,
  });
  const record = eventRecord(1);
  await replica.append({ ...record, event: { ...record.event, dataref: computeBlobName(BODY) } });
  await runtime.advance(0);
  assert.equal(replicator.pending, 1);
});

test('aggregator / bodies / one that nobody has is given up with a warning', async () => {
  const { replicator, runtime } = await hearOfBody(Number.POSITIVE_INFINITY);
  await runtime.advance(600_000);
  assert.equal(replicator.pending, 0);
  assert.match(JSON.stringify(runtime.lines), /cannot replicate the body of an event/);
});

test('aggregator / bodies / a starting node is not caught up until it has copied them', async () => {
  const { replicator, runtime } = await hearOfBody(3);
  assert.equal(replicator.isCaughtUp(), false);
  await runtime.advance(19_000);
  assert.equal(replicator.isCaughtUp(), false);
  await runtime.advance(1_000);
  assert.equal(replicator.isCaughtUp(), true);
});

test('aggregator / bodies / a lost one delays the start for a limited time', async () => {
  const { replicator, runtime } = await hearOfBody(Number.POSITIVE_INFINITY);
  replicator.isCaughtUp();
  await runtime.advance(BODY_WAIT_MS - 1);
  assert.equal(replicator.isCaughtUp(), false);
  await runtime.advance(1);
  assert.deepEqual([replicator.isCaughtUp(), replicator.pending], [true, 1]);
});

test('aggregator / bodies / a restart resumes those that are missing', async () => {
  const { parts } = await hearOfBody(Number.POSITIVE_INFINITY);
  const restarted = new BodyReplicator(parts);
  await restarted.start();
  assert.deepEqual([restarted.pending, restarted.isCaughtUp()], [1, false]);

  const eventId = eventRecord(1).event.id;
  await parts.store.put(computeBlobName(BODY), BODY, { at: 0, bytes: BODY.length, eventId });
  const complete = new BodyReplicator(parts);
  await complete.start();
  assert.deepEqual([complete.pending, complete.isCaughtUp()], [0, true]);
});
