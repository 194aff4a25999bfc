// An operator exposes an install of the script at a NodePort, and adds a cluster with Helm, as docs/clusters.md says.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { StatusView } from '../../../protocols/api/operator.ts';
import { PORTS } from '../../../protocols/names.ts';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { knock } from '../knock.ts';
import {
  assertAnswers,
  assertCannotApprove,
  assertInvestigated,
  assertKeptCredential,
  assertNewKeyRefused,
  assertRejoins,
  assertRemoved,
  assertRevocationHolds,
  assertSeparated,
  assertSurvivesDeletion,
  readInvite,
} from './checks.ts';
import { IMAGE, NEXT_IMAGE, openPair, page, REQUIRED } from './pair.ts';

const [MESH_PORT, ENROL_PORT] = [30946, 30947];

const pair = await openPair(import.meta.filename);
const {
  home,
  eu,
  standIns: { keys, settings },
} = pair;

describe('cluster / clusters / join by Helm', { timeout: 1_800_000 }, () => {
  let joining = '';

  test('the second cluster reaches only the node of the first, and nothing reaches the second', () =>
    assertSeparated(pair));

  test('a home that has disabled credentials is not exposed', async () => {
    await home.type('mindmesh org init acme --folder ../acme');
    pair.configure('../acme', keys.home, { ...settings.ops, org: { requireCredentials: false } }, settings.agents);
    const { code, stderr } = await home.attempt(page('--expose '));
    assert.equal(code, 1);
    assert.match(stderr, /requireCredentials/);
    assert.doesNotMatch(await home.type('kubectl get services --all-namespaces'), /NodePort/);
  });

  test('one switch exposes the mesh port and /enrol, and nothing else', async () => {
    pair.configure('../acme', {}, REQUIRED, {});
    await home.type(`${page('--expose ').trim()} --image ${IMAGE} --cluster-tools`);
    const ports = await home.type("kubectl get services --all-namespaces '-ojsonpath={..nodePort}'");
    assert.deepEqual(ports.split(' ').map(Number).sort(), [MESH_PORT, ENROL_PORT]);
    const paths = ['/', '/docs', '/health', '/metrics', '/v1/status', '/v1/approvals', '/webhook/alertmanager', '/mcp'];
    const script = `for (const path of ${JSON.stringify(paths)}) for (const method of ['GET', 'POST'])
    console.log((await fetch('http://${NODE_ADDRESS}:${ENROL_PORT}' + path, { method })).status);`;
    const inOrders = 'kubectl exec -i -n shop deployment/orders -- node --input-type=module';
    assert.deepEqual(new Set((await eu.type(inOrders, script)).trim().split('\n')), new Set(['404']));
    const closed = [PORTS.orchestrator, PORTS.aggregator].map((port) => `${NODE_ADDRESS}:${port}`);
    assert.equal(
      await eu.type(inOrders, knock(closed, `${NODE_ADDRESS}:${MESH_PORT}`)),
      'ECONNREFUSED ECONNREFUSED open\n',
    );
  });

  test('the printed command joins, and ends with an answer of the new cluster', async () => {
    pair.write('eu.yaml', JSON.stringify({ keys: keys.eu, settings: { agents: settings.eu } }));
    joining = await pair.invite('helm upgrade');
    const options = '--values eu.yaml --set settings.agents.tools.kubernetes.enabled=true';
    assert.match(await eu.type(joining.replace('--wait', `--wait ${options}`)), /No cause was found/);
    const { name, cluster, roles } = await eu.mindmesh<StatusView>('status');
    assert.deepEqual([name, cluster, roles], ['generals-0.eu', 'eu', ['general']]);
  });

  test('an alert is investigated there, follows its cause into the home cluster, and reaches Slack', () =>
    assertInvestigated(pair));

  test('it can neither approve nor invite', () => assertCannotApprove(pair));

  test('it survives deleted Pods on both sides', async () => {
    for (const site of [home, eu]) await assertSurvivesDeletion(pair, site);
  });

  test('it upgrades without an invite', async () => {
    await eu.type(page('helm upgrade mindmesh mindmesh-chart-0.7.0.tgz --reuse-values'));
    assert.equal(await eu.readPod('.spec.containers[0].image'), NEXT_IMAGE);
    await assertAnswers(pair);
  });

  test('after its revocation it gets nothing more, also with a new key', async () => {
    await assertRevocationHolds(pair);
    await assertNewKeyRefused(pair, joining);
  });

  test('without its volume it is a problem at home, until it joins with a new invite', () =>
    assertRejoins(pair, 'helm upgrade'));

  test('it starts with its credential when an upgrade brings back the old invite, or none', async () => {
    const upgrade = page('helm upgrade mindmesh mindmesh-chart-0.7.0.tgz --reuse-values').trim();
    await eu.type(`${upgrade} --set org.invite=${readInvite(joining)}`);
    await assertKeptCredential(pair);
    await eu.type(`${upgrade} --set org.invite=`);
    assert.equal(
      await eu.type('kubectl get statefulsets,ingresses --all-namespaces --output=name'),
      'statefulset.apps/generals\n',
    );
  });

  test('uninstalling deletes its copy of the logs', async () => {
    await eu.type(page('helm uninstall'));
    await assertRemoved(pair);
  });
});
