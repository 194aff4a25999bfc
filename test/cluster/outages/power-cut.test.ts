import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { NODE, ownCluster } from '../../../scripts/rigs/cluster/cluster.ts';
import { takeDown } from '../../../scripts/rigs/cluster/down.ts';
import { environmentOf, kubectl } from '../../../scripts/rigs/cluster/inside.ts';
import { cutPower, restorePower } from '../../../scripts/rigs/cluster/power.ts';
import { openToolbox } from '../../../scripts/rigs/cluster/toolbox.ts';
import { bringUp } from '../../../scripts/rigs/cluster/up.ts';
import { waitFor } from '../../support/wait-for.ts';
import { loadBashImage } from '../own-images.ts';
import { startInside } from './start-inside.ts';

// Needs its own cluster, because other tests would lose their pods too.
const cluster = ownCluster('-power');
const toolbox = await openToolbox();
const ask = (...args: string[]) => kubectl(cluster, toolbox, args);

before(() => bringUp(cluster, toolbox, new AbortController().signal));
after(() => takeDown(cluster));

test('cluster / power cut / a pod starts again and finds its files', async () => {
  const count = 'echo start >> /work/starts; wc -l < /work/starts; exec sleep infinity';
  const container = {
    name: 'counter',
    image: 'mindmesh.test/busybox:1',
    imagePullPolicy: 'Never',
    command: ['sh', '-c', count],
    volumeMounts: [{ name: 'work', mountPath: '/work' }],
  };
  const spec = { containers: [container], volumes: [{ name: 'work', emptyDir: {} }], terminationGracePeriodSeconds: 0 };
  ask('run', 'counter', '--image=any', `--overrides=${JSON.stringify({ spec })}`);
  const starts = (wanted: string) => waitFor(`start ${wanted}`, () => ask('logs', 'counter').trim() === wanted, 60_000);
  await starts('1');
  await cutPower(cluster);
  await restorePower(cluster, toolbox);
  await starts('2');
  assert.equal(ask('get', 'pod', 'counter', '--output=jsonpath={.status.containerStatuses[0].restartCount}'), '1');
});

test('cluster / power cut / daemons in Pods lose nothing that they answered with 202', {
  timeout: 900_000,
}, async () => {
  const { child: sender, ended, said } = startInside(cluster, toolbox, 'daemons-child.ts');
  assert.equal(await said(), 'they flow');
  await cutPower(cluster);
  await restorePower(cluster, toolbox);
  sender.send('there is power again');
  assert.equal(await said(), 'all done');
  assert.deepEqual(await ended, [0, null]);
});

test('cluster / power cut / agents of a node that does not return start again, and each run ends with one Job', {
  timeout: 900_000,
}, async () => {
  Object.assign(process.env, environmentOf(cluster, toolbox));
  await loadBashImage();
  ask('create', 'namespace', 'driven');
  const jobs = () => ask('get', 'jobs', '--namespace=driven', '--output=jsonpath={.items[*].metadata.name}').split(' ');
  const { ended, said } = startInside(cluster, toolbox, 'driving-child.ts', 'driven');
  assert.equal(await said(), 'at work');
  const first = jobs().sort();
  await cutPower(cluster);
  // Kubernetes does not replace Pods while all nodes of a cluster are silent. There is only one here, so it has to be
  // deleted explicitly.
  ask('delete', 'node', NODE);
  const second = first.map((name) => name.replace(/1$/, '2'));
  await waitFor('other Jobs', () => second.every((name) => jobs().includes(name)), 600_000);
  await restorePower(cluster, toolbox);
  assert.deepEqual(await said(), second);
  // Lost Jobs stay for a while, so that people can examine them.
  assert.deepEqual(jobs().sort(), [...first, ...second].sort());
  assert.deepEqual(await ended, [0, null]);
});
