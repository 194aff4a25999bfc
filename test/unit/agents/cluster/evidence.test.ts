import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatAddress, listAddresses } from '../../../../agents/cluster/addresses.ts';
import { toClusterError } from '../../../../daemon/adapters/kube/cluster-errors.ts';
import { KubeClusterReader } from '../../../../daemon/adapters/kube/cluster-reader.ts';
import type { JsonObject } from '../../../../lib/json.ts';
import { callTool } from '../../../support/node-tools/call-tool.ts';
import { buildObject, createCluster } from '../../../support/node-tools/cluster.ts';

const CLUSTER_WIDE = { namespace: undefined };
const POD = { kind: 'pod', namespace: 'shop', name: 'web' };
const ago = (minutes: number) => new Date(Date.now() - minutes * 60_000).toISOString();

/** A ready Pod with the container `app`. */
function buildPod(
  name: string,
  parts: Partial<Record<'container' | 'state' | 'spec' | 'status', object>> = {},
): JsonObject {
  return buildObject(name, {
    metadata: { labels: { app: name } },
    spec: { nodeName: 'n1', containers: [{ name: 'app', ...parts.container }], ...parts.spec },
    status: { phase: 'Running', containerStatuses: [{ name: 'app', ready: true, ...parts.state }], ...parts.status },
  });
}

function buildService(name: string, spec: object = {}, namespace = 'shop'): JsonObject {
  return buildObject(name, {
    metadata: { namespace },
    spec: { selector: { app: name }, ports: [{ port: 80 }], ...spec },
  });
}

function list(objects: Record<string, JsonObject[]>, more: object = {}): Promise<string> {
  return createCluster(objects).call('kube_list', { kind: Object.keys(objects)[0], ...more });
}

test('node tools / evidence / a sidecar, a readiness gate and a recent restart make a Pod unhealthy, an old restart does not', async () => {
  const restarted = (minutes: number) => ({
    state: { restartCount: 1, lastState: { terminated: { exitCode: 0, finishedAt: ago(minutes) } } },
  });
  const pods = [
    buildPod('well'),
    buildPod('old', restarted(600)),
    buildPod('recent', restarted(5)),
    buildPod('sidecar', { spec: { initContainers: [{ name: 'proxy', restartPolicy: 'Always' }] } }),
    buildPod('gate', {
      spec: { readinessGates: [{ conditionType: 'lb' }] },
      status: { conditions: [{ type: 'Ready', status: 'False' }] },
    }),
    buildPod('unseen', { spec: { nodeName: undefined }, status: { phase: 'Pending', containerStatuses: [] } }),
  ];
  const text = await list({ pods });
  assert.deepEqual(text.match(/(?<=^shop\/)\w+/gm), ['recent', 'sidecar', 'gate', 'unseen', 'well', 'old']);
  assert.match(text, /1\/2 ready, not ready: proxy.*\n.*not ready: readiness gate lb=unset.*\n.*scheduler .* has not/);
});

test('node tools / evidence / a Service is compared with the ports that its Pods declare, if they declare any', async () => {
  const container = { ports: [{ containerPort: 80, name: 'http' }] };
  const text = await list(
    {
      services: [
        buildService('udp', { ports: [{ port: 80, protocol: 'UDP' }] }),
        buildService('other', { ports: [{ port: 80, targetPort: 81 }] }),
        buildService('right'),
        buildService('silent'),
      ],
      pods: [...['udp', 'other', 'right'].map((name) => buildPod(name, { container })), buildPod('silent')],
    },
    { kind: 'endpoints' },
  );
  assert.deepEqual(text.match(/target port .*/g), [
    'target port 80/UDP (declared: 80 (http))',
    'target port 81 (declared: 80 (http))',
  ]);
});

test('node tools / evidence / no replicas are a problem only if a Service is left without Pods', async () => {
  const build = (app: string) =>
    buildObject(app, { spec: { replicas: 0, template: { metadata: { labels: { app } } } } });
  const text = await list({
    'deployments.apps': ['idle', 'blue', 'cart'].map(build),
    services: [buildService('cart'), buildService('blue')],
    pods: [buildPod('blue')],
  });
  assert.match(
    text,
    /cart .*0\/0 ready, scaled to 0, so the Service cart has no Pod\n.*idle .*ready\n.*blue .*ready\n/,
  );
});

