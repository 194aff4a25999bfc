// An operator adds a cluster over a Headscale network, as docs/clusters.md says. Both are behind NAT, so they use the relay.
// Rights and revocation do not depend on the network, so join-by-helm.test.ts tests them.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { routerOf } from '../../../scripts/rigs/cluster/second-cluster.ts';
import { SERVER_URL } from '../../../scripts/rigs/tailnet/headscale-files.ts';
import { Tailnet, tailnetPrograms } from '../../../scripts/rigs/tailnet/tailnet.ts';
import { manual } from '../installs/operator.ts';
import { tailscaleImage } from '../own-images.ts';
import { assertInvestigated, assertRemoved, assertSurvivesDeletion } from './checks.ts';
import { openPair, page, REQUIRED } from './pair.ts';

const pair = await openPair(import.meta.filename);
const {
  home,
  eu,
  standIns: { keys, settings },
} = pair;
const tailnet = await Tailnet.open('-clusters');

describe('cluster / clusters / join over a tailnet', { timeout: 1_800_000 }, () => {
  before(async () => {
    // The relay has no certificate here.
    const archive = await tailscaleImage(await tailnetPrograms(), { TS_DEBUG_USE_DERP_HTTP: 'true' });
    await Promise.all([home, eu].map((site) => site.loadImage(archive)));
    await tailnet.start();
    tailnet.attach(routerOf(home.cluster).name, home.cluster.podNetwork);
  });

  after(() => tailnet.takeDown());

  test('the home cluster is exposed on the tailnet, and at no port of its machine', async () => {
    pair.write('api-key', tailnet.headscale('apikeys', 'create', '--expiration=1h'));
    await home.type('mindmesh org init acme --folder ../acme');
    pair.configure('../acme', keys.home, { ...settings.ops, ...REQUIRED }, settings.agents);
    const options = `--cluster-tools --headscale ${SERVER_URL} --headscale-api-key api-key`;
    await home.type(`${manual('acme --image').trim()} ${options}`);
    const address = await home.type(page('tailscale ip'));
    await home.type(page('--expose-type Tailnet').replace('ADDRESS', address.trim()));
    assert.doesNotMatch(await home.type('kubectl get services --all-namespaces'), /NodePort|LoadBalancer/);
  });

  test('the printed command joins, and ends with an answer of the new cluster', async () => {
    const tags = '--tags=tag:mindmesh-general,tag:org-acme';
    pair.write('auth-key', JSON.parse(tailnet.headscale('preauthkeys', 'create', tags, '--output=json')).key);
    pair.write('eu.yaml', JSON.stringify({ keys: keys.eu, settings: { agents: settings.eu } }));
    const joining = (await pair.invite('helm upgrade')).replace(
      '=FILE',
      `=auth-key --set tailnet.loginServer=${SERVER_URL}`,
    );
    const options = '--values eu.yaml --set settings.agents.tools.kubernetes.enabled=true';
    assert.match(await eu.type(joining.replace('--wait', `--wait ${options}`)), /No cause was found/);
  });

  test('an alert is investigated there, follows its cause into the home cluster, and reaches Slack', () =>
    assertInvestigated(pair));

  test('it survives deleted Pods on both sides', async () => {
    await home.type('kubectl delete pod -n mindmesh-border mindmesh-border-0');
    await assertSurvivesDeletion(pair, eu);
  });

  test('uninstalling deletes its copy of the logs', async () => {
    await eu.type(page('helm uninstall'));
    await assertRemoved(pair);
  });
});
