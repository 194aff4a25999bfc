import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { KubeRequest } from '../../../../../daemon/adapters/kube/client.ts';
import { toClusterError } from '../../../../../daemon/adapters/kube/cluster-errors.ts';
import { KubeClusterReader } from '../../../../../daemon/adapters/kube/cluster-reader.ts';
import { MAX_READ_BYTES } from '../../../../../daemon/adapters/kube/list-pages.ts';
import { checkCluster } from '../../../../../daemon/node/node-tools.ts';
import { callTool } from '../../../../support/node-tools/call-tool.ts';

const SIGNAL = new AbortController().signal;
const LOG = { namespace: 'shop', pod: 'a', container: 'a', previous: false };
const FIRST_PAGE = { metadata: { continue: 'second' }, items: [{ metadata: { name: 'first' } }] };
const TIMEOUT = new DOMException('late', 'TimeoutError');

const hang = () => new Promise<never>(() => {});

function createReader(read: (request: KubeRequest) => unknown, namespaces: readonly string[] = []) {
  async function* stream(): AsyncGenerator<Uint8Array> {
    yield Buffer.from('a line\n');
    await hang();
  }
  const client = { read: async (request: KubeRequest) => read(request), stream };
  return new KubeClusterReader({ namespaces }, { connect: async () => client });
}

test('cluster reader / the tools show the pages before an error, and the error', async () => {
  const cluster = createReader(({ query, name }) => {
    if (query?.continue) throw toClusterError('GET', 503, 'etcd is slow');
    return name ? { metadata: { name } } : FIRST_PAGE;
  });
  assert.match(await callTool('kube_list', { kind: 'configmaps' }, { cluster }), /etcd is slow.*first/s);
  assert.match(await callTool('kube_events', {}, { cluster }), /Not all events were read.*etcd is slow/);
  const object = { kind: 'configmaps', namespace: 'shop', name: 'a' };
  assert.match(await callTool('kube_describe', object, { cluster }), /incomplete.*etcd is slow/);
});

test('cluster reader / a list keeps its pages at the deadline, although the client ignores the signal', async () => {
  const deadline = new AbortController();
  const cluster = createReader(({ query }) => {
    if (!query?.continue) return FIRST_PAGE;
    deadline.abort(TIMEOUT);
    return hang();
  });
  assert.deepEqual(await cluster.list({ resource: 'pods' }, deadline.signal), {
    items: FIRST_PAGE.items,
    cut: true,
    problem: 'the API server did not respond in time',
  });
});

test('cluster reader / every read ends at the deadline, although the client ignores the signal', async () => {
  const deadline = new AbortController();
  const [cluster, { signal }] = [createReader(hang), deadline];
  const unconnected = new KubeClusterReader({ namespaces: [] }, { connect: hang });
  const reads = [
    cluster.list({ resource: 'pods' }, signal),
    cluster.get({ resource: 'pods', namespace: 'shop', name: 'a' }, signal),
    cluster.discover(0, signal),
    unconnected.list({ resource: 'pods' }, signal),
  ].map((read) => assert.rejects(read, { code: 'tool-failed', message: /in time/ }));
  const consume = () => Boolean(setImmediate(() => deadline.abort(TIMEOUT)));
  assert.equal(await cluster.streamLog(LOG, consume, signal), 'timeout');
  await Promise.all(reads);
});

test('cluster reader / the doctor fails if only the second namespace is forbidden', async () => {
  const read = ({ namespace }: KubeRequest) => {
    if (namespace === 'pay') throw toClusterError('GET', 403, 'forbidden in pay');
    return { metadata: {}, items: [] };
  };
  const cluster = createReader(read, ['shop', 'pay']);
  assert.equal((await cluster.list({ resource: 'pods' }, SIGNAL)).cut, true);
  await assert.rejects(checkCluster(cluster, []), /forbidden in pay/);
});

test('cluster reader / a list ends at its limit of bytes, although it keeps nothing', async () => {
  const [item, sent] = [{ metadata: {}, data: 'x'.repeat(2 ** 20) }, { pages: 0 }];
  const cluster = createReader(() => ({ metadata: { continue: String(sent.pages++) }, items: [item] }));
  const list = await cluster.list({ resource: 'configmaps', keep: () => undefined }, SIGNAL);
  assert.deepEqual(list, { items: [], cut: true, problem: 'the objects are too large' });
  assert.equal(sent.pages, MAX_READ_BYTES / 2 ** 20);
});

test('cluster reader / identical lists share their requests, and a caller that leaves keeps its pages', async () => {
  const second = Promise.withResolvers<unknown>();
  const requests: KubeRequest[] = [];
  const cluster = createReader((request) => {
    requests.push(request);
    return request.query?.continue ? second.promise : FIRST_PAGE;
  });
  const deadline = new AbortController();
  const hasty = cluster.list({ resource: 'pods' }, deadline.signal);
  await nextTurn();
  const patient = cluster.list({ resource: 'pods' }, SIGNAL);
  deadline.abort(TIMEOUT);
  const early = await hasty;
  second.resolve({ metadata: {}, items: [{ metadata: { name: 'second' } }] });
  const { items, cut } = await patient;
  assert.deepEqual([early.items.length, early.cut, items.length, cut, requests.length], [1, true, 2, false, 2]);
  await cluster.list({ resource: 'pods' }, SIGNAL);
  assert.equal(requests.length, 4, 'a finished list is no cache');
});

test('cluster reader / lists that differ share nothing, and the last caller cancels its request', async () => {
  const requests: KubeRequest[] = [];
  const cluster = createReader((request) => requests.push(request) && hang());
  const deadline = new AbortController();
  const differences = [
    {},
    { namespace: 'shop' },
    { labelSelector: 'a=b' },
    { fieldSelector: 'a=b' },
    { keep: () => ({}) },
  ];
  const lists = differences.map((more) => cluster.list({ resource: 'pods', ...more }, deadline.signal));
  await nextTurn();
  deadline.abort(TIMEOUT);
  await Promise.allSettled(lists);
  assert.deepEqual(
    requests.map(({ signal }) => signal?.aborted),
    differences.map(() => true),
  );
});

test('cluster reader / a discovery that ends early keeps its groups, and is not cached', async () => {
  let isHanging = true;
  const cluster = createReader(({ resource }) => {
    if (resource === '/apis')
      return { groups: ['a.test', 'b.test'].map((name) => ({ name, versions: [{ version: 'v1' }] })) };
    if (resource === '/apis/b.test/v1' && isHanging) return hang();
    return { resources: [{ name: 'cars', kind: 'Car', namespaced: true, verbs: ['list'] }] };
  });
  const deadline = new AbortController();
  setImmediate(() => deadline.abort(TIMEOUT));
  const { kinds, unavailableGroups } = await cluster.discover(60_000, deadline.signal);
  assert.deepEqual([kinds.map(({ group }) => group), unavailableGroups], [['', 'a.test'], ['b.test']]);
  isHanging = false;
  assert.deepEqual((await cluster.discover(60_000, SIGNAL)).unavailableGroups, []);
});
