import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { KubeClient } from '../../daemon/kube/client.ts';
import { KubeClusterReader } from '../../daemon/kube/cluster-reader.ts';
import { KubeConfig } from '../../daemon/kube/package.js';
import { IS_NAMESPACED } from '../../roles/ports/node-tools.ts';

const SIGNAL = new AbortController().signal;

/** Serves answers that a real cluster gives only when it is large or broken. */
async function serve(t: TestContext, namespaces: readonly string[], answer: (url: URL) => [number, unknown]) {
  const asked: string[] = [];
  const server = createServer(({ method, url = '' }, response) => {
    asked.push(`${method} ${url}`);
    const [status, body] = answer(new URL(url, 'http://127.0.0.1'));
    response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const cluster = {
    server: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    'insecure-skip-tls-verify': true,
  };
  const config = new KubeConfig();
  config.loadFromString(
    JSON.stringify({
      clusters: [{ name: 'c', cluster }],
      users: [{ name: 'u', user: {} }],
      contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
      'current-context': 'x',
    }),
  );
  const connect = async () => new KubeClient({ namespace: '' }, { config });
  return { reader: new KubeClusterReader({ namespaces }, { connect }), asked };
}

test('cluster reader / a list follows its pages up to a limit, and says that there is more', async (t) => {
  const items = Array.from({ length: 100 }, () => ({ metadata: { name: 'a', managedFields: [] } }));
  const { reader, asked } = await serve(t, [], () => [200, { metadata: { continue: 'next' }, items }]);
  const list = await reader.list({ resource: 'deployments', labelSelector: 'app=a' }, SIGNAL);
  assert.deepEqual([list.items.length, list.cut, list.items[0]], [2_000, true, { metadata: { name: 'a' } }]);
  assert.equal(asked[1], 'GET /apis/apps/v1/deployments?labelSelector=app%3Da&limit=100&continue=next');
});

test('cluster reader / asks for no namespace but the listed ones', async (t) => {
  const { reader, asked } = await serve(t, ['shop', 'pay'], () => [200, { metadata: {}, items: [] }]);
  const log = { namespace: 'vault', pod: 'a', container: 'a', previous: false, lines: 1 };
  const refusal = {
    code: 'tool-failed',
    message: 'Kubernetes: this node may only read the namespaces shop, pay (tools.kubernetes.namespaces)',
  };
  await assert.rejects(reader.readLog(log, SIGNAL), refusal);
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

test('cluster reader / keeps the end of a long log', async (t) => {
  const { reader, asked } = await serve(t, [], () => [200, `${`${'x'.repeat(300_000)}\n`.repeat(9)}the end\n`]);
  const log = await reader.readLog({ namespace: 'shop', pod: 'a', container: 'b', previous: true, lines: 10 }, SIGNAL);
  assert.deepEqual([log.items.length, log.items.at(-1), log.cut], [4, 'the end', true]);
  assert.match(asked.join(), /shop\/pods\/a\/log\?container=b&previous=true&tailLines=10&timestamps=true$/);
});

test('cluster reader / neither a refusal nor an outage is retried, and missing rights name the role', async (t) => {
  const { reader } = await serve(t, [], ({ pathname }) => [pathname.endsWith('pods') ? 403 : 503, { message: 'no' }]);
  await assert.rejects(reader.list({ resource: 'pods' }, SIGNAL), { retryable: false, fix: /mindmesh-cluster-reader/ });
  await assert.rejects(reader.list({ resource: 'nodes' }, SIGNAL), { code: 'tool-failed', message: /unavailable/ });
});

test('cluster reader / the shipped role reads exactly what the tools do', () => {
  const [role] = parseAllDocuments(
    readFileSync(join(import.meta.dirname, '../../deploy/cluster-tools/rbac.yaml'), 'utf8'),
  );
  const rules: { resources: string[]; verbs: string[] }[] = role?.toJS().rules;
  assert.deepEqual(new Set(rules.flatMap(({ verbs }) => verbs)), new Set(['get', 'list']));
  const resources = rules.flatMap((rule) => rule.resources);
  assert.deepEqual(resources.toSorted(), [...Object.keys(IS_NAMESPACED), 'pods/log'].sort());
  assert.ok(!resources.includes('secrets'));
});
