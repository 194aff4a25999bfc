import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../lib/json.ts';
import type { ValueRule } from '../../../../roles/ports/node-tools.ts';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { buildObject, createCluster } from '../../../support/node-tools/cluster.ts';

/** No pattern recognises it. */
const MARKER = 'marmalade';
const TOKEN = 'ghp_0123456789abcdefghijABCDEFGHIJ012345';
const KEY_LINE = 'MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQC7VJTUt9Us8cKj';
const LAST_APPLIED = { 'kubectl.kubernetes.io/last-applied-configuration': MARKER };

const SETTINGS = buildObject('a', {
  metadata: { annotations: { ...LAST_APPLIED, 'example.org/body-size': '8m', 'example.org/team': 'blue' } },
  data: {
    THREADS: '3',
    DOOR_PIN: '4711',
    QUEUE_HOST: 'queue.internal',
    AUTH_URL: 'login.internal',
    DB_PASSWORD: MARKER,
    'app.conf': `listen 80\nhook ${TOKEN}\n-----BEGIN PRIVATE KEY-----\n${KEY_LINE}\nabc\n-----END PRIVATE KEY-----\n`,
  },
  binaryData: { store: MARKER },
});

function describeSettings(...showValues: ValueRule[]): Promise<string> {
  const { call } = createCluster({ configmaps: [SETTINGS] }, { showValues });
  return call('kube_describe', { kind: 'configmaps', namespace: 'shop', name: 'a' });
}

test('node tools / values / ConfigMaps and annotations show plain values, and name the setting for the rest', async () => {
  const text = await describeSettings({ namespace: 'other' }, { namespace: 'shop', kind: 'Pod' });
  assert.match(text, /tools\.kubernetes\.showValues.*THREADS: 3.*body-size: 8m/s);
  assert.doesNotMatch(text, /4711|internal|marmalade|listen|blue/);
});

test('node tools / values / a withheld password looks like any withheld value', async () => {
  assert.match(await describeSettings(), /DB_PASSWORD: \[withheld\]/);
  const containers = [{ args: [`--password=${MARKER}`, `--api-key=${MARKER}`] }];
  const pod = await describeInOpenNamespace('pods', { spec: { containers } });
  assert.match(pod, /\[--password=\[withheld\], --api-key=\[withheld\]\]/);
  assert.doesNotMatch(maskSecrets(`password=[withheld]${MARKER}`), /marmalade/);
});

test('node tools / values / a kind that suggests secrets is shown only by a rule that names it or its group', async () => {
  const kind = 'clustersecrets.example.org';
  const objects = { [kind]: [buildObject('a', { data: { DB_HOST: MARKER } })] };
  const read = (...showValues: ValueRule[]) =>
    createCluster(objects, { showValues }).call('kube_describe', { kind, namespace: 'shop', name: 'a' });
  assert.match(await read({ namespace: 'shop' }, { key: '*_HOST' }, { kind: '*' }), /DB_HOST: \[withheld\]/);
  assert.match(await read({ kind: '*.example.org' }), /DB_HOST: marmalade/);
});

