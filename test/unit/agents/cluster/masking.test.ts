import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClusterMask } from '../../../../agents/cluster/masking/cluster-mask.ts';
import { listPodSecrets } from '../../../../agents/cluster/masking/pod-secrets.ts';
import type { JsonObject } from '../../../../lib/json.ts';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { callTool } from '../../../support/node-tools/call-tool.ts';
import { buildObject, createCluster } from '../../../support/node-tools/cluster.ts';

function buildPod(container: JsonObject, status: JsonObject = {}): JsonObject {
  const volumes = [{ name: 'tls', secret: { secretName: 'webhook-tls' } }];
  return buildObject('api', { spec: { containers: [{ name: 'app', ...container }], volumes }, status });
}

function toEnv(values: Readonly<Record<string, string>>): JsonObject {
  return { env: Object.entries(values).map(([name, value]) => ({ name, value })) };
}

function maskBeside(container: JsonObject, text: string): string {
  const mask = new ClusterMask(maskSecrets);
  mask.learn(listPodSecrets(buildPod(container), []));
  return mask.redact(text);
}

for (const [text, expected] of [
  ['cannot pay with 4111111111111111.', 'cannot pay with [a card number].'],
  ['paid 5555-5555-5555-4444 12/30', 'paid [a card number] 12/30'],
  ['{"card_id":"3782 822463 10005"}', '{"card_id":"[a card number]"}'],
  ['to DE89 3704 0044 0532 0130 00 NOW', 'to [an account number] NOW'],
  ['iban=GB82WEST12345698765432,', 'iban=[an account number],'],
  ['Get "http://10.0.0.7:80/health?k=v&a=b": refused', 'Get "http://10.0.0.7:80/health?[withheld]": refused'],
  ['GET /a?password=Zk81hd72js&u=ada 500', 'GET /a?[withheld] 500'],
  ['host=db password=abc dbname=shop', 'host=db password=[withheld] dbname=shop'],
  ['postgres://app:Zk81hd72js@pg.data.svc:5432', 'postgres://[credentials in an address]@pg.data.svc:5432'],
] as const)
  test(`cluster text / ${text} is masked, and stays so when it is masked again`, () => {
    assert.deepEqual([maskBeside({}, text), maskBeside({}, expected)], [expected, expected]);
  });

test('cluster text / times, ids, sizes and questions stay', () => {
  // Each run of ten numbers has one with a valid checksum.
  const lines = Array.from({ length: 10 }, (_, digit) => [
    `at 179943580012${digit} ms, 179943580012345${digit} µs, 179943580012345678${digit} ns, 2027010819173${digit}`,
    `span_id=411111111111111${digit} {"orderId": "555555555555444${digit}"} size 450359962737049${digit}`,
    `ratio 0.411111111111111${digit}, sha256:ab411111111111111${digit}cd, 461168601842738790${digit}`,
    `uid 41111111-1111-1111-1111-11111111111${digit}, trace DE8937040044053201300${digit}AB12CD34EF`,
  ]).flat();
  const text = [...lines, 'is /data mounted? usePassword=false', 'postgres://app@pg-main.data.svc:5432'].join('\n');
  assert.equal(maskBeside({}, text), text);
});

for (const [place, container, secret] of [
  ['a variable', toEnv({ DB_PASS: 'blue-heron-lamp' }), 'blue-heron-lamp'],
  ['a variable that only may be secret', toEnv({ SIGNING_KEY_BASE: 'f3a9c1d27b' }), 'f3a9c1d27b'],
  ['a URL', toEnv({ DATABASE_URL: 'postgres://app:blue-heron@db/shop' }), 'blue-heron'],
  ['a connection string', toEnv({ DATABASE: 'Host=db;Password=blue-heron;Port=1' }), 'blue-heron'],
  ['an option', { args: ['--verbose', '--db-password', 'blue-heron'] }, 'blue-heron'],
  ['a script', { command: ['sh', '-c', 'PGPASSWORD="blue heron" psql'] }, 'blue heron'],
  ['a probe', { livenessProbe: { httpGet: { httpHeaders: [{ name: 'X-Token', value: 'blue-7' }] } } }, 'blue-7'],
] as const)
  test(`cluster text / a secret in ${place} of a Pod is masked where it comes back`, () => {
    assert.equal(maskBeside(container, `invalid literal: '${secret}'`), "invalid literal: '[withheld]'");
  });

test('cluster text / an ordinary value under a name that suggests a secret is not masked elsewhere', () => {
  const values = {
    USE_TOKEN: 'true',
    POSTGRES_PASSWORD: 'postgres',
    TLS_SECRET: 'webhook-tls',
    API_TOKEN: '/var/run/secrets/token',
    AUTH_URL: 'http://keycloak2024:8080',
    SHIPPING_SERVICE_ADDR: 'shipping:50051',
    ROUTING_KEY: 'orders.created',
    TOKEN_TTL: '86400000',
  };
  const text = `${Object.values(values).join(' and ')} at 1799123456789`;
  assert.equal(maskBeside(toEnv({ ...values, PASSWORD: '123456' }), text), text);
});

test('cluster text / a tool masks the secret of a Pod that it does not show, unless a rule allows it', async () => {
  const conditions = [{ type: 'Ready', status: 'False', message: 'blue-heron was rejected' }];
  const objects = {
    pods: [buildPod(toEnv({ DB_PASSWORD: 'blue-heron' }))],
    'databases.acme.example': [buildObject('main', { status: { conditions } })],
  };
  const list = (showValues: { key: string }[]) =>
    createCluster(objects, { showValues }).call('kube_list', { kind: 'databases' });
  assert.match(await list([]), /\[withheld\] was rejected/);
  assert.match(await list([{ key: 'DB_PASSWORD' }]), /blue-heron was rejected/);
});

test('cluster text / only a general that may read logs gets what a program wrote when it ended', async () => {
  const containerStatuses = [
    { name: 'app', lastState: { terminated: { reason: 'Error', message: 'the end of the log' } } },
    { name: 'proxy', state: { terminated: { reason: 'StartError', message: 'no such executable' } } },
  ];
  const { cluster } = createCluster({ pods: [buildPod({}, { containerStatuses })] });
  const describe = (readsLogs: boolean) =>
    callTool('kube_describe', { kind: 'pods', namespace: 'shop', name: 'api' }, { cluster, readsLogs });
  assert.match(await describe(true), /the end of the log/);
  assert.doesNotMatch(await describe(false), /the end of the log/);
  assert.match(await describe(false), /no such executable/);
});
