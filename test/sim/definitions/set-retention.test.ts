import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { DEFINITION_LIMITS } from '../../../protocols/definitions/definitions.ts';
import { SET_LIMITS, toSetHeader } from '../../../protocols/definitions/signed-set.ts';
import { DAY_MS } from '../../../protocols/time.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { distributionRecord, eventRecord, settledRecord } from '../../fakes/records.ts';
import { credentialOf, reviewerFiles, SetNodes, signSet } from '../../fakes/set-nodes.ts';

const countRows = (nodes: SetNodes, name: string) =>
  Promise.all(
    (['definition_sets', 'definition_files'] as const).map(
      async (table) => (await nodes.sim.node(name).replica.tables.range(table)).length,
    ),
  );

/** Returns how many records with a set the logs of a node hold. */
async function countRecords(nodes: SetNodes, name: string): Promise<number> {
  const { replica } = nodes.sim.node(name);
  let count = 0;
  for (const [origin, epoch, length] of replica.have()) {
    for (let seq = 0; seq < length; seq++) {
      const read = await replica.read({ origin, epoch, seq });
      if (read?.ok && read.record.type === 'card' && read.record.definitions !== undefined) count++;
    }
  }
  return count;
}

describe('applied sets / retention', () => {
  test('a general’s node keeps the set of a writer that has left, for a node that joins much later (T12)', async () => {
    const nodes = new SetNodes();
    for (const name of ['ops', 'worker', 'worker-2']) await nodes.boot(name);
    await nodes.apply('ops', 'Old.');
    const stamp = await nodes.apply('ops', 'New.');
    await nodes.sim.kill('ops');
    await nodes.outlive(4);
    const { replica } = nodes.sim.node('worker');
    assert.ok(
      replica.have().every(([origin]) => origin !== peerNamed('ops')),
      'the log of the writer is forgotten',
    );
    assert.deepEqual(await countRows(nodes, 'worker'), [1, 1]);
    // The two nodes do not both copy it.
    assert.ok((await countRecords(nodes, 'worker')) <= 3);
    assert.deepEqual((await nodes.boot('late')).current()?.stamp, stamp);
    assert.deepEqual((await nodes.boot('listing', { from: [peerNamed('ops')] })).current()?.stamp, stamp);
  });

  test('a node that returns after the retention takes the newer set, and does not bring back its own', async () => {
    const nodes = new SetNodes();
    for (const name of ['ops', 'worker']) await nodes.boot(name);
    const old = await nodes.apply('ops', 'Old.');
    const disk = await nodes.sim.kill('worker');
    const stamp = await nodes.apply('ops', 'New.');
    await nodes.outlive(2);
    assert.deepEqual((await nodes.bootAlone('worker', { disk })).current()?.stamp, old);
    await nodes.sweeps.of(nodes.sim.node('worker')).sweep();
    nodes.sim.connectAll();
    await nodes.sim.clock.advance(60_000);
    for (const name of ['ops', 'worker']) {
      const history = nodes.of(name).history();
      assert.deepEqual(
        history.map(({ stamp, state }) => [stamp, state]),
        [
          [stamp, 'current'],
          [old, 'replaced'],
        ],
      );
    }
  });

  test('a replaced set stays while an open event was distributed with it, also for a new node', async () => {
    const nodes = new SetNodes();
    await nodes.boot('ops');
    const old = await nodes.apply('ops', 'Old.');
    const now = () => ({ at: nodes.sim.node('ops').runtime.wall() });
    await nodes.sim.append('ops', eventRecord(1, now()), distributionRecord(1, [], { ...now(), definitions: old }));
    await nodes.apply('ops', 'New.');
    await nodes.outlive(2);
    assert.deepEqual((await nodes.boot('late')).find(old.id)?.stamp, old);
    await nodes.sim.append('ops', settledRecord(1, now()));
    await nodes.outlive(3);
    assert.deepEqual([nodes.of('ops').find(old.id), await countRows(nodes, 'late')], [undefined, [1, 1]]);
  });

  test('the largest set fits into a record and its copies', async () => {
    const nodes = new SetNodes();
    const sets = await nodes.boot('ops');
    const text = 'Check the rounding of every amount.\n'.repeat(850);
    const files = [...'abcdef'].flatMap((letter) =>
      reviewerFiles(text).map((file) => ({ ...file, name: `${letter}-rules.md` })),
    );
    assert.ok(JSON.stringify(files).length > 0.95 * DEFINITION_LIMITS.setBytes);
    const removedReviews = Array.from({ length: SET_LIMITS.removedReviews }, () => 'x'.repeat(128));
    const stamp = await sets.write({ files, by: 'ada', replaces: undefined, removedReviews });
    await nodes.outlive(2);
    assert.deepEqual((await nodes.boot('late')).current()?.stamp, stamp);
  });

  test('refused sets expire, and a copy with a later date does not stop the real copies', async () => {
    const nodes = new SetNodes();
    for (const name of ['ops', 'liar']) await nodes.boot(name);
    const set = signSet('ops', { credential: credentialOf('ops', ['orchestrator']) });
    await nodes.record('ops', set);
    for (const version of [2, 3, 4]) await nodes.record('liar', signSet('liar', { version }));
    await nodes.record('liar', set, nodes.sim.node('liar').runtime.wall() + 1_000 * DAY_MS);
    await nodes.sim.kill('liar');
    await nodes.outlive(3);
    assert.deepEqual([await countRows(nodes, 'ops'), nodes.of('ops').report().skipped], [[1, 1], undefined]);
    assert.ok((await countRecords(nodes, 'ops')) <= 3);
    assert.equal((await nodes.boot('late')).current()?.stamp.id, toSetHeader(set).id);
  });
});