test('node tools / values / a namespace allows all but suspicious keys, masked by format', async () => {
  const text = await describeSettings({ namespace: 'sh*' });
  assert.match(text, /queue\.internal.*app\.conf: listen 80\n {2}\| hook \[.*team: blue/s);
  assert.doesNotMatch(text, /4711|login|marmalade|ghp_|MIIE|\| abc/);
});

test('node tools / values / a key is allowed by a pattern, a suspicious one only by its name', async () => {
  const text = await describeSettings({ key: '*_HOST' }, { key: '*team' }, { key: 'DB_*' }, { key: 'AUTH_URL' });
  assert.match(text, /queue\.internal.*login\.internal.*team: blue/s);
  assert.doesNotMatch(text, /marmalade|listen/);
});

test('node tools / values / a rollout shows allowed values, and never a password among arguments', async () => {
  const buildSet = (revision: number, host: string) => {
    const secret = MARKER + revision;
    const args = ['--upstream', host, '--requirepass', secret, `-p${secret}`, '-p', secret, `--token=${secret}`];
    const containers = [{ name: 'app', args, env: [{ name: 'QUEUE_HOST', value: host }] }];
    return buildObject(`a-${revision}`, {
      metadata: {
        annotations: { 'deployment.kubernetes.io/revision': `${revision}` },
        ownerReferences: [{ uid: 'u' }],
      },
      spec: { template: { metadata: { annotations: { 'example.org/port': `${revision}0` } }, spec: { containers } } },
    });
  };
  const objects = {
    'deployments.apps': [buildObject('a', { metadata: { uid: 'u' } })],
    'replicasets.apps': [buildSet(1, 'old.internal'), buildSet(2, 'new.internal')],
  };
  const read = (showValues: ValueRule[]) =>
    createCluster(objects, { showValues }).call('kube_rollouts', { namespace: 'shop', name: 'a' });
  const [withheld, allowed] = [await read([]), await read([{ namespace: 'shop' }])];
  assert.match(withheld, /showValues.*port was 10, is 20.*QUEUE_HOST\]\.value changed/s);
  assert.doesNotMatch(withheld, /internal/);
  assert.match(allowed, /is \[--upstream, new\.internal,.*value was old\.internal, is new\.internal/s);
  assert.doesNotMatch(withheld + allowed, /marmalade/);
});

test('node tools / values / a custom resource shows its state, and its specification only if allowed', async () => {
  const spec = {
    source: { revision: 'v7', parameters: [{ name: 'db.password', value: MARKER }] },
    credentials: { login: MARKER },
    tokenSecretRef: { name: 'forge', key: 'of-forge' },
    replicas: 31,
  };
  const application = buildObject('a', {
    kind: 'Application',
    metadata: { annotations: LAST_APPLIED, labels: { team: 'blue' }, ownerReferences: [{ kind: 'Set', name: 'all' }] },
    spec,
    stringData: 'v7',
    status: {
      health: { status: 'Degraded' },
      sync: { status: 'Synced', comparedTo: spec.source },
      reconciledAt: '2026-01-02T04:00:00Z',
      conditions: [{ type: 'Ready', status: 'False', reason: 'Failed', message: 'no chart', input: MARKER }],
    },
  });
  const objects = {
    'applications.argoproj.io': [
      buildObject('fine', { status: { conditions: [{ type: 'Issuing', status: 'False' }] } }),
      application,
    ],
    events: [buildObject('e', { involvedObject: { kind: 'Application', name: 'a' }, message: 'sync failed' })],
  };
  const read = (showValues: ValueRule[]) =>
    createCluster(objects, { showValues }).call('kube_describe', { kind: 'application', namespace: 'shop', name: 'a' });
  const [withheld, allowed] = [await read([]), await read([{ kind: '*.argoproj.io' }])];
  assert.match(withheld, /health\.status Degraded.*Ready=False \(Failed: no chart\), owned by Set all\n.*sync failed/);
  assert.match(withheld, /source: \[withheld\].*reconciledAt: 2026.*team: blue/s);
  assert.doesNotMatch(withheld, /v7|of-forge|replicas: 31/);
  assert.match(allowed, /revision: v7.*name: forge, key: of-forge/s);
  const list = await createCluster(objects).call('kube_list', { kind: 'applications' });
  assert.match(list, /shop\/a .*\nshop\/fine .* Issuing=False/);
  assert.doesNotMatch(withheld + allowed + list, /marmalade/);
});

const SECRET_ARGUMENTS = [
  ...['--db_password', '-password', '--s3-secret', '--clientSecret', '-a', 'AUTH'].map((option) => [option, MARKER]),
  ...['-p=', '-a=', '-p', '--db_password=', 'mysql -p'].map((start) => [start + MARKER]),
];

function describeInOpenNamespace(kind: string, fields: JsonObject): Promise<string> {
  const { call } = createCluster({ [kind]: [buildObject('a', fields)] }, { showValues: [{ namespace: 'shop' }] });
  return call('kube_describe', { kind, namespace: 'shop', name: 'a' });
}

test('node tools / values / a broad rule shows no argument that may be a password, in any kind', async () => {
  for (const secret of SECRET_ARGUMENTS) {
    const args = ['--host', 'db.internal', ...secret];
    const texts = [
      await describeInOpenNamespace('pods', { spec: { containers: [{ args }] } }),
      await describeInOpenNamespace('rollouts.argoproj.io', {
        spec: { a: { args }, flags: args, command: args.join(' ') },
      }),
    ];
    for (const text of texts) {
      assert.match(text, /--host, db\.internal/);
      assert.doesNotMatch(text, /marmalade/, secret.join(' '));
    }
  }
});

test('node tools / values / a broad rule shows no quoted manifest, binary data or password of a pair', async () => {
  const config = [
    { key: 'DB_PASSWORD', value: MARKER },
    { name: 'token', stringValue: MARKER },
    { key: 'DB_HOST', value: 'db.internal' },
  ];
  const binaryData = { store: MARKER };
  const data = { template: { metadata: { annotations: LAST_APPLIED }, binaryData }, config };
  const text = await describeInOpenNamespace('controllerrevisions.apps', { data, binaryData });
  assert.match(text, /key: DB_HOST, value: db\.internal/);
  assert.doesNotMatch(text, /marmalade/);
});

test('node tools / values / headers of routes and URLs of webhooks are withheld', async () => {
  const filters = [{ requestHeaderModifier: { set: [{ name: 'X-Origin', value: MARKER }] } }];
  const clientConfig = { url: `https://hooks.example.org/${MARKER}`, caBundle: MARKER };
  const objects = {
    'httproutes.gateway.networking.k8s.io': [buildObject('a', { spec: { rules: [{ filters }] } })],
    'mutatingwebhookconfigurations.admissionregistration.k8s.io': [buildObject('a', { webhooks: [{ clientConfig }] })],
  };
  for (const kind of Object.keys(objects)) {
    const text = await createCluster(objects).call('kube_describe', { kind, namespace: 'shop', name: 'a' });
    assert.match(text, /X-Origin|hooks\.example\.org/);
    assert.doesNotMatch(text, /marmalade/);
  }
});
