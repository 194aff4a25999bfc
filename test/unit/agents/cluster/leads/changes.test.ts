import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runLeads } from '../../../../support/node-tools/leads-cluster.ts';
import {
  ago,
  buildApp,
  buildCrash,
  buildCustom,
  buildItem,
  buildLog,
  type Item,
  moveTo,
  withWrite,
} from '../../../../support/node-tools/leads-objects.ts';

const SETTINGS = buildItem('configmaps', 'settings', { data: { 'app.ini': 'flag=marmalade' } });
const API = buildApp('api', { spec: { volumes: [{ configMap: { name: 'settings' } }] } });
const WEB = buildApp('web', { env: { API_URL: 'http://api' } });
const ERRORS = buildLog('ERROR syntax error near WHERE', 8);

test('leads / changes / a write that errors followed comes first, with its writer and keys but no value', async () => {
  for (const logs of ['api', 'web'].map((app) => ({ [app]: ERRORS }))) {
    const { leads, text } = await runLeads([...API, ...WEB, withWrite(SETTINGS, 9, 'data.mode')], { logs });
    assert.match(
      leads[0]?.title ?? '',
      /^ConfigMap shop\/settings was changed 9 min ago, 60 s before .* \(49 times since/,
    );
    assert.equal(leads[0]?.isStrong, true);
    assert.match(text, /written by kubectl-edit at 2026-01-02T02:51:00Z \(owns data\.mode\)/);
    assert.doesNotMatch(text, /marmalade/);
  }
});

test('leads / changes / a write is not strong unless lasting errors began soon after it', async () => {
  const cases = [
    [5, ERRORS],
    [25, ERRORS],
    [9, buildLog('ERROR the cache is cold', 8, 7)],
    [9, buildLog('ERROR no collector', 30)],
    [9, 'ERROR a client hung up'],
  ] as const;
  for (const [minutes, api] of cases)
    assert.deepEqual(
      (await runLeads([...API, withWrite(SETTINGS, minutes, 'data.mode')], { logs: { api } })).strong,
      [],
    );
});

test('leads / changes / writes to labels, and to what nothing uses, are no changes', async () => {
  const items = [
    ...API,
    withWrite(SETTINGS, 9, 'metadata.labels'),
    withWrite(buildItem('configmaps', 'lock'), 9, 'data.a'),
  ];
  const { leads } = await runLeads(items, { logs: { api: ERRORS } });
  assert.deepEqual(
    leads.map(({ object }) => object),
    ['Deployment shop/api'],
  );
});

test('leads / changes / errors after a change of the workload itself are strong, and come before their echo', async () => {
  const [deployment, ...rest] = API;
  const items = [withWrite(deployment ?? assert.fail(), 9, 'spec.template'), ...rest, ...WEB];
  const { leads, strong } = await runLeads(items, { logs: { api: ERRORS, web: buildLog('ERROR api said no', 8) } });
  assert.deepEqual(strong, ['Deployment shop/api']);
  assert.match(leads[0]?.title ?? '', /has 1 of 1 Pod ready, but logs: “ERROR syntax error/);
});

test('leads / changes / a new Pod that has always logged an error is strong only if its requests fail', async () => {
  const container = { state: { running: { startedAt: ago(8) } } };
  const [deployment, ...rest] = buildApp('api', { container });
  const items = [withWrite(deployment ?? assert.fail(), 8.1, 'spec.template'), ...rest];
  const run = async (error: string) => (await runLeads(items, { logs: { api: buildLog(error, 8).slice(-49) } })).strong;
  assert.deepEqual(
    [await run('ERROR cannot export traces'), await run('GET /cart 500')],
    [[], ['Deployment shop/api']],
  );
});

test('leads / changes / a changed route is a weak lead without any trouble, but a new installation is none', async () => {
  const spec = { defaultBackend: { service: { name: 'api', port: { number: 80 } } } };
  const routes = [
    buildItem('ingresses', 'shop', { spec, status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } } }),
    buildCustom('Route', 'shop', { spec: { backendRefs: [{ name: 'api' }] } }),
  ];
  for (const route of routes) {
    const { leads } = await runLeads([...API, withWrite(route, 2, 'spec.rules')]);
    assert.deepEqual(
      leads.map(({ isStrong, title }) => [isStrong, /shop\/shop was changed 2 min ago/.test(title)]),
      [[false, true]],
    );
  }
  const installed = [...API, SETTINGS, ...routes].map(([resource, object]) =>
    withWrite(
      [resource, { ...object, metadata: { ...(object.metadata as object), creationTimestamp: ago(2) } }],
      2,
      'spec.all',
    ),
  );
  assert.deepEqual((await runLeads(installed)).leads, []);
});

