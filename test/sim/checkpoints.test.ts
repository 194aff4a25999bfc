import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { buildSlotId } from '../../protocols/ids.ts';
import { SESSION_STATE_BYTES } from '../../protocols/records/record.ts';
import { copyCheckpoints } from '../../roles/general/tasks/checkpoint-copies.ts';
import { Sessions } from '../../roles/general/workflow/session.ts';
import { Retention } from '../../roles/replica/retention/retention.ts';
import { BlobSync } from '../../roles/replica/sync/blob-sync.ts';
import { peerNamed } from '../fakes/cards.ts';
import { MemoryBlobs } from '../fakes/memory-blobs.ts';
import { distributionRecord, eventId, eventRecord } from '../fakes/records.ts';
import { SimReplicas } from '../fakes/sim-replicas.ts';

const GENERAL = 'security-general';
const TASK = { eventId: eventId(1), slot: buildSlotId(GENERAL), general: GENERAL, subject: 'acme/app#7' };
/** Much longer than anything is kept that no open session needs. */
const LONG_MS = 11 * 60_000;
const large = (turn: number) => ({ step: 'think', turn, state: { said: `${turn}`.repeat(SESSION_STATE_BYTES) } });

/** Returns nodes that offer one general, ranked in this order for one event. */
async function generalsOf(...names: readonly string[]) {
  const sim = new SimReplicas();
  const nodes = (await sim.bootAll(...names)).map((node) => {
    const { peer, replica: journal, disk: tables, runtime, meter } = node;
    const store = new MemoryBlobs();
    const blobs = new BlobSync({ store, mesh: sim.network.mesh(peer), runtime });
    const parts = { journal, tables, runtime, blobs, redact: (text: string) => text };
    copyCheckpoints(peer, parts);
    const retention = new Retention(
      { keepMs: 60_000 },
      { replica: journal, disk: tables, blobs: store, tables, runtime, meter, lowestOf: () => 0 },
    );
    const held = async () => (await store.notes()).length;
    return { sessions: new Sessions({ self: peer }, parts), sweep: () => retention.sweep(), held };
  });
  const [first = ''] = names;
  await sim.append(first, eventRecord(1), distributionRecord(1, names.map(peerNamed)));
  const done = async <T>(work: Promise<T>): Promise<T> => {
    let result: { readonly value: T } | undefined;
    void work.then((value) => {
      result = { value };
    });
    while (result === undefined) await sim.clock.advance(10);
    return result.value;
  };
  const heldBy = () => Promise.all(nodes.map(({ held }) => held()));
  return { sim, nodes, done, heldBy };
}

describe('sim / checkpoints', () => {
  test('large session states are copied to the next candidates, and one of them continues if the node disappears', async () => {
    const { sim, nodes, done, heldBy } = await generalsOf('a', 'b', 'c', 'd');
    const [a, b] = nodes;
    assert.ok(a && b);
    const session = await a.sessions.open(TASK, 1);
    await done(session.save(large(1)));
    await sim.clock.advance(1_000);
    assert.deepEqual(await heldBy(), [1, 1, 1, 0]);
    await sim.kill('a');
    assert.deepEqual(await done((await b.sessions.open(TASK, 2)).restore()), large(1));
  });

  test('a state is kept everywhere as long as an open session needs it, and then deleted everywhere', async () => {
    const { sim, nodes, done, heldBy } = await generalsOf('a', 'b');
    const session = await nodes[0]?.sessions.open(TASK, 1);
    assert.ok(session);
    const sweep = async () => {
      await sim.clock.advance(LONG_MS);
      for (const node of nodes) await node.sweep();
      return heldBy();
    };
    await done(session.save(large(1)));
    await done(session.save(large(2)));
    assert.deepEqual(await sweep(), [1, 1], 'only the newest');
    assert.deepEqual(await sweep(), [1, 1], 'and that whatever its age');
    assert.deepEqual(await done(session.restore()), large(2));
    await done(session.end());
    assert.deepEqual(await sweep(), [0, 0]);
  });
});
