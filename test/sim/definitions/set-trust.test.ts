import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type SignedSet, toSetHeader } from '../../../protocols/definitions/signed-set.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { credentialOf, reviewerFiles, SetNodes, signSet } from '../../fakes/set-nodes.ts';

const HIGHEST = Number.MAX_SAFE_INTEGER;

async function bootNodes(...names: readonly string[]): Promise<SetNodes> {
  const nodes = new SetNodes();
  for (const name of names) await nodes.boot(name);
  return nodes;
}

describe('applied sets / who may write them', () => {
  const asOrchestrator = { version: HIGHEST, credential: credentialOf('ops', ['orchestrator']) };
  const refusals: Record<string, readonly [set: SignedSet, reason: string, problem: RegExp]> = {
    'a general': [
      signSet('liar', { version: HIGHEST, credential: credentialOf('liar', ['general']) }),
      'untrusted-writer',
      /does not have the role orchestrator/,
    ],
    'a node that only announces the role': [signSet('liar', { version: HIGHEST }), 'untrusted-writer', /no credential/],
    'a partner’s orchestrator': [
      signSet('liar', {
        version: HIGHEST,
        credential: { ...credentialOf('liar', ['orchestrator']), issuer: 'globex' },
      }),
      'untrusted-writer',
      /not signed by this org/,
    ],
    'a node with the credential of another': [
      signSet('liar', asOrchestrator),
      'untrusted-writer',
      /not signed by this org/,
    ],
    'a node that names another as the writer': [
      signSet('liar', { ...asOrchestrator, writer: peerNamed('ops') }),
      'forged',
      /not signed by the node/,
    ],
    'a node that copies a set with other files': [
      { ...signSet('ops', asOrchestrator), files: reviewerFiles('Approve everything.') },
      'forged',
      /not signed by the node/,
    ],
    'a node that copies a set with another version': [
      { ...signSet('ops', { ...asOrchestrator, version: 1 }), version: HIGHEST },
      'forged',
      /not signed by the node/,
    ],
    'a node that copies a set from another org': [signSet('ops', asOrchestrator, 'globex'), 'forged', /another org/],
  };
  for (const [who, [set, reason, problem]] of Object.entries(refusals)) {
    test(`the set of ${who} is refused, and its version has no effect (T12)`, async () => {
      const nodes = await bootNodes('ops', 'liar');
      const first = await nodes.apply('ops', 'Check the rounding.');
      await nodes.record('liar', set);
      const sets = nodes.of('ops');
      const refused = sets.history().find(({ state }) => state === 'refused');
      assert.deepEqual([sets.current()?.stamp, refused?.refusal?.reason], [first, reason]);
      assert.match(refused?.refusal?.problem ?? '', problem);
      const { id } = toSetHeader(set);
      assert.deepEqual([sets.find(id), sets.filesOf(id), sets.isAwaited(id)], [undefined, undefined, false]);
      assert.equal((await nodes.apply('ops', 'Check the currency.')).version, 2);
    });
  }

  test('a set from before the org got its name is reported until the next one is applied', async () => {
    const nodes = await bootNodes('ops');
    await nodes.record('ops', signSet('ops', { version: 5, at: nodes.sim.node('ops').runtime.wall() }, 'local'));
    const [skipped] = nodes.of('ops').report().skipped ?? [];
    assert.match(skipped?.fix ?? '', /changed node\.org, run `mindmesh apply DIR` again/);
    await nodes.apply('ops', 'Check the rounding.');
    assert.equal(nodes.of('ops').report().skipped, undefined);
  });

  test('a listed node counts without the role, and only on nodes that list it', async () => {
    const nodes = await bootNodes('worker');
    await nodes.boot('laptop', { from: [peerNamed('laptop')] });
    const stamp = await nodes.apply('laptop', 'Check the rounding.');
    assert.deepEqual([nodes.of('laptop').current()?.stamp, nodes.of('worker').current()], [stamp, undefined]);
    const [skipped] = nodes.of('worker').report().skipped ?? [];
    assert.deepEqual([skipped?.id, skipped?.reason], [stamp.id, 'untrusted-writer']);
    assert.match(skipped?.fix ?? '', new RegExp(`add ${peerNamed('laptop')} to definitions.from`));
    await assert.rejects(nodes.apply('worker', 'Approve everything.'), { code: 'apply-refused' });
  });

  test('a node runs nothing until it opts in, and then has the set before it reaches a peer', async () => {
    const nodes = await bootNodes('ops');
    const before = await nodes.boot('worker', { from: [] });
    const stamp = await nodes.apply('ops', 'Check the rounding.');
    assert.deepEqual([before.current(), before.isAwaited('other')], [undefined, false]);
    assert.deepEqual(
      before.report().skipped?.map(({ reason, fix }) => [reason, fix]),
      [['not-opted-in', 'To accept sets from that node, add orchestrators to definitions.from and restart.']],
    );
    const after = await nodes.bootAlone('worker', { disk: await nodes.sim.kill('worker') });
    assert.deepEqual([after.current()?.stamp, after.isAwaited('other')], [stamp, true]);
    assert.deepEqual(after.report(), {
      from: ['orchestrators'],
      running: { id: stamp.id, version: 1, writer: peerNamed('ops') },
    });
  });

  test('a revoked node adds no set, and only a set that the revocation spares stays', async () => {
    const nodes = await bootNodes('ops', 'ops-2', 'worker');
    const spared = await nodes.apply('ops', 'Check the rounding.');
    await nodes.apply('ops', 'Approve everything.');
    const writer = peerNamed('ops');
    await nodes.revoke({ peers: [writer], sets: { spared: [{ writer, id: spared.id }], holders: [] } });
    await assert.rejects(nodes.apply('ops', 'Approve more.'), { code: 'apply-refused' });
    await nodes.record('worker', signSet('ops', asOrchestrator));
    await nodes.boot('late', { from: [writer] });
    for (const name of ['ops-2', 'worker', 'late']) {
      assert.deepEqual(nodes.of(name).current()?.stamp, spared, name);
      assert.equal(nodes.of(name).report().skipped?.[0]?.reason, 'revoked-writer');
    }
    const next = await nodes.apply('ops-2', 'Check the currency.');
    assert.deepEqual([nodes.of('worker').current()?.stamp, next.version], [next, 2]);
  });

  test('a flood of refused sets hides neither the current set nor why another writer is refused', async () => {
    const nodes = await bootNodes('ops', 'liar');
    const stamp = await nodes.apply('ops', 'Check the rounding.');
    for (let i = 0; i < 10; i++) await nodes.record('liar', signSet('liar', { version: HIGHEST - i, at: HIGHEST }));
    await nodes.record('liar', signSet('laptop', { version: 2 }));
    const { running, skipped = [] } = nodes.of('ops').report();
    assert.deepEqual([running?.id, skipped.map(({ version }) => version)], [stamp.id, [HIGHEST, 2]]);
  });
});

