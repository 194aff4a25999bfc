import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkJob } from '../../../../daemon/adapters/kube/job-invariants.ts';
import { buildContentManifests, buildJobManifest } from '../../../../daemon/adapters/kube/job-manifest.ts';
import { ProxyRouter } from '../../../../daemon/adapters/network/proxy-router.ts';
import { type Environment, readNetwork } from '../../../../daemon/adapters/network/settings.ts';
import { withNetwork } from '../../../../daemon/node/runs/job-network.ts';
import type { JobSpec } from '../../../../roles/ports/runs/jobs.ts';
import { assertGolden } from '../../../support/golden.ts';
import { JOB_SETTINGS, jobOrder } from '../adapters/kube/kube-orders.ts';

const PROXY = 'http://proxy.corp.test:3128';

async function orderWith(variables: Environment, env: JobSpec['env'] = {}): Promise<JobSpec> {
  const settings = readNetwork(variables);
  const resolve = async (host: string) => (host === 'git.corp.test' ? ['10.0.0.9'] : []);
  const routes = new ProxyRouter(settings, { resolve, monotonic: () => 0 });
  const order = jobOrder({ env: { REPO_URL: 'https://git.corp.test/acme/app', ...env }, envFromSecrets: [] });
  const job = await withNetwork(order, {
    settings,
    gatewayUrl: 'http://mindos-orchestrator.ops:8091',
    toolsUrl: 'https://tools.example.test/mcp',
    token: 'token-of-the-run',
    isRemote: true,
    proxyFor: (url) => routes.resolveProxy(url),
  });
  return { ...order, ...job };
}

function manifestsOf(order: JobSpec) {
  const job = buildJobManifest(order, JOB_SETTINGS);
  checkJob(job, order, JOB_SETTINGS);
  return { job, ...buildContentManifests(order, 'the-uid-of-the-job') };
}

test('node / job network / a Job has the proxy and the authorities, and reaches gateway and local git directly', async () => {
  const order = await orderWith({ HTTPS_PROXY: PROXY, HTTP_PROXY: PROXY, NO_PROXY: '.intranet.test' });
  assertGolden('kube/proxied-run', manifestsOf({ ...order, authorities: 'the certificates' }));
});

test('node / job network / for a proxy with a password a Job has the relay, in its Secret', async () => {
  const proxy = PROXY.replace('//', '//alice:sesame@');
  const manifests = manifestsOf(await orderWith({ HTTPS_PROXY: proxy, HTTP_PROXY: proxy }));
  assertGolden('kube/relayed-run', manifests);
  assert.doesNotMatch(JSON.stringify(manifests), /sesame/);
  assert.doesNotMatch(JSON.stringify([manifests.job, manifests.configMap]), /token-of-the-run/);
});

test('node / job network / a proxy on loopback of the node is relayed, too', async () => {
  const { secrets } = await orderWith({ HTTPS_PROXY: 'localhost:3128' });
  assert.equal(secrets.https_proxy, 'http://run:token-of-the-run@mindos-orchestrator.ops:8091');
});

test('node / job network / a run keeps its own proxy, and adds to NO_PROXY', async () => {
  const own = { https_proxy: 'http://own.test:1' };
  assert.deepEqual(await orderWith({ HTTPS_PROXY: PROXY }, own), await orderWith({}, own));
  assert.match(
    (await orderWith({ HTTPS_PROXY: PROXY }, { NO_PROXY: 'a.test' })).env.no_proxy ?? '',
    /^a\.test,localhost,/,
  );
});