test('leads / changes / Pods that keep the old values of a ConfigMap are named', async () => {
  const containers = [{ name: 'app', envFrom: [{ configMapRef: { name: 'settings' } }] }];
  const { text } = await runLeads([...buildApp('api', { spec: { containers } }), withWrite(SETTINGS, 3, 'data.mode')]);
  assert.match(
    text,
    /ConfigMap shop\/settings was changed 3 min ago and older Pods of Deployment shop\/api keep its old values/,
  );
});

test('leads / changes / failed lookups lead to the DNS of the cluster, unless no Service has the name', async () => {
  const dns = moveTo('kube-system', [withWrite(buildItem('configmaps', 'coredns'), 9, 'data.Corefile')]);
  const logs = { web: buildLog('ERROR getaddrinfo ENOTFOUND api', 8) };
  for (const namespaces of [['shop'], []]) {
    assert.deepEqual((await runLeads([...WEB, ...API, ...dns], { logs, namespaces })).strong, [
      'ConfigMap kube-system/coredns',
    ]);
    assert.deepEqual((await runLeads([...WEB, ...dns], { logs, namespaces })).strong, ['Deployment shop/web']);
  }
  const stopped = moveTo('kube-system', buildApp('kube-dns', { replicas: 0, service: { ports: [{ port: 53 }] } }));
  assert.deepEqual((await runLeads([...WEB, ...API, ...stopped], { logs })).strong, [
    'Deployment kube-system/kube-dns',
  ]);
});

/** Returns the objects, with these fields added to a part of those of one kind. */
function edit(items: readonly Item[], kind: string, part: string, fields: object, from = 0): Item[] {
  const chosen = items.filter(([resource]) => resource === kind).slice(from);
  return items.map((item) =>
    chosen.includes(item) ? [kind, { ...item[1], [part]: { ...Object(item[1][part]), ...fields } }] : item,
  );
}

const startPods = (items: readonly Item[], minutes: number, from = 0) =>
  edit(items, 'pods', 'metadata', { creationTimestamp: ago(minutes) }, from);
const writeDeployment = (items: readonly Item[], minutes: number) =>
  items.map((item) => (item[0] === 'deployments' ? withWrite(item, minutes, 'spec.template') : item));

test('leads / changes / what a caller did just before is a cause: more Pods, a new Job, a suspended schedule', async () => {
  const scaled = startPods(buildApp('web', { replicas: 3, env: { API_HOST: 'api' } }), 8.5, 1);
  const template = { spec: { containers: [{ env: [{ name: 'TARGET', value: 'http://api' }] }] } };
  const buildJob = (minutes: number) =>
    withWrite(
      buildItem('jobs', 'migrate', { metadata: { creationTimestamp: ago(minutes) }, spec: { template } }),
      minutes,
      'spec.template',
    );
  const suspended = buildItem('cronjobs', 'import', { spec: { suspend: true, jobTemplate: { spec: { template } } } });
  const run = async (...items: Item[]) => (await runLeads([...API, ...items], { logs: { api: ERRORS } })).text;
  assert.match(
    await run(...scaled),
    /^1\. Deployment shop\/web got 2 new Pods 9 min ago \(it now has 3\), 30 s before/,
  );
  assert.match(await run(buildJob(8.5)), /^1\. Job shop\/migrate was created/);
  assert.match(
    await run(withWrite(suspended, 9, 'spec.suspend')),
    /^1\. CronJob shop\/import was changed 9 min ago and is suspended/,
  );
  assert.doesNotMatch(await run(buildJob(12)), /migrate/);
});