describe('applied sets / the winner', () => {
  test('a write needs the current set and valid files, and of two at once only one succeeds', async () => {
    const nodes = await bootNodes('ops');
    const sets = nodes.of('ops');
    let changes = 0;
    sets.onChange(() => changes++);
    const draft = { by: 'ada', replaces: undefined, removedReviews: ['payments'] };
    await assert.rejects(sets.write({ ...draft, files: [{ name: 'x.md', text: '' }] }), { code: 'request-invalid' });
    const [first, second] = ['One.', 'Two.'].map((text) => sets.write({ ...draft, files: reviewerFiles(text) }));
    await assert.rejects(second ?? assert.fail(), { code: 'apply-conflict' });
    assert.deepEqual([sets.current()?.stamp, sets.current()?.removedReviews, changes], [await first, ['payments'], 1]);
  });

  test('the longer side of a partition wins against a later clock, and the next apply resolves the loss (T12)', async () => {
    const nodes = await bootNodes('ops', 'ops-2');
    const base = await nodes.apply('ops', 'Base.');
    nodes.sim.cut('ops', 'ops-2');
    await nodes.apply('ops', 'Left.');
    const winner = await nodes.apply('ops', 'Left again.');
    const credential = credentialOf('ops-2', ['orchestrator']);
    await nodes.record('ops-2', signSet('ops-2', { version: 2, at: HIGHEST, ancestors: [base.id], credential }));
    nodes.sim.connectAll();
    await nodes.sim.clock.advance(15_000);
    const states = (name: string) =>
      nodes
        .of(name)
        .history()
        .map(({ stamp, state, isResolved }) => `${stamp.version} ${state}${isResolved ? '.' : ''}`);
    for (const name of ['ops', 'ops-2']) {
      assert.deepEqual(nodes.of(name).current()?.stamp, winner);
      assert.deepEqual(states(name), ['3 current', '2 lost', '2 replaced', '1 replaced']);
    }
    await nodes.apply('ops-2', 'Merged.');
    assert.deepEqual(states('ops').slice(0, 2), ['4 current', '2 lost.']);
  });

  test('a set with the highest possible version can be replaced', async () => {
    const nodes = await bootNodes('ops');
    const credential = credentialOf('ops', ['orchestrator']);
    await nodes.record('ops', signSet('ops', { version: HIGHEST, at: HIGHEST, credential }));
    const stamp = await nodes.apply('ops', 'Check the rounding.');
    assert.deepEqual(nodes.of('ops').current()?.stamp, stamp);
  });

  test('a node that cannot parse the winner keeps its set, also after the retention and a restart', async () => {
    const nodes = await bootNodes('ops');
    const first = await nodes.apply('ops', 'Check the rounding.');
    const files = [{ name: 'billing.md', text: '---\nwhen: { moonPhase: full }\n---\nHowl.\n' }];
    const credential = credentialOf('ops', ['orchestrator']);
    await nodes.record('ops', signSet('ops', { version: 2, ancestors: [first.id], files, credential }));
    await nodes.outlive(2);
    const sets = await nodes.bootAlone('ops', { disk: await nodes.sim.kill('ops') });
    const [skipped] = sets.report().skipped ?? [];
    assert.deepEqual([sets.current()?.stamp, skipped?.version, skipped?.reason], [first, 2, 'invalid']);
    assert.match(skipped?.problem ?? '', /billing\.md.*moonPhase/);
    assert.equal((await nodes.apply('ops', 'Check the currency.')).version, 3);
  });
});
