import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../../../protocols/errors.ts';
import { callTool } from '../../../support/node-tools/call-tool.ts';
import { createCluster } from '../../../support/node-tools/cluster.ts';

/** No pattern recognises it. */
const MARKER = 'marmalade';
const TOKEN = 'ghp_0123456789abcdefghijABCDEFGHIJ012345';
const TIME = '2026-01-02T03:00:00Z';

function buildMetadata(name: string, more: object = {}) {
  return { name, namespace: 'shop', uid: name, creationTimestamp: TIME, ...more };
}

function buildTemplate(secret: string, container: object = {}) {
  const app = {
    name: 'app',
    image: 'shop:1',
    command: ['/bin/sh', '-c', `login ${secret}`],
    args: [`--dsn=${secret}`, '--requirepass', secret, `-p${secret}`, '--port=8080', '--pin=4711'],
    env: [
      { name: 'DSN', value: secret },
      { name: 'WORKERS', value: '4' },
      { name: 'DOOR_PIN', value: '4711' },
      { name: 'DB', valueFrom: { secretKeyRef: { name: 'database', key: 'password' } } },
    ],
    readinessProbe: { httpGet: { path: `/ready?k=${secret}`, httpHeaders: [{ name: 'X-Key', value: secret }] } },
    livenessProbe: { exec: { command: ['mysqladmin', secret] } },
    resources: { limits: { memory: '64Mi' } },
    ...container,
  };
  const volumes = [
    { name: 'share', csi: { driver: 'smb', volumeAttributes: { login: secret } } },
    { name: 'tls', secret: { secretName: 'certificates' } },
  ];
  const spec = { containers: [app], initContainers: [{ name: 'init', args: [secret] }], volumes };
  return { metadata: { annotations: { 'vault/template': secret } }, spec };
}

const ANNOTATIONS = {
  'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(buildTemplate(MARKER)),
  'kubernetes.io/change-cause': `kubectl set env DSN=${MARKER}`,
};
const DEPLOYMENT = {
  metadata: buildMetadata('shop', { annotations: ANNOTATIONS }),
  spec: { replicas: 2, template: buildTemplate(MARKER) },
  status: { replicas: 3, readyReplicas: 2, unavailableReplicas: 1 },
};
const CRASHING = {
  metadata: buildMetadata('shop-1', { annotations: ANNOTATIONS }),
  spec: buildTemplate(MARKER).spec,
  status: {
    phase: 'Running',
    initContainerStatuses: [{ name: 'init', ready: true, state: { terminated: { exitCode: 0 } } }],
    containerStatuses: [
      {
        name: 'app',
        ready: false,
        restartCount: 4,
        state: { waiting: { reason: 'CrashLoopBackOff' } },
        lastState: { terminated: { reason: 'OOMKilled', exitCode: 137, finishedAt: TIME } },
      },
    ],
  },
};

test('node tools / kubernetes / no value that may be secret is shown, of any kind of object', async () => {
  const objects = {
    pods: [CRASHING],
    'deployments.apps': [DEPLOYMENT],
    'cronjobs.batch': [
      { metadata: buildMetadata('a'), spec: { jobTemplate: { spec: { template: buildTemplate(MARKER) } } } },
    ],
    configmaps: [{ metadata: buildMetadata('a'), data: { dsn: MARKER }, binaryData: { store: MARKER } }],
    'storageclasses.storage.k8s.io': [
      { metadata: { name: 'a' }, parameters: { login: MARKER }, mountOptions: [`pw=${MARKER}`] },
    ],
  };
  const { call } = createCluster(objects);
  for (const [kind, [object]] of Object.entries(objects)) {
    const described = await call('kube_describe', { kind, namespace: 'shop', name: object?.metadata.name });
    assert.match(described, /\[withheld\]/);
    assert.doesNotMatch(described + (await call('kube_list', { kind })), /marmalade|4711/, kind);
  }
  assert.match(await call('kube_list', { kind: 'ConfigMap' }), /keys \[dsn, store\]/);
});

test('node tools / kubernetes / names, references, limits and plain values are shown', async () => {
  const { call } = createCluster({ pods: [CRASHING] });
  const text = await call('kube_describe', { kind: 'Pod', namespace: 'shop', name: 'shop-1' });
  const expected = ['WORKERS, value: 4', '--port=8080', '{name: database, key: password}', 'secretName: certificates'];
  for (const part of [...expected, 'memory: 64Mi', '/ready?', 'OOMKilled'])
    assert.ok(text.includes(part), `${part} in ${text}`);
});

