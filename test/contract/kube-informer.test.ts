import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import * as z from 'zod';
import { KubeClient } from '../../daemon/adapters/kube/client.ts';
import { Informer } from '../../daemon/adapters/kube/informer.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { accessTo } from '../support/kube-access.ts';
import { waitFor } from '../support/wait-for.ts';

interface Stored {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
}
interface Change {
  readonly version: number;
  readonly line: string;
}

/** As `timeoutSeconds` ends it, but sooner. */
const WATCH_MS = 100;

/**
 * Jobs as an API server with a watch cache has them. A watch from a version that is still to come is accepted, and told only what is newer:
 * https://github.com/kubernetes/kubernetes/issues/107457
 */
async function startApiServer(t: TestContext, { watchMs = WATCH_MS } = {}) {
  let version = 1_000;
  let changes: Change[] = [];
  const jobs = new Map<string, Stored>();
  const watches = new Set<(change: Change) => void>();
  const tell = (type: string, object: Stored) => {
    const change = { version, line: `${JSON.stringify({ type, object })}\n` };
    changes.push(change);
    for (const watch of watches) watch(change);
  };
  const put = (name: string): Stored => {
    version += 1;
    const job = { metadata: { name, resourceVersion: String(version) } };
    jobs.set(name, job);
    tell('ADDED', job);
    return job;
  };
  const server = createServer((request, response) => {
    const query = new URL(request.url ?? '', 'http://api').searchParams;
    response.writeHead(200, { 'content-type': 'application/json' });
    if (query.get('watch') !== 'true') {
      response.end(JSON.stringify({ metadata: { resourceVersion: String(version) }, items: [...jobs.values()] }));
      return;
    }
    const from = Number(query.get('resourceVersion'));
    const watch = (change: Change) => change.version > from && response.write(change.line);
    response.flushHeaders();
    changes.forEach(watch);
    watches.add(watch);
    const end = setTimeout(() => response.end(), watchMs);
    response.once('close', () => {
      clearTimeout(end);
      watches.delete(watch);
    });
  });
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    put,
    remove(name: string) {
      version += 1;
      const resourceVersion = String(version);
      jobs.delete(name);
      tell('DELETED', { metadata: { name, resourceVersion } });
    },
    /** etcd from a backup: its versions begin again. */
    restore(names: readonly string[]) {
      version = 500;
      changes = [];
      jobs.clear();
      for (const name of names) put(name);
      changes = [];
    },
  };
}

const schema = z.object({ metadata: z.object({ name: z.string(), resourceVersion: z.string() }) });

async function informerOf(t: TestContext, options: { readonly watchMs?: number } = {}) {
  const api = await startApiServer(t, options);
  const config = accessTo(api.url);
  const client = new KubeClient({ namespace: 'runs' }, { config });
  const informer = new Informer({ resource: 'jobs', schema }, { client, runtime: manualRuntime() });
  informer.start();
  t.after(() => informer.stop());
  const knows = (...names: string[]) =>
    waitFor(`the jobs ${names.join()}`, () => {
      const known = informer.list()?.map(({ metadata }) => metadata.name);
      return known !== undefined && known.toSorted().join() === names.join();
    });
  return { api, informer, knows };
}

test('kube / informer / is told every change, through the ends of its watches', async (t) => {
  const { api, knows } = await informerOf(t);
  api.put('a');
  await knows('a');
  api.put('b');
  api.remove('a');
  await knows('b');
});

test('kube / informer / etcd from a backup: what is there now is known, and what is gone is not', async (t) => {
  const { api, knows } = await informerOf(t);
  api.put('lost');
  api.put('kept');
  await knows('kept', 'lost');
  api.restore(['kept']);
  api.put('new');
  await knows('kept', 'new');
  api.remove('kept');
  await knows('new');
});

test('kube / informer / etcd from a backup: the first object that is written here shows it', async (t) => {
  const { api, informer, knows } = await informerOf(t, { watchMs: 60_000 });
  api.put('lost');
  await knows('lost');
  api.restore(['kept']);
  informer.applyWrite(api.put('new'));
  await knows('kept', 'new');
});

test('kube / informer / what was written is known before it is told, and a list from before does not hide it', async (t) => {
  const { api, informer } = await informerOf(t);
  await waitFor('the first list', () => informer.list());
  informer.applyWrite(api.put('a'));
  assert.deepEqual(informer.get('a')?.metadata.name, 'a');
});
