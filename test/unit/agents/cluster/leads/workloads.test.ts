import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runLeads } from '../../../../support/node-tools/leads-cluster.ts';
import {
  ago,
  buildApp,
  buildCrash,
  buildItem,
  buildNode,
  buildWarning,
} from '../../../../support/node-tools/leads-objects.ts';

const CRASH = { container: buildCrash() };
const UNREADY = { container: { ready: false } };

function buildUnscheduled(message?: string) {
  const conditions = message ? [{ type: 'PodScheduled', status: 'False', message }] : [];
  return { spec: { nodeName: undefined }, status: { phase: 'Pending', conditions } };
}

function buildJob(name: string, minutes: number, type: string, owner?: string) {
  return buildItem('jobs', name, {
    metadata: { creationTimestamp: ago(minutes), ownerReferences: owner && [{ kind: 'CronJob', name: owner }] },
    status: { conditions: [{ type, status: 'True', reason: 'DeadlineExceeded', lastTransitionTime: ago(minutes) }] },
  });
}

test('leads / what healthy namespaces have is no strong lead, also for a named workload', async () => {
  const restart = { restartCount: 1, lastState: { terminated: { reason: 'Error', exitCode: 1, finishedAt: ago(40) } } };
  const ports = [80, 9090].map((port) => ({ port, targetPort: port === 80 ? 8080 : 'metrics' }));
  const limited = { conditions: [{ type: 'ScalingLimited', status: 'True', reason: 'TooFewReplicas' }] };
  const items = [
    ...buildApp('web', { env: { OLD_ADDR: 'retired:80' }, container: restart, service: { ports } }),
    ...buildApp('idle', { replicas: 0 }),
    ...buildApp('noisy'),
    buildItem('services', 'unused', { spec: { selector: { app: 'gone' } } }),
    buildItem('horizontalpodautoscalers', 'web', { status: limited }),
    buildItem('persistentvolumeclaims', 'spare', { status: { phase: 'Pending' } }),
    buildItem('cronjobs', 'backup'),
    buildJob('backup-1', 120, 'Failed', 'backup'),
    buildJob('backup-2', 60, 'Complete', 'backup'),
    buildItem('cronjobs', 'retired', { spec: { suspend: true } }),
    buildJob('retired-1', 10_000, 'Failed', 'retired'),
    buildJob('import', 10_000, 'Failed'),
    buildJob('migrate-1', 5, 'Failed'),
    buildJob('migrate-2', 3, 'Complete'),
    buildItem('pods', 'debug', { status: { phase: 'Failed', conditions: [{ lastTransitionTime: ago(1) }] } }),
    buildNode('one'),
    buildNode('elsewhere', 'Unknown'),
  ];
  for (const names of [[], ['web']]) {
    const { strong, text } = await runLeads(items, { names, logs: { noisy: 'ERROR client hung up' } });
    assert.deepEqual(strong, []);
    assert.match(text, /^No strong lead was found in the namespace shop\./);
  }
  assert.deepEqual((await runLeads(items, { names: ['import'] })).strong, ['Job shop/import']);
});

test('leads / a crash has its error line in the title, and the command that shows it', async () => {
  const { leads } = await runLeads([...buildApp('web'), ...buildApp('orders', CRASH)], {
    logs: { orders: 'FATAL no price list for ada@example.org' },
  });
  assert.equal(
    leads[0]?.title,
    'Deployment shop/orders has 0 of 1 Pod ready: container app ended with Error (exit 1) and restarted 5 times; it logs: “FATAL no price list for [address]” (once, 60 s ago).',
  );
  assert.equal(leads[0].command, 'kubectl -n shop logs orders-x-0 -c app --previous');
});

test('leads / a container that its probe stops is explained by the probe', async () => {
  const warning = buildWarning('Pod', 'orders-x-0', 'Unhealthy', 'Liveness probe failed: port 81 refused');
  const { leads } = await runLeads([...buildApp('orders', CRASH), warning], { logs: { orders: 'ERROR no tracing' } });
  assert.match(leads[0]?.title ?? '', /restarted 5 times: “Liveness probe failed: port 81 refused”\.$/);
});

test('leads / without the right to read logs, none is requested', async () => {
  const { strong, requests } = await runLeads(buildApp('orders', CRASH), { readsLogs: false });
  assert.deepEqual(strong, ['Deployment shop/orders']);
  assert.ok(requests.every(({ part }) => part === undefined));
});

