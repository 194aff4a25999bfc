import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ListedNode, OrgDoctor } from '../../../operator/org-doctor.ts';
import type { CheckView } from '../../../protocols/api/doctor.ts';
import type { NodeCard } from '../../../protocols/presence.ts';
import { createRedactor } from '../../../roles/text/secrets/redact.ts';
import { FakeNetwork } from '../../fakes/fake-mesh.ts';
import { manualRuntime } from '../../fakes/manual-runtime.ts';
import { memberOf } from '../../fakes/members.ts';

interface Node {
  readonly name: string;
  readonly card?: Partial<NodeCard>;
  readonly state?: ListedNode['state'];
  readonly isUnproven?: true;
  readonly secret?: string;
  readonly check?: () => Promise<CheckView[]>;
}

function connect(...nodes: readonly Node[]) {
  const network = new FakeNetwork();
  const runtime = manualRuntime();
  const all = nodes.map((node) => ({ ...node, member: memberOf(node.name, node.card) }));
  const doctors = all.map(({ name, member, secret, check }) => {
    const known = all.filter((other) => other.name === name || !other.isUnproven);
    return new OrgDoctor({
      card: member.presence.card,
      mesh: network.mesh(member.peer),
      roster: { members: () => known.map((other) => other.member) },
      runtime,
      redact: createRedactor(secret === undefined ? [] : [secret]),
      checkSelf: check ?? (async () => [{ name: 'store', state: 'ok', about: `fine on ${name}` }]),
      listNodes: async () => all.map(({ member, state = 'live' }) => ({ card: member.presence.card, state })),
    });
  });
  network.connectAll(all.map(({ member }) => member.peer));
  const ask = async (index = 0) => {
    const rows = await (doctors[index] ?? assert.fail('no such node')).check();
    return rows.map(({ name, state, nodes, about }) => `${name} ${state} ${nodes}: ${about}`);
  };
  return { ask, runtime };
}

function failWith(about: string): Node['check'] {
  return async () => [{ name: 'model', state: 'error', about, fix: 'Fix it.' }];
}

test('operator / org doctor / equal results share a row, and a node of another cluster is named with it', async () => {
  const { ask } = connect(
    { name: 'a' },
    { name: 'b' },
    { name: 'c', check: failWith('refused') },
    { name: 'd', check: failWith('refused'), card: { cluster: 'eu' } },
    { name: 'e', check: failWith('unknown host') },
  );
  assert.deepEqual(await ask(), [
    'store ok a,b: fine on a',
    'model error c,eu/d: refused',
    'model error e: unknown host',
  ]);
});

test('operator / org doctor / each node that was not checked is named with the reason', async () => {
  const { ask, runtime } = connect(
    { name: 'a' },
    { name: 'down', state: 'silent' },
    { name: 'removed', state: 'left' },
    { name: 'new', isUnproven: true },
    { name: 'slow', check: () => new Promise(() => {}) },
  );
  const rows = ask();
  await runtime.advance(30_000);
  assert.deepEqual((await rows).slice(1), [
    'node warning down: not checked: the node is down',
    'node ok removed: not checked: the node has shut down',
    'node warning new: not checked: the node has no valid credential',
    'node warning slow: not checked: the node did not respond',
  ]);
});

test('operator / org doctor / a node masks its secrets, and runs no check for a node without a credential', async () => {
  const secret = 'only the general knows this';
  const check = test.mock.fn(failWith(`rejected ${secret}`));
  const { ask } = connect({ name: 'a' }, { name: 'b', secret, check }, { name: 'c', isUnproven: true });
  assert.match((await ask(2)).join(), /a,b: not checked/);
  assert.equal(check.mock.callCount(), 0);
  const shown = (await ask()).join();
  assert.match(shown, /model error b: rejected /);
  assert.ok(!shown.includes(secret));
});

test('operator / org doctor / requests share one run, and the next run follows after a pause', async () => {
  const check = test.mock.fn(failWith('refused'));
  const { ask, runtime } = connect({ name: 'a' }, { name: 'b' }, { name: 'c', check });
  await ask();
  const again = Promise.all([ask(0), ask(0), ask(1)]);
  await runtime.advance(1_000);
  assert.equal(check.mock.callCount(), 1);
  await runtime.advance(1_000);
  for (const rows of await again) assert.ok(rows.includes('model error c: refused'));
  assert.equal(check.mock.callCount(), 2);
});
