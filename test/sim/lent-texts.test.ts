import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lentEventId } from '../../protocols/orgs/lent-work.ts';
import { LentTexts, replicateKeys } from '../../roles/replica/queries/lent-texts.ts';
import { Retention } from '../../roles/replica/retention/retention.ts';
import { BlobSync } from '../../roles/replica/sync/blob-sync.ts';
import { MemoryBlobs } from '../fakes/memory-blobs.ts';
import { eventRecord, settledRecord } from '../fakes/records.ts';
import { SimReplicas } from '../fakes/sim-replicas.ts';

const DAY_MS = 86_400_000;

test('sim / texts of other orgs / every node has the key, and deletes it days before the record', async () => {
  const sim = new SimReplicas();
  const nodes = (await sim.bootAll('a', 'b')).map(({ peer, replica, disk: tables, runtime, meter }) => {
    const store = new MemoryBlobs();
    const blobs = new BlobSync({ store, mesh: sim.network.mesh(peer), runtime });
    replicateKeys(replica, blobs);
    const parts = { replica, disk: tables, blobs: store, tables, runtime, meter, lowestOf: () => 0 };
    const held = async () => (await store.notes()).length;
    return {
      runtime,
      tables,
      held,
      texts: new LentTexts({ blobs, tables, runtime }),
      retention: new Retention({ keepMs: 30 * DAY_MS }, parts),
    };
  });
  const [a] = nodes;
  assert.ok(a);
  const record = eventRecord(1);
  const id = lentEventId('acme', 'a'.repeat(32));
  const lentTo = { org: 'acme', task: 'a'.repeat(32), general: 'triage-general', rule: 'r', event: 'e' };
  const event = { ...record.event, id, data: { ...record.event.data, lentTo } };
  const sealed = await a.texts.seal(event, Buffer.alloc(32, 7), 2);
  await sim.append('a', { ...record, event: sealed });
  await sim.clock.advance(1_000);
  const sweep = async () => {
    for (const { retention } of nodes) await retention.sweep();
    return Promise.all(nodes.map(({ held }) => held()));
  };
  assert.deepEqual(await sweep(), [1, 1], 'the task is open');
  const end = Math.round(a.runtime.wall()) - 2 * DAY_MS + 10_000;
  await sim.append('a', settledRecord(1, { eventId: id, at: end }));
  await sim.clock.advance(1_000);
  assert.deepEqual(await sweep(), [1, 1]);
  await sim.clock.advance(10_000);
  assert.deepEqual(await sweep(), [0, 0]);
  assert.notEqual(a.tables.get('ids', id), undefined);
});
