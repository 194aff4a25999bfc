import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ownCluster } from '../../../scripts/rigs/cluster/cluster.ts';
import { takeDown } from '../../../scripts/rigs/cluster/down.ts';
import { environmentOf, kubectl } from '../../../scripts/rigs/cluster/inside.ts';
import { killComponent } from '../../../scripts/rigs/cluster/power.ts';
import { startComponent } from '../../../scripts/rigs/cluster/start-component.ts';
import { openToolbox } from '../../../scripts/rigs/cluster/toolbox.ts';
import { bringUp } from '../../../scripts/rigs/cluster/up.ts';
import { waitFor } from '../../support/wait-for.ts';
import { loadBashImage } from '../own-images.ts';
import { startInside } from './start-inside.ts';

// Needs its own cluster, because other tests would lose their server too.
const cluster = ownCluster('-api');
const toolbox = await openToolbox();
const ask = (...args: string[]) => kubectl(cluster, toolbox, args);
const PATIENCE_MS = 180_000;

before(async () => {
  await bringUp(cluster, toolbox, new AbortController().signal);
  Object.assign(process.env, environmentOf(cluster, toolbox));
  await loadBashImage();
});
after(() => takeDown(cluster));

test('cluster / API server / jobs are followed to their end across a restart, and new ones are created', async () => {
  ask('create', 'namespace', 'watched');
  const { child: watcher, ended, said } = startInside(cluster, toolbox, 'watching-child.ts', 'watched');
  assert.equal(await said(), 'begun');
  await killComponent(cluster, 'kube-apiserver');
  watcher.send('it is down');
  assert.equal(await said(), 'refused');
  startComponent(cluster, toolbox, 'kube-apiserver');
  watcher.send('it is up');
  assert.equal(await said(), 'all seen');
  assert.deepEqual(await ended, [0, null]);
});

test('cluster / API server / each run still has one Job and ends if the server has forgotten the state that a paused controller knew', async () => {
  ask('create', 'namespace', 'driven');
  const path = '/apis/batch/v1/namespaces/driven/jobs';
  const jobs = () => {
    const { items } = JSON.parse(ask('get', `--raw=${path}`));
    return items.map(({ metadata }: { metadata: { name: string } }) => metadata.name).sort();
  };
  const { child: controller, ended, said } = startInside(cluster, toolbox, 'driving-child.ts', 'driven');
  assert.equal(await said(), 'at work');
  controller.kill('SIGSTOP');
  const { resourceVersion } = JSON.parse(ask('get', `--raw=${path}`)).metadata;
  // After its next start the server remembers nothing before this point.
  ask('create', 'configmap', 'news', '--namespace=driven');
  await killComponent(cluster, 'kube-apiserver');
  startComponent(cluster, toolbox, 'kube-apiserver');
  await waitFor('the API server', () => ask('get', '--raw=/readyz'), PATIENCE_MS);
  const [lost = '', ...others] = jobs();
  ask('delete', 'job', lost, '--namespace=driven');
  const ends = others.map((job: string) => `job/${job}`);
  ask('wait', '--for=condition=Complete', `--timeout=${PATIENCE_MS}ms`, '--namespace=driven', ...ends);
  assert.match(ask('get', `--raw=${path}?watch=1&timeoutSeconds=1&resourceVersion=${resourceVersion}`), /"code":410/);
  controller.kill('SIGCONT');
  const expected = [lost.replace(/1$/, '2'), ...others].sort();
  assert.deepEqual(await said(), expected);
  assert.deepEqual(jobs(), expected);
  assert.deepEqual(await ended, [0, null]);
});
