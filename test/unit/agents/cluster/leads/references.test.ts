import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runLeads } from '../../../../support/node-tools/leads-cluster.ts';
import {
  ago,
  buildApp,
  buildCustom,
  buildFailure,
  buildItem,
  buildLog,
  buildWarning,
  type Item,
} from '../../../../support/node-tools/leads-objects.ts';

const APPS = [...buildApp('web', { env: { API_URL: 'http://api' } }), ...buildApp('api')];
const CLUSTER_WIDE = { namespace: undefined };
const select = (app: string) => ({ podSelector: { matchLabels: { app } } });
const buildPolicy = (app: string, type: string, rules: object[]) =>
  buildItem('networkpolicies', `${app}-${rules.length}`, {
    spec: { ...select(app), policyTypes: [type], [type.toLowerCase()]: rules },
  });

test('leads / references / a policy is blamed if it blocks the call that fails, and only then', async () => {
  const run = async (error: string, ...policies: Item[]) =>
    (await runLeads([...APPS, ...policies], { logs: { web: buildLog(error, 8) } })).leads.filter(
      ({ isStrong }) => isStrong,
    );
  const timeout = 'ERROR dial api:80: i/o timeout';
  const blocking = [
    buildPolicy('api', 'Ingress', []),
    buildPolicy('api', 'Ingress', [{ from: [select('web')], ports: [{ port: 80 }] }]),
    buildPolicy('api', 'Ingress', [{ from: [select('admin')] }]),
    buildPolicy('api', 'Ingress', [
      { from: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'edge' } } }] },
    ]),
    buildPolicy('web', 'Egress', [{ ports: [{ port: 53, protocol: 'UDP' }] }]),
  ];
  for (const policy of blocking) {
    assert.match(
      (await run(timeout, policy))[0]?.title ?? '',
      /^NetworkPolicy .* calls of Deployment shop\/web to the Service api/,
    );
    assert.deepEqual(await run('ERROR broken pipe', policy), []);
  }
  const allowing = [
    { from: [select('web')], ports: [{ port: 8080 }] },
    { ports: [{ port: 8000, endPort: 9000 }] },
    { from: [{ namespaceSelector: { matchLabels: { team: 'unknown' } } }] },
    { from: [{ ipBlock: { cidr: '10.0.0.0/8' } }] },
  ];
  for (const rule of allowing)
    assert.deepEqual(await run(timeout, buildPolicy('api', 'Ingress', []), buildPolicy('api', 'Ingress', [rule])), []);
  const [dns] = await run('ERROR getaddrinfo EAI_AGAIN api', buildPolicy('web', 'Egress', [{ to: [select('api')] }]));
  assert.match(dns?.title ?? '', /does not allow the lookups of Deployment shop\/web/);
});

test('leads / references / an address in a ConfigMap is followed like one in a variable', async () => {
  const containers = [{ name: 'app', volumeMounts: [{ name: 'files' }] }];
  const web = buildApp('web', { spec: { containers, volumes: [{ name: 'files', configMap: { name: 'files' } }] } });
  const files = buildItem('configmaps', 'files', {
    data: { 'app.yaml': 'upstream: "http://api:81/v1"\nname: marmalade' },
  });
  const { leads, text } = await runLeads([...web, files, ...buildApp('api')], {
    logs: { web: buildLog('ERROR timed out', 8) },
  });
  assert.match(
    leads[0]?.title ?? '',
    /key app\.yaml of ConfigMap files names the Service shop\/api, but none of its ports/,
  );
  assert.doesNotMatch(text, /marmalade|81/);
});

test('leads / references / a Service that also selects Pods without its port names their workload', async () => {
  const containers = [{ name: 'app', ports: [{ containerPort: 9200 }] }];
  const search = buildApp('search', { spec: { containers } }).filter(([resource]) => resource !== 'services');
  const items = JSON.parse(JSON.stringify([...APPS, ...search]).replaceAll('"app":"search"', '"app":"api"'));
  const { leads } = await runLeads(items, { logs: { web: buildLog('ERROR api:80 refused', 8) } });
  assert.match(leads[0]?.title ?? '', /^Service shop\/api also selects the Pods of Deployment shop\/search/);
});

test('leads / references / an error that is no failed call does not blame an idle workload', async () => {
  const items = [...buildApp('web', { env: { API_URL: 'http://api' } }), ...buildApp('api', { replicas: 0 })];
  const { strong, leads } = await runLeads(items, { logs: { web: 'ERROR broken pipe' } });
  assert.deepEqual([strong, leads[0]?.object], [[], 'Deployment shop/web']);
});

