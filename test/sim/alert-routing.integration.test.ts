import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventLineFromHistory } from '../../operator/events/line.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import type { OrchestratorOptions } from '../../roles/orchestrator/orchestrator.ts';
import { mergeRoutes } from '../../roles/orchestrator/routing/routes.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';
import { alertEvent } from '../support/alerting/alert-event.ts';

const NODES = {
  bare: { cluster: 'eu' },
  eu: { cluster: 'eu', tools: ['kubernetes'] },
  us: { cluster: 'us', tools: ['kubernetes'] },
  lab: { cluster: 'lab' },
};

async function startMesh(options: Partial<OrchestratorOptions> = {}, models: string[] = []): Promise<SimMesh> {
  // These alerts are related, and each needs an investigation to show where it goes.
  const mesh = new SimMesh({ alerts: { incidents: false, investigationsPerHour: 100 }, ...options });
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('orc', { roles: ['orchestrator'] });
  for (const [name, card] of Object.entries(NODES))
    await mesh.add(name, { ...card, models, offers: ['triage-general', 'priority-general', 'latency-general'] });
  await mesh.advance(3_000);
  return mesh;
}

/** Returns the names of the nodes that did the work of a general on an event. */
async function findWorkers(mesh: SimMesh, event: MeshEvent, general = 'triage-general'): Promise<string[]> {
  const { tasks } = await mesh.settle(event.id, 600_000);
  const peers = tasks.filter((task) => task.general === general).map(({ done }) => done?.by);
  return peers.map((peer) => [...mesh.nodes].find(([, { card }]) => card.peer === peer)?.[0] ?? 'nobody').sort();
}

async function route(mesh: SimMesh, event: MeshEvent, general?: string): Promise<string[]> {
  await mesh.emit(event);
  return findWorkers(mesh, event, general);
}

test('alert routing / an alert goes to the cluster that it names, and there to a node with tools', async () => {
  const mesh = await startMesh();
  const expected = [
    [[{ cluster: 'eu' }], ['eu']],
    [[{ cluster: 'lab' }], ['lab']],
    [
      [{ cluster: 'eu' }, { cluster: 'us' }, { cluster: 'gone' }],
      ['eu', 'us'],
    ],
  ] as const;
  for (const [index, [labels, nodes]] of expected.entries()) {
    const event = alertEvent(labels, { group: `group-${index}` });
    assert.deepEqual(await route(mesh, event), nodes, JSON.stringify(labels));
    assert.deepEqual(await findWorkers(mesh, event, 'priority-general'), []);
  }
});

test('alert routing / an alert that names no cluster is not investigated in a cluster without tools', async () => {
  const mesh = await startMesh();
  const event = alertEvent([{}]);
  assert.deepEqual(await route(mesh, event), ['eu', 'us']);
});

test('alert routing / an alert of an unknown cluster is answered once, and the decision says why there', async () => {
  const mesh = await startMesh();
  const event = alertEvent([{ cluster: 'gone' }]);
  assert.equal((await route(mesh, event)).length, 1);
  const { distribution } = await mesh.story(event.id);
  assert.equal(distribution?.strategy, 'load_balanced');
  assert.match(distribution.slots[0]?.candidates[0]?.reason ?? '', /not available in the alert's cluster/);
});

test('alert routing / an alert does not wait for a cluster that has just gone down (W9)', async () => {
  const mesh = await startMesh();
  await mesh.crash('us');
  const began = mesh.clock.now;
  const [worker, ...others] = await route(mesh, alertEvent([{ cluster: 'us' }]));
  assert.deepEqual([['eu', 'lab'].includes(worker ?? ''), others], [true, []]);
  assert.ok(mesh.clock.now - began < 120_000, `${mesh.clock.now - began} ms`);
});

test('alert routing / a node without tools stands in for the one with tools of its cluster', async () => {
  const mesh = await startMesh();
  await mesh.crash('eu');
  assert.deepEqual(await route(mesh, alertEvent([{ cluster: 'eu' }])), ['bare']);
});

/** Returns a mesh in which another cluster has answered an alert about `us`, which is down. */
async function answerByStandIn(options: Partial<OrchestratorOptions> = {}) {
  const mesh = await startMesh(options, ['local/coder']);
  mesh.general('eu').behaviour.result = { engine: 'model', incomplete: { state: 'partial', cause: 'elsewhere' } };
  await mesh.crash('us');
  await mesh.advance(20_000);
  const event = alertEvent([{ cluster: 'us' }]);
  assert.deepEqual(await route(mesh, event), ['eu']);
  return { mesh, event };
}

test('alert routing / a cluster that returns follows up once, also after a restart of the owner', async () => {
  const { mesh, event } = await answerByStandIn();
  const readLine = async () => eventLineFromHistory(await mesh.story(event.id));
  assert.equal((await readLine())?.incomplete, 'partial');
  await mesh.crash('orc');
  await mesh.restart('orc');
  for (const _ of ['returns', 'restarts']) {
    await mesh.restart('us');
    mesh.general('us').behaviour.result = { engine: 'model' };
    await mesh.advance(20_000);
    assert.deepEqual(await findWorkers(mesh, event), ['eu', 'us']);
    await mesh.crash('us');
    await mesh.advance(20_000);
  }
  const line = await readLine();
  assert.deepEqual([line?.state, line?.incomplete], ['done', undefined]);
});

test('alert routing / a cluster that returns after the deadline gets no task, and nothing is left open', async () => {
  const { mesh, event } = await answerByStandIn({ deadlineMs: 60_000 });
  await mesh.advance(60_000);
  await mesh.restart('us');
  await mesh.advance(20_000);
  assert.deepEqual(await findWorkers(mesh, event), ['eu']);
  assert.deepEqual([await mesh.records(event.id, 'dead'), mesh.orchestrator('orc').stats().open], [[], 0]);
});

test('alert routing / a storm that fills its cluster stays there', async () => {
  const mesh = await startMesh();
  const events = Array.from({ length: 35 }, (_, index) => alertEvent([{ cluster: 'us' }], { group: `storm-${index}` }));
  await Promise.all(events.map((event) => mesh.emit(event)));
  const began = mesh.clock.now;
  for (const event of events) assert.deepEqual(await findWorkers(mesh, event), ['us']);
  assert.ok(mesh.clock.now - began < 30_000, `${mesh.clock.now - began} ms`);
});

test('alert routing / follows the configured label; an org’s own broadcast stays one', async () => {
  const rule = { match: { type: 'io.prometheus.alertmanager.firing' }, generals: ['latency-general'] };
  const event = () => alertEvent([{ site: 'us', cluster: 'eu' }]);
  const single = await startMesh({ clusterLabel: 'site', routes: mergeRoutes([rule]) });
  assert.deepEqual(await route(single, event(), 'latency-general'), ['us']);
  const all = await startMesh({ clusterLabel: 'site', routes: mergeRoutes([{ ...rule, strategy: 'broadcast' }]) });
  assert.equal((await route(all, event(), 'latency-general')).length, 3);
});
