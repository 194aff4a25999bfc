import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BorderReply } from '../../../../protocols/orgs/border.ts';
import { type LendableGeneral, LendableGenerals } from '../../../../roles/border/lendable-generals.ts';
import { summarizeOwnGenerals } from '../../../../roles/border/own-generals.ts';
import { cardOf, peerNamed, presenceOf } from '../../../fakes/cards.ts';
import { FakeBorders } from '../../../fakes/fake-border.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';

type Generals = Extract<BorderReply, { type: 'generals' }>['generals'];

function world() {
  const runtime = manualRuntime();
  const borders = new FakeBorders();
  const seen: string[][] = [];
  const orgs = ['globex'];
  const said: { now: Generals } = { now: [] };
  let change = () => {};
  borders.of('globex', peerNamed('g')).serve(async () => ({ type: 'generals', generals: said.now }));
  const lendable = new LendableGenerals({
    border: borders.of('acme', peerNamed('a')),
    policy: {
      orgs: () => orgs.map((name) => ({ name, keys: [], addresses: [] })),
      isShared: (_org, general) => general !== 'private-general',
      isAlwaysPublished: () => false,
      onChange: (listener) => (change = listener),
    },
    runtime,
    changed: (generals: readonly LendableGeneral[]) => seen.push(generals.map(({ offered }) => offered.name)),
  });
  return { runtime, borders, seen, orgs, said, lendable, change: () => change() };
}

const summary = (name: string, cluster = 'eu') => ({ name, cluster, capacity: 4, load: 0 });

test('border / lendable generals / follow what the other org says and the policy shares', async () => {
  const { runtime, seen, said, lendable, borders, orgs, change } = world();
  lendable.start();
  await runtime.advance(0);
  assert.deepEqual(seen, []);
  said.now = [summary('security-general'), summary('security-general', 'us'), summary('private-general')];
  await runtime.advance(1_000);
  assert.deepEqual(seen, [['security-general-at-globex']]);
  // What an org said last stays while it is away, because its tasks wait for it.
  borders.away.add('globex');
  await runtime.advance(200_000);
  assert.equal(seen.length, 1);
  orgs.length = 0;
  change();
  assert.deepEqual(seen.at(-1), []);
  lendable.stop();
});

test('border / lendable generals / a long list of another org does not outgrow the presence of this node', async () => {
  const { runtime, seen, said, lendable } = world();
  said.now = Array.from({ length: 5_000 }, (_, i) => summary(`general-${i}`));
  lendable.start();
  await runtime.advance(0);
  assert.equal(seen.at(-1)?.length, 64);
  said.now = [summary('Not a name'), summary('a@b'), summary('fine')];
  await runtime.advance(1_000);
  assert.deepEqual(seen.at(-1), ['fine-at-globex']);
  lendable.stop();
});

test('border / own generals / sums up each cluster, without what is only passed on', () => {
  const member = (name: string, offers: string[], fields = {}) => ({
    peer: peerNamed(name),
    live: true,
    quiet: false,
    connected: true,
    heardAt: 0,
    driftMs: 0,
    presence: presenceOf(cardOf(name, { offers, ...fields })),
  });
  const generals = summarizeOwnGenerals(
    [
      member('a', ['security-general', 'approval-general', 'triage-general-at-globex']),
      member('b', ['security-general']),
      member('c', ['security-general'], { org: 'initech' }),
    ],
    { org: 'acme', others: [{ name: 'globex' }] },
  );
  assert.deepEqual(generals, [{ name: 'security-general', cluster: 'prod-us', capacity: 20, load: 0 }]);
});
