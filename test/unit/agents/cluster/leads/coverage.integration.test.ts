import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seeded } from '../../../../fakes/manual-runtime.ts';
import { runLeads } from '../../../../support/node-tools/leads-cluster.ts';
import {
  ago,
  buildApp,
  buildCrash,
  buildCustom,
  buildFailure,
  buildItem,
  buildLog,
  buildNode,
  moveTo,
  withWrite,
} from '../../../../support/node-tools/leads-objects.ts';
import { SEED } from '../../../../support/seeded-data.ts';

const buildMany = (count: number) => Array.from({ length: count }, (_, at) => buildApp(`app${at}`)).flat();

test('leads / coverage / the result counts what it read, and the logs that it left out', async () => {
  const items = [...buildMany(30), buildCustom('Queue', 'orders')];
  const logs = { app29: buildLog('ERROR the pool is empty', 8) };
  const all = await runLeads(items, { logs, maxLogs: Infinity });
  assert.match(all.text, /Deployment shop\/app29 .* the pool is empty” \(49 times since 2026-01-02T02:52:00Z\)/);
  assert.match(all.text, /Examined 91 objects of \d+ kinds, and 30 logs\./);
  assert.ok(all.coverage?.kinds.includes('queues.acme.example'));
  const some = await runLeads(items, { logs });
  assert.deepEqual([some.coverage?.logs, some.unread], [20, []]);
  assert.match(some.text, /Not examined: .*the logs of 10 ready workloads/);
  assert.match((await runLeads(items, { logs, names: ['app29'] })).text, /the pool is empty/);
});

test('leads / coverage / one bad replica is found, and an unrelated failure hides no error', async () => {
  const items = [...buildApp('preview', { container: buildCrash() }), ...buildApp('api', { replicas: 3 })];
  const { leads } = await runLeads(items, { logs: { 'api-x-2': buildLog('"GET /cart HTTP/1.1" 500 12', 5) } });
  assert.deepEqual(leads.map(({ command }) => command).slice(1), ['kubectl -n shop logs api-x-2 -c app']);
});

test('leads / coverage / an earlier restart does not hide what a container logs now', async () => {
  const lastState = { terminated: { reason: 'Error', exitCode: 1, finishedAt: ago(40) } };
  const items = buildApp('api', { container: { restartCount: 1, lastState } });
  const run = async (api: string | [string, number][]) =>
    (await runLeads(items, { logs: { api, previous: 'FATAL no disk' } })).text;
  assert.match(
    await run(buildLog('ERROR the pool is empty', 8)),
    /restarted 1 time; it logs: “ERROR the pool is empty/,
  );
  assert.match(await run('ERROR a client hung up'), /restarted 1 time; it logs: “FATAL no disk/);
});

test('leads / coverage / the failing Pods are read even if the list of Pods ends before them', async () => {
  const items = [...buildApp('web'), ...buildApp('orders', { container: buildCrash() })];
  const { text, unread } = await runLeads(items, {
    logs: { orders: 'FATAL no price list' },
    meddle: (resource, { query }) => (resource === 'pods' && !query?.labelSelector ? 'end' : undefined),
  });
  assert.match(text, /^1\. Deployment shop\/orders .* no price list/);
  assert.match(unread.join(), /^pods \(only some were read: .*etcd has no leader/);
});

test('leads / coverage / an API server that hangs costs 14 seconds, and only what it did not send', async () => {
  const items = buildApp('orders', { container: buildCrash() });
  const all = await runLeads(items, { meddle: () => 'hang' });
  assert.deepEqual([all.isBlind, all.elapsedMs <= 14_000], [true, true]);
  assert.match(all.text, /^Not read: pods, .* more \(Kubernetes did not respond in time\)$/);
  const some = await runLeads(items, { meddle: (each) => (['events', 'logs'].includes(each) ? 'hang' : undefined) });
  assert.deepEqual([some.strong, some.elapsedMs <= 14_000], [['Deployment shop/orders'], true]);
  assert.match(some.unread.join(), /^events \(Kubernetes did not respond in time\),the log of orders/);
});

test('leads / coverage / a failing call is followed only into the namespaces that may be read', async () => {
  const items = [
    ...buildApp('web', { env: { DB_ADDR: 'db.data.svc:80' } }),
    ...moveTo('data', [
      ...buildApp('db', { container: buildCrash() }),
      ...buildApp('other', { container: buildCrash() }),
    ]),
  ];
  const logs = { web: buildLog('ERROR connection refused', 5) };
  assert.deepEqual((await runLeads(items, { logs })).strong, ['Deployment data/db']);
  assert.deepEqual((await runLeads(items)).leads, []);
  const { requests, unread, skipped } = await runLeads(items, { logs, allowed: ['shop'] });
  assert.deepEqual([requests.filter(({ namespace }) => namespace === 'data'), unread], [[], []]);
  assert.match(skipped.join(), /services of data/);
});

const CALLER = buildApp('web', { env: { API_URL: 'http://api' }, spec: { volumes: [{ configMap: { name: 'web' } }] } });
const FAULTS = [
  [/^Deployment shop\/api has 0 of 1/, buildApp('api', { container: buildCrash() })],
  [/^Service shop\/api selects no Pod/, buildApp('api', { service: { selector: { app: 'apo' } } })],
  [
    /^Queue shop\/orders/,
    [
      ...buildApp('api'),
      buildCustom('Queue', 'fine'),
      buildCustom('Queue', 'orders', { status: buildFailure('full') }),
    ],
  ],
  [
    /^ConfigMap shop\/web/,
    [...buildApp('api'), buildItem('configmaps', 'a'), withWrite(buildItem('configmaps', 'web'), 6, 'data.mode')],
  ],
  [
    /^NetworkPolicy shop\/deny/,
    [...buildApp('api'), buildItem('networkpolicies', 'deny', { spec: { policyTypes: ['Ingress'] } })],
  ],
] as const;

test('leads / coverage / whichever read fails, hangs or ends early, the result has the lead or names a gap', async () => {
  const random = seeded(SEED);
  const logs = { web: buildLog('ERROR api:80 timed out', 5) };
  for (const [title, fault] of FAULTS) {
    const items = [...CALLER, ...fault, buildNode('one')];
    const hasLead = ({ leads }: Awaited<ReturnType<typeof runLeads>>) =>
      leads.some((each) => each.isStrong && title.test(each.title));
    const whole = await runLeads(items, { logs });
    assert.deepEqual([hasLead(whole), whole.unread], [true, []], whole.text);
    for (const at of whole.requests.keys()) {
      const mishap = (['fail', 'hang', 'end'] as const)[Math.floor(random() * 3)];
      let count = 0;
      const result = await runLeads(items, { logs, meddle: () => (count++ === at ? mishap : undefined) });
      assert.ok(
        hasLead(result) || result.unread.length > 0,
        `seed ${SEED}, ${mishap} of request ${at}:\n${result.text}`,
      );
    }
  }
});

test('leads / coverage / a kind that fails in one namespace stays a gap although another forbids it', async () => {
  const { unread } = await runLeads([buildCustom('Queue', 'orders')], {
    namespaces: ['shop', 'closed'],
    forbidden: ['queues'],
    meddle: (resource, { namespace }) => (resource === 'queues' && namespace === 'shop' ? 'fail' : undefined),
  });
  assert.match(unread.join(), /^queues\.acme\.example \(.*etcd has no leader/);
});