test('leads / changes / a change that did not reach its Pods comes before a later one', async () => {
  const paused = edit(edit(API, 'deployments', 'spec', { paused: true }), 'deployments', 'status', { replicas: 1 });
  const { text } = await runLeads([...writeDeployment(paused, 10), ...writeDeployment(WEB, 9)], {
    logs: { web: ERRORS },
  });
  assert.match(
    text,
    /^1\. Deployment shop\/api was changed 10 min ago and is paused, so Pods still run its old template/,
  );
});

test('leads / changes / a limit that admission has overwritten is told from that of the template', async () => {
  const limit = (memory: string) => [{ name: 'app', resources: { limits: { memory } } }];
  const app = writeDeployment(
    buildApp('api', { container: buildCrash('OOMKilled'), spec: { containers: limit('1Gi') } }),
    700,
  );
  const run = async (memory: string) => (await runLeads(edit(app, 'pods', 'spec', { containers: limit(memory) }))).text;
  assert.match(await run('96Mi'), /changed at admission, and has resources\.limits\.memory 96Mi instead of 1Gi/);
  assert.doesNotMatch(await run('1024Mi'), /admission/);
});

test('leads / changes / the side of a shared Secret that did not restart is blamed for rejected logins', async () => {
  const env = [
    { name: 'LOGIN', valueFrom: { secretKeyRef: { name: 'login' } } },
    { name: 'DB_HOST', value: 'db' },
  ];
  const spec = { containers: [{ name: 'app', env }] };
  const db = startPods(buildApp('db', { spec }), 8.5);
  const run = async (error: string) =>
    (await runLeads([...buildApp('api', { spec }), ...db], { logs: { api: buildLog(error, 8) } })).text;
  assert.match(
    await run('ERROR password authentication failed'),
    /^1\. Deployment shop\/api may have an old value of the Secret login/,
  );
  assert.match(await run('ERROR disk is full'), /^No strong lead/);
});

test('leads / changes / a new Service is blamed for a crash only if the error is about a port', async () => {
  const crashed = startPods(buildApp('cart', { container: buildCrash() }), 3);
  const redis = withWrite(
    buildItem('services', 'redis', { metadata: { creationTimestamp: ago(4) }, spec: { type: 'ExternalName' } }),
    4,
    'spec.ports',
  );
  const run = async (cart: string) => (await runLeads([...crashed, redis], { logs: { cart } })).text;
  assert.match(await run('FATAL invalid port'), /^1\. Service shop\/redis was created .*REDIS_PORT=tcp/s);
  assert.doesNotMatch(await run('FATAL no price list'), /redis/);
});

test('leads / changes / another caller of the same Service is a cause, but not of an error that comes at random', async () => {
  const batch = writeDeployment(buildApp('batch', { env: { API_URL: 'http://api' } }), 9);
  const run = (web: [string, number][]) => runLeads([...API, ...WEB, ...batch], { logs: { web } });
  assert.deepEqual((await run(buildLog('ERROR status 429', 8))).strong, ['Deployment shop/batch']);
  const rare = buildLog('ERROR invalid request', 8)
    .slice(-90)
    .map(([text, age], at): [string, number] => [at % 12 === 5 ? text : 'INFO served', age]);
  assert.doesNotMatch((await run(rare)).text, /began to fail/);
});

test('leads / changes / of several changes behind a call, each lead names the others, but none that is too old', async () => {
  const maps = { settings: 9, flags: 20, limits: 65, colours: 75 };
  const api = buildApp('api', { spec: { volumes: Object.keys(maps).map((name) => ({ configMap: { name } })) } });
  const written = Object.entries(maps).map(([name, age]) => withWrite(buildItem('configmaps', name), age, 'data.mode'));
  const { text } = await runLeads([...api, ...WEB, ...written], { logs: { web: ERRORS } });
  assert.match(text, /before it: ConfigMap shop\/flags \(20 min ago\), ConfigMap shop\/limits \([^)]+\)$/m);
  assert.match(text, /before it: ConfigMap shop\/settings \(9 min ago\), ConfigMap shop\/limits \([^)]+\)$/m);
  assert.doesNotMatch(text, /colours/);
});
