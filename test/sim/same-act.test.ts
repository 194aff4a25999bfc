import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EventId } from '../../protocols/ids.ts';
import type { SimMesh } from '../fakes/sim-mesh.ts';
import { eventAbout, meshOf } from '../fakes/sim-orchestration.ts';

/** Stores an event at one aggregator that another one may have stored too. */
async function tell(mesh: SimMesh, by: string): Promise<EventId> {
  const event = eventAbout('acme/app#1');
  const at = Math.round(mesh.node(by).runtime.wall());
  await mesh.append(by, { v: 1, type: 'event', at, event, act: 'opened' });
  return event.id;
}

/** Returns how each event ended, by rule. The general must have worked once. */
async function endOf(mesh: SimMesh, ids: readonly EventId[]): Promise<string[]> {
  const rules: string[] = [];
  for (const id of ids) {
    const { settled, distribution } = await mesh.settle(id);
    assert.equal(settled?.outcome, 'done');
    rules.push(String(distribution?.rule));
  }
  assert.equal(mesh.executions().length, 1);
  return rules.sort();
}

/** The node of the general is the second aggregator. */
async function start(): Promise<SimMesh> {
  const mesh = await meshOf({});
  await mesh.add('gen1', { roles: ['aggregator', 'general'], offers: ['triage-general'] });
  await mesh.advance(3_000);
  return mesh;
}

const ONCE = ['only', 'same-act'];

test('orchestration / same act / an event stored by two aggregators at once starts its generals once', async () => {
  const mesh = await start();
  const ids = await Promise.all(['agg', 'gen1'].map((by) => tell(mesh, by)));
  assert.deepEqual(await endOf(mesh, ids), ONCE);
});

test('orchestration / same act / an event reported again after it was settled starts no generals', async () => {
  const mesh = await start();
  const first = await tell(mesh, 'agg');
  await mesh.settle(first);
  const second = await tell(mesh, 'gen1');
  assert.deepEqual(await endOf(mesh, [first, second]), ONCE);
});

test('orchestration / same act / an owner that is killed between the two reports knows the first one', async () => {
  const mesh = await start();
  mesh.cut('gen1');
  const hidden = await tell(mesh, 'gen1');
  const seen = await tell(mesh, 'agg');
  await mesh.until('it is decided', async () => (await mesh.story(seen)).distribution !== undefined);
  await mesh.crash('orc');
  await mesh.restart('orc');
  await mesh.mend('gen1');
  assert.deepEqual(await endOf(mesh, [hidden, seen]), ONCE);
});

test('orchestration / same act / both reports exist before there is an owner', async () => {
  const mesh = await start();
  await mesh.crash('orc');
  const ids = [await tell(mesh, 'agg'), await tell(mesh, 'gen1')];
  await mesh.restart('orc');
  assert.deepEqual(await endOf(mesh, ids), ONCE);
});