test('node tools / evidence / claims and volumes show what keeps them apart', async () => {
  const claim = buildObject('c', {
    spec: { accessModes: ['ReadWriteMany'], selector: { matchLabels: { disk: 'ssd' } } },
  });
  const volume = buildObject('v', { metadata: { labels: { disk: 'hdd' } }, spec: { accessModes: ['ReadWriteOnce'] } });
  assert.match(await list({ persistentvolumeclaims: [claim] }), /ReadWriteMany, selector \{disk=ssd\}/);
  assert.match(await list({ persistentvolumes: [volume] }), /ReadWriteOnce, labels \{disk=hdd\}/);
});

test('node tools / evidence / an address is compared with the Services, and only what they or a log have is shown', () => {
  const services = [buildService('admin'), buildService('db', { clusterIP: 'None' }, 'data')];
  const describe = (value: string, logs: string[] = [], name = 'SHIPPING_ADDR') =>
    listAddresses({ containers: [{ name: 'app', env: [{ name, value }] }] }, 'shop', services)
      .map((address) => formatAddress(address, logs).replace(/^variable \w+ |of container app /g, ''))
      .join();
  const missing = 'looks like an address, but names no Service';
  assert.equal(describe('root:12345'), missing);
  assert.equal(describe('root:12345', ['root:123456', 'user root, order 12345']), missing);
  assert.equal(describe('gone.data:6379'), missing);
  assert.equal(describe('cache:6379', ['dial tcp cache:6379: refused']), `(cache:6379) ${missing}`);
  assert.equal(describe('admin:12345'), 'names the Service shop/admin, but none of its ports (80)');
  assert.equal(describe('http://me:pw@admin.shop.svc.cluster.local/a?b'), 'names the Service shop/admin, port 80');
  assert.equal(describe('jdbc:mysql://db-0.db.data.svc:3306/orders'), 'names the Service data/db');
  const others = [
    'example.com:443',
    '10.0.0.1:80',
    'localhost:80',
    'a.unread.svc:80',
    's3://bucket',
    'x://admin:80/a@b',
  ];
  for (const value of others) assert.equal(describe(value), '', value);
  assert.equal(describe('admin:80', [], 'DB_PASSWORD'), '');
});

test('node tools / evidence / a description checks addresses only against Services that could be read', async () => {
  const objects = { pods: [buildPod('web', { container: { env: [{ name: 'LOGIN', value: 'admin:12345' }] } })] };
  const text = await createCluster(objects).call('kube_describe', POD);
  assert.match(text, /variable LOGIN of container app .* names no Service/);
  assert.doesNotMatch(text, /admin|:12345/);
  assert.doesNotMatch(
    await createCluster(objects, { forbidden: ['services'] }).call('kube_describe', POD),
    /no Service/,
  );
});

test('node tools / evidence / many variables do not displace the limits, and can be read on their own', async () => {
  const env = Array.from({ length: 90 }, (_, at) => ({
    name: `A_RATHER_LONG_NAME_OF_THE_SETTING_${at}`,
    value: 'hidden',
  }));
  const { call } = createCluster({
    pods: [buildPod('web', { container: { env, resources: { limits: { memory: '256Mi' } } } })],
  });
  assert.match(await call('kube_describe', POD), /70 more: pass field=env.*256Mi/s);
  const rest = await call('kube_describe', { ...POD, field: 'env', line: 22 });
  assert.match(rest, /SETTING_20\].*SETTING_89\]/s);
  assert.doesNotMatch(rest, /hidden|SETTING_19/);
});

test('node tools / evidence / a long file can be read on, if its value is allowed', async () => {
  const file = Array.from({ length: 200 }, (_, at) => `route ${at + 1}`).join('\n');
  const objects = { configmaps: [buildObject('web', { data: { 'routes.yaml': file } })] };
  const { call } = createCluster(objects, { showValues: [{ namespace: 'shop' }] });
  const [map, rest] = [
    { ...POD, kind: 'configmap' },
    { field: 'routes.yaml', line: 82 },
  ];
  assert.match(await call('kube_describe', map), /route 81\n.*119 more lines: pass field=routes.yaml and line=82/);
  assert.match(await call('kube_describe', { ...map, ...rest }), /KUBERNETES \w+\n {2}\| route 82\n.*route 200/s);
  assert.doesNotMatch(await createCluster(objects).call('kube_describe', { ...map, field: rest.field }), /route 1/);
});