test('node tools / kubernetes / Secrets cannot be named, nor reached through a name', async () => {
  const { call } = createCluster({});
  const refused = [
    call('kube_list', { kind: 'secrets' }),
    call('kube_describe', { kind: 'Secret', namespace: 'shop', name: 'a' }),
    call('kube_describe', { kind: 'pods', namespace: 'shop', name: '../secrets/a' }),
    call('kube_describe', { kind: 'pods', namespace: 'shop/secrets/a?', name: 'a' }),
    call('kube_describe', { kind: 'pods', name: 'a' }),
    call('kube_logs', { namespace: 'shop', pod: '..' }),
  ];
  for (const text of await Promise.all(refused)) assert.match(text, /^Refused: /);
});

test('node tools / kubernetes / the one unhealthy Pod of a thousand comes first', async () => {
  const status = { phase: 'Running', containerStatuses: [{ name: 'app', ready: true }] };
  const healthy = Array.from({ length: 999 }, (_, at) => ({ ...CRASHING, metadata: buildMetadata(`p-${at}`), status }));
  const text = await createCluster({ pods: [...healthy, CRASHING] }).call('kube_list', { kind: 'pods' });
  assert.match(text, /^Only the first \d+ of 1000 lines fit\./);
  assert.match(text, /<<<KUBERNETES \w+\nshop\/shop-1 .* 0\/1 ready.*4 restarts, last ended OOMKilled \(exit 137\)/);
  assert.ok(text.length < 8_300);
});

test('node tools / kubernetes / warnings come first, with the time of either API', async () => {
  const involvedObject = { kind: 'Pod', namespace: 'shop', name: 'shop-1' };
  const events = [
    { type: 'Normal', reason: 'Pulled', lastTimestamp: '2026-01-02T03:09:00Z', involvedObject },
    { type: 'Warning', reason: 'BackOff', lastTimestamp: TIME, count: 7, message: `a\n${TOKEN}`, involvedObject },
    {
      type: 'Warning',
      reason: 'FailedScheduling',
      lastTimestamp: null,
      eventTime: '2026-01-02T03:05:00.1Z',
      involvedObject,
    },
    { type: 'Warning', reason: 'Other', involvedObject: { name: 'pay-1' } },
  ];
  const text = await createCluster({ events }).call('kube_events', { name: 'shop' });
  assert.match(text, /03:05:00Z Warning FailedScheduling .*\n.*BackOff ×7 Pod shop\/shop-1 - a ⏎ \[.*\n.*Pulled/);
  assert.doesNotMatch(text, /Other|ghp_/);
});

test('node tools / kubernetes / a rollout names what changed, also what is withheld', async () => {
  const buildSet = (revision: number, template: object, owner = 'shop') => ({
    metadata: buildMetadata(`shop-${revision}`, {
      annotations: { 'deployment.kubernetes.io/revision': String(revision) },
      ownerReferences: [{ uid: owner }],
    }),
    spec: { replicas: 1, template },
  });
  const changed = { image: 'shop:2', readinessProbe: { httpGet: { path: '/healthz' } } };
  const replicasets = [
    buildSet(9, buildTemplate('old')),
    buildSet(10, buildTemplate(MARKER, changed)),
    buildSet(11, {}, 'other'),
  ];
  const { call } = createCluster({ 'deployments.apps': [DEPLOYMENT], 'replicasets.apps': replicasets });
  const text = await call('kube_rollouts', { namespace: 'shop', name: 'shop' });
  assert.match(text, /1 unavailable.*\nrevision 10 \(created \S+\), 0\/1 ready, shop:2\n/);
  assert.match(text, / spec\.containers\[app\]\.image was shop:1, is shop:2\n/);
  assert.match(text, /env\[DSN\]\.value changed \[withheld\]\n/);
  assert.match(text, /readinessProbe\.httpGet\.path was \/ready\?\[withheld\], is \/healthz\n/);
  assert.doesNotMatch(text, /marmalade|revision 11|WORKERS/);
});

test('node tools / kubernetes / the words of a failure are masked too', async () => {
  const fail = () => Promise.reject(new MeshError('tool-failed', { service: 'Kubernetes', key: '', problem: TOKEN }));
  const cluster = Object.assign(createCluster({}).cluster, { list: fail });
  const answer = callTool('kube_list', { kind: 'pods' }, { cluster });
  await assert.rejects(answer, { code: 'tool-failed', message: /^Kubernetes: \[[\w ]+\]$/ });
});