test('leads / a dead node, a scheduler, a quota and a claim each replace the workloads that they stop', async () => {
  const run = async (...items: Parameters<typeof runLeads>[0]) => (await runLeads(items, { names: ['a'] })).strong;
  assert.deepEqual(await run(...buildApp('a', UNREADY), ...buildApp('b', UNREADY), buildNode('one', 'Unknown')), [
    'Node one',
  ]);
  assert.deepEqual(await run(...buildApp('a', buildUnscheduled()), ...buildApp('b', buildUnscheduled())), [
    'Scheduler default-scheduler',
  ]);
  const withoutPods = buildApp('a', UNREADY).filter(([resource]) => resource !== 'pods');
  const refusal = buildWarning('ReplicaSet', 'a-x', 'FailedCreate', 'Error creating: exceeded quota: small, used: 2');
  assert.deepEqual(await run(...withoutPods, refusal, buildItem('resourcequotas', 'small')), [
    'ResourceQuota shop/small',
  ]);

  const claim = buildItem('persistentvolumeclaims', 'data', { status: { phase: 'Pending' } });
  const spec = { nodeName: undefined, volumes: [{ persistentVolumeClaim: { claimName: 'data' } }] };
  const buildUser = (message: string) => buildApp('a', { ...buildUnscheduled(message), spec });
  assert.deepEqual(await run(...buildUser('pod has unbound PersistentVolumeClaims'), claim), [
    'PersistentVolumeClaim shop/data',
  ]);
  assert.deepEqual(await run(...buildUser('1 Insufficient cpu'), claim), ['Deployment shop/a']);
});

test('leads / a dependency that is down comes before its caller, unless the caller has a fault of its own', async () => {
  const run = async (container: object) => {
    const web = buildApp('web', { container: { ...container }, env: { DB_ADDR: 'db:80' } });
    const items = [...buildApp('other', CRASH), ...web, ...buildApp('db', CRASH)];
    return (await runLeads(items, { names: ['web-old-deleted'] })).strong.map((object) => object.split('/')[1]);
  };
  assert.deepEqual(await run(buildCrash()), ['db', 'web', 'other']);
  assert.deepEqual(await run(buildCrash('OOMKilled')), ['web', 'db', 'other']);
});

test('leads / the errors of the named workload come before a failure that nothing connects to it', async () => {
  const run = async (env: Record<string, string>) => {
    const items = [...buildApp('db', CRASH), ...buildApp('web', { env }), ...buildApp('api', { env: { DB: 'db:80' } })];
    const { leads } = await runLeads(items, { names: ['web'], logs: { web: 'ERROR 500 POST /pay' } });
    return leads.map(({ object }) => object.split('/')[1]);
  };
  assert.deepEqual(await run({}), ['web', 'db']);
  assert.deepEqual(await run({ API_URL: 'http://api' }), ['db', 'web']);
});