test('node tools / evidence / events of Pods that are healthy or gone are folded', async () => {
  const warn = (name: string, minutes: number) =>
    buildObject(name, {
      type: 'Warning',
      reason: 'Unhealthy',
      lastTimestamp: ago(minutes),
      involvedObject: { kind: 'Pod', namespace: 'shop', name },
    });
  const status = { conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: ago(20) }] };
  const { call } = createCluster({
    pods: [buildPod('broken', { state: { ready: false } }), buildPod('slow', { status }), buildPod('well', { status })],
    events: [
      warn('broken', 50),
      warn('slow', 10),
      warn('well', 30),
      ...Array.from({ length: 99 }, (_, at) => warn(`gone-${at}`, 1)),
    ],
  });
  assert.match(
    await call('kube_events', {}),
    /shop\/slow.*\n.*shop\/broken.*\nWarnings Unhealthy of 100 healthy or gone Pods .*\nKUBE/,
  );
  assert.match(await call('kube_events', { name: 'well' }), /healthy or gone.*shop\/well/);
});

test('node tools / evidence / the survey of rollouts omits no Deployment without replicas', async () => {
  const sets = Array.from({ length: 30 }, (_, at) =>
    buildObject(`set-${at}`, {
      metadata: { ownerReferences: [{ kind: 'Deployment', name: `app-${at}` }] },
      spec: { replicas: at === 29 ? 0 : 1 },
      status: { readyReplicas: at === 29 ? 0 : 1 },
    }),
  );
  assert.match(
    await createCluster({ 'replicasets.apps': sets }).call('kube_rollouts', {}),
    /app-24 .*\n.*app-29 .*0\/0/,
  );
});

test('node tools / evidence / Pods and nodes show their use of CPU and memory beside their bounds', async () => {
  const container = { resources: { requests: { cpu: '100m' }, limits: { cpu: '0.2', memory: '128Mi' } } };
  const measure = (name: string, cpu: string) =>
    buildObject(name, { containers: [{ name: 'app', usage: { cpu, memory: '65536Ki' } }] });
  const { call } = createCluster({
    pods: [
      buildPod('idle', { container }),
      buildPod('web', { container }),
      buildPod('far', { spec: { nodeName: 'n2' } }),
    ],
    nodes: [buildObject('n1', { metadata: CLUSTER_WIDE, status: { allocatable: { cpu: '2', memory: '1Gi' } } })],
    'pods.metrics.k8s.io': [measure('idle', '2000u'), measure('web', '198000000n')],
    'nodes.metrics.k8s.io': [buildObject('n1', { metadata: CLUSTER_WIDE, usage: { cpu: '1', memory: '256Mi' } })],
  });
  assert.match(
    await call('kube_list', { kind: 'pods', node: 'n1' }),
    /web .*uses cpu 198m \(198% of request 100m, 99% of limit 200m\)\n.*idle .*uses cpu 2m, memory 64Mi\nKUBE/,
  );
  assert.match(await call('kube_describe', POD), /container app uses memory 64Mi \(50% of limit 128Mi\)/);
  assert.match(
    await call('kube_describe', { kind: 'node', name: 'n1' }),
    /uses cpu 1000m \(50% of allocatable 2000m\).*\nruns 2 Pods .* requests of cpu 200m \(10% /,
  );
});

test('node tools / evidence / without metrics, Pods are listed with the reason', async () => {
  for (const [status, reason] of [
    [403, /update or bind the role/],
    [404, /no metrics API/],
    [503, /metrics.k8s.io failed/],
  ] as const) {
    const read = async ({ resource }: { resource: unknown }) => {
      if (JSON.stringify(resource).includes('metrics')) throw toClusterError('GET', status, '');
      return { metadata: {}, items: [buildPod('web')] };
    };
    const cluster = new KubeClusterReader(
      { namespaces: [] },
      { connect: async () => ({ read, stream: () => assert.fail() }) },
    );
    assert.match(
      await callTool('kube_list', { kind: 'pods' }, { cluster }),
      new RegExp(`${reason.source}.*shop/web`, 's'),
    );
  }
});
