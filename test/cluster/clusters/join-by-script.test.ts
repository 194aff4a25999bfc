// An operator exposes a Helm release at a NodePort, and adds a cluster with the script, as docs/clusters.md says.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { RELEASED_EXPOSE, RELEASED_INSTALL, RELEASED_UPGRADE } from '../installs/released-guide.ts';
import {
  assertInvestigated,
  assertKeptCredential,
  assertRejoins,
  assertRemoved,
  assertRevocationHolds,
} from './checks.ts';
import { startForge } from './forge.ts';
import { NEXT_IMAGE, openPair, page, REQUIRED } from './pair.ts';
import { assertTracedToPullRequest } from './rollout.ts';

const pair = await openPair(import.meta.filename);
const {
  home,
  eu,
  standIns: { keys, settings },
} = pair;
const forge = await startForge();
after(forge.stop);

describe('cluster / clusters / join by script', { timeout: 1_800_000 }, () => {
  let command = '';

  test('an upgrade exposes the home cluster', async () => {
    const node = { cluster: 'acme' };
    const ingest = { ...settings.ops.ingest, ...forge.settings.ops.ingest };
    const ops = { ...settings.ops, ...REQUIRED, ...forge.settings.ops, ingest, node };
    const agents = { ...settings.agents, ...forge.settings.agents, node, tools: { kubernetes: { enabled: true } } };
    pair.write('values.yaml', JSON.stringify({ keys: { ...keys.home, ...forge.keys }, settings: { ops, agents } }));
    pair.write('webhook-secret', 'what GitHub signs with');
    await home.type(RELEASED_INSTALL);
    await home.type(RELEASED_EXPOSE);
    assert.match(await home.type('kubectl get service mindmesh-exposed -n mindmesh'), /NodePort/);
  });

  test('the printed command joins, and proves it once the cluster has a model', async () => {
    command = `${await pair.invite('scripts/bootstrap-org.sh')} --cluster-tools`;
    assert.match(await eu.type(command), /eu has joined, but cannot answer questions without a model/);
    pair.configure('../acme-eu', keys.eu, {}, settings.eu);
    assert.match(await eu.type(command), /No cause was found.*The cluster eu works/s);
  });

  test('an alert is investigated there, follows its cause into the home cluster, and reaches Slack', () =>
    assertInvestigated(pair));

  test('without a forge credential, it finds the guilty one of three pull requests that were deployed together', () =>
    assertTracedToPullRequest(pair, forge));

  test('both upgrade without an invite', async () => {
    await home.type(`${RELEASED_UPGRADE} --set image=${NEXT_IMAGE}`);
    assert.match(await eu.type(page('--image IMAGE\n')), /The cluster eu works/);
    assert.equal(await eu.readPod('.spec.containers[0].image'), NEXT_IMAGE);
  });

  test('after its revocation it gets nothing more', () => assertRevocationHolds(pair));

  test('without its volume it is a problem at home, until it joins with a new invite', () =>
    assertRejoins(pair, 'scripts/bootstrap-org.sh'));

  test('it starts with its credential when the script is given the old invite', async () => {
    assert.match(await eu.type(command), /The cluster eu works/);
    await assertKeptCredential(pair);
  });

  test('null and off end the exposure of the home cluster', async () => {
    const listServices = () => home.type('kubectl get services -n mindmesh');
    for (const off of ['null', 'off']) {
      await home.type(RELEASED_EXPOSE.replace('--wait', ''));
      assert.match(await listServices(), /mindmesh-exposed/);
      await home.type(`${RELEASED_UPGRADE.replace('--wait', '')} --set expose.address=${off}`);
      assert.doesNotMatch(await listServices(), /mindmesh-exposed/, off);
    }
  });

  test('undo.sh deletes its copy of the logs', async () => {
    await eu.type(page('undo.sh'));
    await assertRemoved(pair);
  });
});