test('leads / a mismatch is strong only if a recent error supports it', async () => {
  const web = buildApp('web', { env: { DB_ADDR: 'db:80' } });
  const mismatches = [
    [buildApp('db', { replicas: 0 }), /^Deployment shop\/db is scaled to 0/],
    [
      buildApp('db', { service: { ports: [{ port: 80, targetPort: 81 }] } }),
      /^Service shop\/db .* 81 \(declared: 8080/,
    ],
    [buildApp('db', { service: { ports: [{ port: 5, targetPort: 8080 }] } }), /DB_ADDR .* none of its ports \(5\)/],
    [[], /DB_ADDR .* names no Service/],
  ] as const;
  for (const [db, title] of mismatches) {
    const run = (minutes: number) =>
      runLeads([...web, ...db], { logs: { web: [['ERROR dial db: refused', minutes]] } });
    const [first] = (await run(1)).leads;
    assert.match(first?.title ?? '', title);
    assert.equal(first?.isStrong, true);
    assert.deepEqual((await run(120)).strong, []);
  }
});

test('leads / omitted nodes are counted, so that nobody concludes that none fits', async () => {
  const nodes = Array.from({ length: 9 }, (_, at) => buildNode(`node${at}`));
  const { text } = await runLeads([...buildApp('a', buildUnscheduled('9 Insufficient cpu')), ...nodes]);
  assert.match(text, /Only 4 of 9 nodes are shown/);
});

test('leads / a Service with a wrong selector is compared with the workload of its name', async () => {
  const { leads } = await runLeads(buildApp('web', { service: { selector: { app: 'wbe' } } }));
  assert.match(leads[0]?.title ?? '', /^Service shop\/web selects no Pod with app=wbe, .* which has app=web\.$/);
  assert.equal(leads[0]?.isStrong, true);
});

test('leads / an alert about a node does not blame what fails on another', async () => {
  const items = [...buildApp('orders', CRASH), buildNode('one'), buildNode('two')];
  const { strong, leads } = await runLeads(items, { namespaces: [], names: ['two'] });
  assert.deepEqual([strong, leads[0]?.title], [[], 'Node two is ready.']);
  assert.deepEqual((await runLeads(items, { namespaces: [] })).strong, ['Deployment shop/orders']);
});

test('leads / no withheld value and no secret of a log appears', async () => {
  const token = 'ghp_0123456789abcdefghijABCDEFGHIJ012345';
  const env = { LOGIN: 'admin:12345', DB_URL: 'postgres://ada:marmalade@gone:5432/x' };
  const livenessProbe = { exec: { command: ['check', '--password=marmalade'] } };
  const containers = [
    { name: 'app', livenessProbe, env: Object.entries(env).map(([name, value]) => ({ name, value })) },
  ];
  const items = [...buildApp('orders', { ...CRASH, spec: { containers } }), ...buildApp('admin')];
  const { text } = await runLeads(items, { logs: { orders: `ERROR gone rejected ${token}` } });
  assert.match(text, /variable LOGIN/);
  assert.match(text, /livenessProbe/);
  assert.doesNotMatch(text, /12345|marmalade|ghp_0/);
});

test('leads / what is forbidden is named once, and nothing is concluded from its absence', async () => {
  const some = await runLeads(buildApp('orders', CRASH), { forbidden: ['nodes', 'persistentvolumes'] });
  assert.deepEqual([some.strong, some.isBlind], [['Deployment shop/orders'], false]);
  assert.deepEqual([some.unread, some.skipped[0]], [[], 'nodes, persistentvolumes (forbidden)']);
  const waiting = await runLeads(buildApp('orders', buildUnscheduled('1 Insufficient cpu')), { forbidden: ['nodes'] });
  assert.deepEqual(waiting.unread, ['nodes (forbidden)']);
  const blind = await runLeads(buildApp('orders'), { forbidden: ['pods'] });
  assert.deepEqual([blind.isBlind, blind.text], [true, 'Not read: pods (forbidden for reader)']);
});

test('leads / for 1 000 Pods with 300 failing, the text stays short and only paging adds requests', async () => {
  const run = async (apps: number, replicas: number) => {
    const names = Array.from({ length: apps }, (_, at) => `app${at}`);
    const logs = Object.fromEntries(names.map((name) => [name, `ERROR ${'connection refused '.repeat(100)}`]));
    const items = names.flatMap((name, at) => buildApp(name, { replicas, ...(at < 0.3 * apps && CRASH) }));
    const { text, omitted, requests } = await runLeads(items, { logs });
    return { text, omitted, firstPages: requests.filter(({ query }) => query?.continue === undefined).length };
  };
  const [small, large] = [await run(40, 1), await run(500, 2)];
  // Names and numbers take about three characters for each token.
  assert.ok(large.text.length < 6_000, `${large.text.length} characters`);
  assert.match(large.text, /142 less likely leads are not shown/);
  assert.equal(large.omitted, 142);
  assert.equal(large.firstPages, small.firstPages);
});

test('leads / evictions count although their Pods are gone, and are strong if they repeat', async () => {
  const evict = (pod: string) => buildWarning('Pod', pod, 'Evicted', 'the volume logs is full');
  const items = [...buildApp('web'), evict('web-6c698f987b-5tn6p'), evict('web-admin-6c698f987b-lrbnv')];
  assert.match(
    (await runLeads(items)).text,
    /\(weak\) Deployment shop\/web .* 1 Pod was evicted: the volume logs is full/,
  );
  assert.deepEqual((await runLeads([...items, evict('web-6c698f987b-mdn7m')])).strong, ['Deployment shop/web']);
});

test('leads / a title quotes the message of an error, without its times and ids, and not the line of the request', async () => {
  const lines = [
    '{"time":1799425709007,"pid":1,"level":"error","err":"no price list","req_id":"a0085"}',
    'time=2026-01-02T02:59:00Z level=info path=/cart status=500',
  ];
  const { leads } = await runLeads(buildApp('web'), { logs: { web: lines.map((line) => [line, 1] as const) } });
  assert.match(leads[0]?.title ?? '', /logs: “\{"level":"error","err":"no price list"\}” \(once/);
});
