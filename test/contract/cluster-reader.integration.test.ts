import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { SUMMARIES } from '../../agents/cluster/summaries.ts';
import { KubeClient } from '../../daemon/adapters/kube/client.ts';
import { KubeClusterReader } from '../../daemon/adapters/kube/cluster-reader.ts';
import { MAX_RETRIES } from '../../daemon/adapters/kube/limited-client.ts';
import { checkCluster } from '../../daemon/node/node-tools.ts';
import type { Clock } from '../../lib/clock.ts';
import type { JsonObject } from '../../lib/json.ts';
import { COMMON_KINDS, formatKind } from '../../roles/ports/node-tools.ts';
import { accessTo } from '../support/kube-access.ts';
import { callTool } from '../support/node-tools/call-tool.ts';

const SIGNAL = new AbortController().signal;

/** Serves answers that a real cluster gives only when it is large or broken. */
async function serve(
  t: TestContext,
  namespaces: readonly string[],
  answer: (url: URL, accept: string) => [number, unknown, Record<string, string>?],
  apiGroups: readonly string[] = [],
) {
  const asked: string[] = [];
  const server = createServer(({ method, url = '', headers: { accept = '' } }, response) => {
    asked.push(`${method} ${url}`);
    const [status, body, headers] = answer(new URL(url, 'http://127.0.0.1'), accept);
    response.writeHead(status, headers).end(typeof body === 'string' ? body : JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const config = accessTo(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const connect = async () => new KubeClient({ namespace: '' }, { config });
  return { reader: new KubeClusterReader({ namespaces, apiGroups }, { connect, clock: createHastyClock() }), asked };
}

/** Skips the waits of the limit on requests. */
function createHastyClock(): Clock {
  let now = 0;
  const after = (ms: number, run: () => void) => {
    const immediate = setImmediate(() => {
      now += ms;
      run();
    });
    return () => clearImmediate(immediate);
  };
  return { monotonic: () => now, after };
}

test('cluster reader / a list follows its pages up to a limit, and says that there is more', async (t) => {
  const items = Array.from({ length: 100 }, () => ({ metadata: { name: 'a', managedFields: [] } }));
  const { reader, asked } = await serve(t, [], () => [200, { metadata: { continue: 'next' }, items }]);
  const list = await reader.list({ resource: 'deployments', labelSelector: 'app=a' }, SIGNAL);
  assert.deepEqual([list.items.length, list.cut, list.items[0]], [2_000, true, { metadata: { name: 'a' } }]);
  assert.equal(asked[1], 'GET /apis/apps/v1/deployments?labelSelector=app%3Da&limit=500&continue=next');
});

test('cluster reader / asks for no namespace but the listed ones', async (t) => {
  const { reader, asked } = await serve(t, ['shop', 'pay'], () => [200, { metadata: {}, items: [] }]);
  const log = { namespace: 'vault', pod: 'a', container: 'a', previous: false };
  const refusal = {
    code: 'tool-failed',
    message: 'Kubernetes: this node may only read the namespaces shop, pay (tools.kubernetes.namespaces)',
  };
  await assert.rejects(
    reader.streamLog(log, () => true, SIGNAL),
    refusal,
  );
  await assert.rejects(reader.list({ resource: 'pods', namespace: 'vault' }, SIGNAL), refusal);
  await assert.rejects(reader.get({ resource: 'pods', namespace: 'vault', name: 'a' }, SIGNAL), refusal);
  await reader.list({ resource: 'pods' }, SIGNAL);
  await reader.list({ resource: 'nodes', namespace: 'shop' }, SIGNAL);
  const paths = ['namespaces/shop/pods', 'namespaces/pay/pods', 'nodes'];
  assert.deepEqual(
    asked,
    paths.map((path) => `GET /api/v1/${path}?limit=100`),
  );
});

test('cluster reader / neither a refusal nor an outage is retried, and missing rights name the role', async (t) => {
  const { reader } = await serve(t, [], ({ pathname }) => [pathname.endsWith('pods') ? 403 : 503, { message: 'no' }]);
  await assert.rejects(reader.list({ resource: 'pods' }, SIGNAL), { retryable: false, fix: /mindmesh-cluster-reader/ });
  await assert.rejects(reader.list({ resource: 'nodes' }, SIGNAL), { code: 'tool-failed', message: /unavailable/ });
});

test('cluster reader / a 429 is repeated after its Retry-After, within limits', async (t) => {
  const waits: Record<string, string> = { pods: '0', nodes: '0', services: '60' };
  const { reader, asked } = await serve(t, [], ({ pathname }) => {
    const wait = waits[pathname.split('/').at(-1) ?? ''];
    if (pathname.endsWith('pods') && asked.length > 1) return [200, { metadata: {}, items: [] }];
    return [429, 'Too many requests', wait ? { 'retry-after': wait } : undefined];
  });
  assert.deepEqual(await reader.list({ resource: 'pods' }, SIGNAL), { items: [], cut: false });
  for (const resource of ['nodes', 'services', 'events'] as const)
    await assert.rejects(reader.list({ resource }, SIGNAL), /Too many requests/);
  const counts = ['pods', 'nodes', 'services', 'events'].map(
    (kind) => asked.filter((url) => url.includes(kind)).length,
  );
  assert.deepEqual(counts, [2, 1 + MAX_RETRIES, 1, 1 + MAX_RETRIES]);
});

test('cluster reader / a log without a body is empty', async (t) => {
  const { reader } = await serve(t, [], () => [204, '']);
  const log = { namespace: 'shop', pod: 'a', container: 'a', previous: false };
  assert.equal(await reader.streamLog(log, assert.fail, SIGNAL), 'complete');
});

test('cluster reader / results and failures name the cluster that was read', async (t) => {
  const { reader: cluster } = await serve(t, [], ({ pathname }) =>
    pathname.endsWith('pods') ? [200, { metadata: {}, items: [] }] : [404, { message: 'not found' }],
  );
  const name = /luster: kubeconfig context x at 127\.0\.0\.1:\d+, read by a node of test/;
  assert.match(await callTool('kube_list', { kind: 'pods' }, { cluster }), name);
  await assert.rejects(callTool('kube_rollouts', { namespace: 'shop', name: 'a' }, { cluster }), name);
});

const buildResource = (name: string, kind: string, more: object = {}) => ({
  name,
  kind,
  namespaced: true,
  verbs: ['get', 'list'],
  ...more,
});
const buildGroup = (name: string, ...versions: string[]) => ({
  name,
  versions: versions.map((version) => ({ version })),
});

test('cluster reader / discovery prefers the first version, survives a broken group, and is cached', async (t) => {
  const documents: Record<string, object> = {
    '/apis': { groups: [buildGroup('a.test', 'v2', 'v1'), buildGroup('broken.test', 'v1')] },
    '/api/v1': { resources: [buildResource('bindings', 'Binding', { verbs: ['create'] })] },
    '/apis/a.test/v2': { resources: [buildResource('cars', 'Car', { shortNames: ['cr'] })] },
    '/apis/a.test/v1': { resources: [buildResource('cars', 'Car'), buildResource('vans', 'Van')] },
  };
  const { reader, asked } = await serve(t, [], ({ pathname }) => [
    pathname in documents ? 200 : 503,
    documents[pathname] ?? {},
  ]);
  const [{ kinds, unavailableGroups }] = await Promise.all([
    reader.discover(60_000, SIGNAL),
    reader.discover(60_000, SIGNAL),
  ]);
  assert.deepEqual(
    kinds.map((kind) => `${formatKind(kind)} ${kind.version} ${kind.aliases}`),
    ['cars.a.test v2 car,cr', 'vans.a.test v1 van'],
  );
  await reader.discover(60_000, SIGNAL);
  assert.deepEqual([unavailableGroups, asked.length], [['broken.test'], 5]);
  await reader.discover(0, SIGNAL);
  assert.equal(asked.length, 10);
});

const buildAggregated = (name: string, ...versions: object[]) => ({ metadata: { name }, versions });
const buildServed = (resource: string, kind: string, ...subresources: string[]) => ({
  resource,
  responseKind: { kind },
  scope: 'Namespaced',
  verbs: ['get', 'list'],
  subresources: subresources.map((subresource) => ({ subresource })),
});

test('cluster reader / aggregated discovery takes two requests, and skips stale and invalid versions', async (t) => {
  const cars = { ...buildServed('cars', 'Car', 'status', 'console'), shortNames: ['cr'] };
  const vans = { ...buildServed('vans', 'Van'), scope: 'Cluster' };
  const onlySubresource = { resource: 'planes', scope: 'Cluster', verbs: null, subresources: [{ subresource: 'vnc' }] };
  const items = [
    buildAggregated(
      'a.test',
      { version: 'v2', freshness: 'Current', resources: [cars, buildServed('entries', 'Secret'), onlySubresource] },
      { version: 'v1', resources: [buildServed('cars', 'Car'), vans] },
    ),
    buildAggregated('stale.test', {
      version: 'v1',
      freshness: 'Stale',
      resources: [buildServed('ships', 'Ship', 'exec')],
    }),
    buildAggregated('invalid.test', { version: 'v1', resources: [{}] }),
    buildAggregated('../api', { version: 'v1', resources: [cars] }),
  ];
  const { reader, asked } = await serve(t, [], ({ pathname }, accept) => {
    if (pathname === '/api/v1') return [200, { resources: [buildResource('pods', 'Pod')] }];
    return accept.startsWith('application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,')
      ? [200, { items }]
      : [500, ''];
  });
  const { kinds, sensitive, unavailableGroups } = await reader.discover(0, SIGNAL);
  assert.deepEqual(
    kinds.map((kind) => `${formatKind(kind)} ${kind.version} ${kind.aliases} ${kind.isNamespaced}`),
    ['pods v1 pod true', 'cars.a.test v2 car,cr true', 'vans.a.test v1 van false'],
  );
  assert.deepEqual(sensitive.map(formatKind), [
    'cars/console.a.test',
    'entries.a.test',
    'planes/vnc.a.test',
    'ships/exec.stale.test',
  ]);
  assert.deepEqual([unavailableGroups, asked.length], [['stale.test', 'invalid.test'], 2]);
});

test('cluster reader / a server without discovery has no kinds, but one that fails is an error', async (t) => {
  for (const status of [200, 404]) {
    const { reader } = await serve(t, [], () => [status, {}]);
    assert.deepEqual(await reader.discover(0, SIGNAL), { kinds: [], sensitive: [], unavailableGroups: [] });
  }
  const { reader } = await serve(t, [], () => [503, 'down']);
  await assert.rejects(reader.discover(0, SIGNAL), /down/);
});

/** Serves objects with data of these sizes. */
function serveSizes(t: TestContext, sizes: readonly number[], { ignoresLimit = false } = {}) {
  return serve(t, [], ({ searchParams: query }) => {
    const from = Number(query.get('continue'));
    const to = ignoresLimit ? sizes.length : from + Number(query.get('limit'));
    const items = sizes
      .slice(from, to)
      .map((size, at) => ({ metadata: { name: String(from + at) }, data: 'x'.repeat(size) }));
    return [200, { metadata: to < sizes.length ? { continue: String(to) } : {}, items }];
  });
}

const NAMES_ONLY = { resource: 'configmaps', keep: ({ metadata }: JsonObject) => ({ metadata }) } as const;

test('cluster reader / a page that is too large is requested again in parts, and no object is lost', async (t) => {
  const sizes = [...Array(550).fill(10), ...Array(10).fill(1e6), ...Array(150).fill(10)];
  const { items, cut } = await (await serveSizes(t, sizes)).reader.list(NAMES_ONLY, SIGNAL);
  assert.deepEqual([cut, items], [false, sizes.map((_, at) => ({ metadata: { name: String(at) } }))]);
});

test('cluster reader / a server that ignores the page size is read up to the limit of a response', async (t) => {
  const list = async (objects: number) =>
    (await serveSizes(t, Array(objects).fill(1e6), { ignoresLimit: true })).reader.list(NAMES_ONLY, SIGNAL);
  assert.equal((await list(3)).items.length, 3);
  await assert.rejects(list(9), /too large/);
});

test('cluster reader / the doctor names the custom groups that the node was not given', async (t) => {
  const names = ['apps', 'flowcontrol.apiserver.k8s.io', 'gateway.networking.k8s.io', 'given.test', 'other.test'];
  const items = names.map((name) => buildAggregated(name, { version: 'v1', resources: [buildServed('cars', 'Car')] }));
  const check = async (apiGroups: string[], status = 200) => {
    const answer = ({ pathname }: URL): [number, unknown] =>
      pathname === '/apis' ? [status, { items }] : [200, { metadata: {}, items: [] }];
    return await checkCluster((await serve(t, [], answer, apiGroups)).reader, apiGroups);
  };
  assert.match(await check([]), /^may list .*tools\.kubernetes\.apiGroups: given\.test, other\.test$/);
  assert.match(await check(['given.test']), /^may list .*tools\.kubernetes\.apiGroups: other\.test$/);
  assert.doesNotMatch(await check(['given.test', 'other.test']), /apiGroups/);
  assert.match(await check([], 503), /^may list .*groups are unknown/);
});

test('cluster reader / discovery reads a limited number of groups', async (t) => {
  const groups = Array.from({ length: 600 }, (_, at) => buildGroup(`g${at}.test`, 'v1'));
  const { reader, asked } = await serve(t, [], ({ pathname }) => [
    200,
    pathname === '/apis' ? { groups } : { resources: [] },
  ]);
  const { unavailableGroups } = await reader.discover(0, SIGNAL);
  assert.deepEqual([asked.length, unavailableGroups.length], [502, 100]);
});

test('cluster reader / no discovery document, name or response leads to a Secret or a subresource', async (t) => {
  const resources = [
    buildResource('secrets', 'Harmless'),
    buildResource('things', 'Secret'),
    ...['pods/exec', '../v1/secrets', '%73ecrets', 'secrets?', 'watch', 'proxy'].map((name) =>
      buildResource(name, 'A'),
    ),
  ];
  const groups = [buildGroup('../api', 'v1'), buildGroup('a.test', '../../api/v1', 'v1')];
  const { reader, asked } = await serve(t, [], ({ pathname }) => {
    if (pathname.includes('/pods')) return [200, { metadata: {}, items: [{ kind: 'Secret', metadata: {} }] }];
    return [200, pathname.includes('/services') ? { kind: 'Secret' } : { groups, resources }];
  });
  assert.deepEqual((await reader.discover(0, SIGNAL)).kinds, []);
  const refusal = { message: /never read/ };
  await assert.rejects(reader.list({ resource: { ...COMMON_KINDS.pods, plural: 'secrets' } }, SIGNAL), refusal);
  await assert.rejects(reader.get({ resource: 'pods', namespace: '..', name: 'a' }, SIGNAL), /not a valid name/);
  await assert.rejects(reader.list({ resource: 'pods' }, SIGNAL), refusal);
  await assert.rejects(reader.get({ resource: 'services', namespace: 'shop', name: 'a/proxy' }, SIGNAL), refusal);
  assert.deepEqual(asked.toSorted(), [
    'GET /api/v1',
    'GET /api/v1/namespaces/shop/services/a%2Fproxy',
    'GET /api/v1/pods?limit=100',
    'GET /apis',
    'GET /apis/a.test/v1',
  ]);
});

test('cluster reader / a kind that claims to have no namespace does not reveal other namespaces', async (t) => {
  const { reader } = await serve(t, ['shop'], () => [
    200,
    { metadata: {}, items: [{ metadata: { namespace: 'vault' } }] },
  ]);
  const resource = { ...COMMON_KINDS.pods, isNamespaced: false };
  await assert.rejects(reader.list({ resource }, SIGNAL), /tools\.kubernetes\.namespaces/);
});

test('cluster reader / the doctor tries each configured group', async (t) => {
  const groups = [buildGroup('open.test', 'v1'), buildGroup('closed.test', 'v1')];
  const { reader } = await serve(
    t,
    [],
    ({ pathname }) => [
      pathname === '/apis/closed.test/v1/cars' ? 403 : 200,
      { groups, resources: [buildResource('cars', 'Car')], metadata: {}, items: [] },
    ],
    ['open.test', 'closed.test'],
  );
  assert.equal(await checkCluster(reader, ['open.test']), 'may list pods, deployments, events, cars.open.test');
  await assert.rejects(checkCluster(reader, ['closed.test']), /cars\.closed\.test is forbidden/);
  await assert.rejects(checkCluster(reader, ['typo.test']), /does not serve typo\.test/);
});

test('cluster reader / the doctor warns of what the wildcard grants besides kinds', async (t) => {
  const plain = ['cars', 'cars/status', 'cars/scale'].map((name) => buildResource(name, 'Car'));
  const sensitive = [buildResource('cars/console', 'Car'), buildResource('entries', 'Secret')];
  const { reader } = await serve(t, [], ({ pathname }) => [
    200,
    {
      groups: [buildGroup('plain.test', 'v1'), buildGroup('wide.test', 'v1', 'v2')],
      resources: pathname.includes('plain.test') ? plain : [...plain, ...sensitive],
      metadata: {},
      items: [],
    },
  ]);
  assert.match(await checkCluster(reader, ['plain.test']), /^may list/);
  await assert.rejects(
    checkCluster(reader, ['wide.test']),
    /grants cars\/console\.wide\.test, entries\.wide\.test, which/,
  );
});

test('cluster reader / the shipped role reads every kind that the tools know, without Secrets or a wildcard', () => {
  const [role] = parseAllDocuments(
    readFileSync(join(import.meta.dirname, '../../deploy/cluster-tools/rbac.yaml'), 'utf8'),
  );
  const rules: { apiGroups: string[]; resources: string[]; verbs: string[] }[] = role?.toJS().rules;
  assert.deepEqual(new Set(rules.flatMap(({ verbs }) => verbs)), new Set(['get', 'list']));
  const allowed = rules.flatMap(({ apiGroups, resources }) =>
    apiGroups.flatMap((group) => resources.map((plural) => formatKind({ group, plural }))),
  );
  const known = [...Object.values(COMMON_KINDS).map(formatKind), ...SUMMARIES.keys()];
  assert.deepEqual(
    known.filter((kind) => !allowed.includes(kind)),
    [],
  );
  assert.deepEqual(
    allowed.filter((kind) => /secret|[*/]/.test(kind)),
    ['pods/log'],
  );
});
