import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isForgotten } from '../../../roles/replica/queries/nodes/capable-nodes.ts';
import { getRow } from '../../../roles/replica/tables/rows.ts';
import { forgottenRecord } from '../../fakes/records.ts';
import { waitFor } from '../../support/wait-for.ts';
import { ONE_OF_EACH } from '../mesh.ts';
import { OrgNode } from '../org-node.ts';
import { startOrg } from './org.ts';

const MINUTE_MS = 60_000;

function worker(name: string, cluster = 'test') {
  return { name, role: 'general', cluster, region: 'test', generals: ['security-general'], preferredPort: 0 } as const;
}

test('e2e / health / a crashed node and a lost cluster are problems until they return or are forgotten', async (t) => {
  const nodes = [...ONE_OF_EACH, worker('crashing'), worker('leaving'), worker('far', 'eu')];
  const { mesh, stop, mindmesh, end } = await startOrg({ nodes });
  t.after(end);
  const expectOn = (node: string, ...patterns: RegExp[]) =>
    waitFor(
      `${node} to report ${patterns.join(' and ') || 'nothing'}`,
      async () => {
        const problems = (await mesh.status(node)).concerns.map(({ problem }) => problem);
        assert.equal(problems.length, patterns.length, problems.join('\n'));
        return patterns.every((pattern, i) => pattern.test(problems[i] ?? ''));
      },
      MINUTE_MS,
    );
  const kill = async (name: string) => {
    mesh.child(name)?.signal('SIGKILL');
    await mesh.child(name)?.exited;
  };
  const CRASHED = /^no heartbeat from node crashing since .* UTC$/;
  const LOST = /^cluster eu has no running node: node far shut down at /;
  await expectOn('orchestrator');

  // The aggregator misses all of it.
  await stop('aggregator');
  await Promise.all([kill('crashing'), stop('leaving'), stop('far')]);
  await expectOn('orchestrator', /^no aggregator/, LOST, CRASHED);
  // Not earlier, because peers relay a heartbeat for a few seconds.
  mesh.start('aggregator');
  await expectOn('orchestrator', LOST, CRASHED);
  await expectOn('aggregator', LOST, /^no heartbeat from node crashing since this node started$/);
  const check = await mindmesh('orchestrator', 'status', '--check');
  assert.equal(check.code, 1);
  assert.match(check.stdout, /^2 problems need attention:\n.*`mindmesh peers forget crashing`/s);
  const headers = { authorization: `Bearer ${mesh.token}` };
  const metrics = await (await fetch(`${mesh.url('orchestrator')}/metrics`, { headers })).text();
  assert.match(metrics, /^mindmesh_concerns\{level="warning"\} 2$/m);

  await stop('orchestrator');
  mesh.start('orchestrator');
  await expectOn('orchestrator', LOST, CRASHED);
  const listAbsent = async () => {
    const peers = await mesh.client('orchestrator').peers();
    assert.equal((await mesh.status('orchestrator')).peers.known, peers.length - 1);
    return peers.filter(({ live }) => !live).map(({ name, state }) => `${name} ${state}`);
  };
  assert.deepEqual(await listAbsent(), ['far left', 'crashing offline']);

  assert.match((await mindmesh('orchestrator', 'peers', 'forget', 'far')).stdout, /^Forgot far \(12D3/);
  assert.deepEqual(await listAbsent(), ['crashing offline']);
  const running = await mindmesh('orchestrator', 'peers', 'forget', 'general');
  assert.equal(running.code, 1);
  assert.match(running.stderr, /cannot forget the node general: it is still running/);
  await expectOn('aggregator', /node crashing/);
  mesh.start('crashing');
  await expectOn('aggregator');
  await expectOn('orchestrator');
});

test('e2e / health / a node that was forgotten while it was only unreachable counts again', async (t) => {
  const node = await OrgNode.create(t, 'cut-off', { node: { roles: ['orchestrator'] } });
  await node.start();
  const { replica, card } = node.core;
  const { origin, epoch, seq } = getRow(replica.tables, 'cards', card.peer) ?? assert.fail();
  await replica.append(forgottenRecord({ origin, epoch, seq }));
  assert.ok(isForgotten(card.peer, replica.tables));
  await waitFor('it introduces itself again', () => !isForgotten(card.peer, replica.tables), MINUTE_MS);
});