test('leads / references / an Ingress is strong if its Service is missing, or its class and its address', async () => {
  const run = async (name: string, ingress: object[]) => {
    const spec = { ingressClassName: 'public', defaultBackend: { service: { name, port: { number: 80 } } } };
    return (await runLeads([...APPS, buildItem('ingresses', 'shop', { spec, status: { loadBalancer: { ingress } } })]))
      .text;
  };
  assert.match(await run('web', []), /^1\. Ingress shop\/shop has a problem: the IngressClass public does not exist/);
  assert.match(
    await run('gone', [{ ip: '192.0.2.1' }]),
    /^1\. Ingress shop\/shop has a problem: the Service gone does not exist/,
  );
  assert.match(await run('web', [{ ip: '192.0.2.1' }]), /^No strong lead was found in the namespace shop\.\nExamined/);
});

test('leads / references / a webhook without a Pod is a lead, unless it may be ignored', async () => {
  const run = async (failurePolicy: string, name: string) => {
    const webhooks = [
      { name: 'check.acme.example', failurePolicy, clientConfig: { service: { namespace: 'shop', name } } },
    ];
    return (
      await runLeads([
        ...APPS,
        buildItem('validatingwebhookconfigurations', 'check', { metadata: CLUSTER_WIDE, webhooks }),
      ])
    ).strong;
  };
  assert.deepEqual(
    [await run('Fail', 'gone'), await run('Ignore', 'gone'), await run('Fail', 'api')],
    [['ValidatingWebhookConfiguration check'], [], []],
  );
});

test('leads / references / failing objects of any kind are followed to the last one, without their values', async () => {
  const waiting = { reason: 'CreateContainerConfigError', message: 'secret "db" not found' };
  const spec = {
    target: { name: 'db' },
    storeRef: { kind: 'Store', name: 'vault' },
    host: 'marmalade',
    values: { service: { name: 'quince' } },
  };
  const { strong, text } = await runLeads([
    ...buildApp('api', { container: { ready: false, state: { waiting } } }),
    buildCustom('Sync', 'api-db', { spec, status: buildFailure('no data') }),
    buildCustom('Store', 'vault', { metadata: CLUSTER_WIDE, status: buildFailure('permission denied') }),
    buildCustom('Store', 'unrelated', { metadata: CLUSTER_WIDE, status: buildFailure('gone') }),
  ]);
  assert.deepEqual(strong, ['Store vault', 'Sync shop/api-db']);
  assert.match(text, /Deployment shop\/api has 0 of 1 Pod ready: .*secret "db" not found/);
  assert.doesNotMatch(text, /marmalade|quince/);
});

test('leads / references / a word of failure is weak, and strong if a recent warning agrees', async () => {
  const queue = buildCustom('Queue', 'orders', {
    metadata: { creationTimestamp: ago(30) },
    status: { state: 'Unhealthy' },
  });
  const alone = await runLeads([queue]);
  assert.deepEqual([alone.leads.length, alone.strong], [1, []]);
  assert.deepEqual((await runLeads([queue, buildWarning('Queue', 'orders', 'Full', 'no space')])).strong, [
    'Queue shop/orders',
  ]);
});

test('leads / references / a Service without a selector is followed to the Pod that it leads to', async () => {
  const buildDb = (name: string, role: string, podIP: string) =>
    buildItem('pods', name, {
      metadata: { labels: { role }, ownerReferences: [{ kind: 'Cluster', name: 'pg' }] },
      status: { phase: 'Running', podIP },
    });
  const slice = {
    metadata: { labels: { 'kubernetes.io/service-name': 'db' } },
    endpoints: [{ addresses: ['10.0.0.1'] }],
  };
  const items = [
    ...buildApp('api', { env: { DB_HOST: 'db' } }),
    buildItem('services', 'db'),
    buildDb('pg-0', 'replica', '10.0.0.1'),
    buildDb('pg-1', 'primary', '10.0.0.2'),
  ];
  const logs = { api: buildLog('ERROR read-only transaction', 8) };
  const { text } = await runLeads([...items, buildItem('endpointslices', 'db-1', slice)], { logs });
  assert.match(
    text,
    /1\. \(weak\) Service shop\/db has no selector, .* the Pod pg-0 \(role=replica\)\.\n.*pg-1 \(role=primary\)/,
  );
  assert.deepEqual((await runLeads(items, { logs: { api: buildLog('ERROR db: refused', 8) } })).strong, [
    'Service shop/db',
  ]);
});

test('leads / references / a call is known by a name such as AUTH_HOST, and its port by the error', async () => {
  const items = [
    ...buildApp('web', { env: { AUTH_HOST: 'auth' } }),
    ...buildApp('auth', { service: { clusterIP: '10.96.0.7' } }),
  ];
  const run = async (error: string) => (await runLeads(items, { logs: { web: buildLog(error, 8) } })).text;
  assert.match(
    await run('ERROR 10.96.0.7:81 refused'),
    /^1\. Deployment shop\/web .* calls the Service auth on a port that this does not/,
  );
  assert.match(await run('ERROR timed out'), /^No strong lead.*Service auth ports 80/s);
});
