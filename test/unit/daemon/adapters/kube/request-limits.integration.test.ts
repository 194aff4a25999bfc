import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findLeads } from '../../../../../agents/cluster/leads/find.ts';
import { MaskedReader } from '../../../../../agents/cluster/masking/masked-reader.ts';
import type { KubeRequest } from '../../../../../daemon/adapters/kube/client.ts';
import { toClusterError } from '../../../../../daemon/adapters/kube/cluster-errors.ts';
import { KubeClusterReader } from '../../../../../daemon/adapters/kube/cluster-reader.ts';
import { readText } from '../../../../../lib/fields.ts';
import { sleep } from '../../../../../lib/sleep.ts';
import { sumBy } from '../../../../../lib/sum.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { ago, buildApp, buildCrash, moveTo } from '../../../../support/node-tools/leads-objects.ts';

const SIGNAL = new AbortController().signal;
const LOG = { namespace: 'shop', pod: 'a', container: 'a', previous: false };
const EMPTY = { metadata: {}, items: [] };

/** Returns the real reader on a manual clock, with an API server that takes `latencyMs` for each response. */
function createScene(latencyMs: number, respond: (request: KubeRequest, now: number) => unknown = () => EMPTY) {
  const clock = manualRuntime();
  const open = new Set<KubeRequest>();
  const seen = { times: [] as number[], mostOpen: 0, mostBytes: 0 };
  const read = async (request: KubeRequest) => {
    assert.equal(request.isRetried, false, 'a retry of the client would bypass the limits');
    seen.times.push(clock.monotonic());
    open.add(request);
    seen.mostOpen = Math.max(seen.mostOpen, open.size);
    seen.mostBytes = Math.max(
      seen.mostBytes,
      sumBy([...open], ({ maxBytes = 0 }) => maxBytes),
    );
    await sleep(clock, latencyMs, request.signal ?? SIGNAL);
    open.delete(request);
    return respond(request, clock.monotonic());
  };
  async function* stream(request: KubeRequest): AsyncGenerator<Uint8Array> {
    await read(request);
    yield Buffer.from(`${ago(1)} error: no such host\n`);
  }
  const cluster = new KubeClusterReader({ namespaces: [] }, { connect: async () => ({ read, stream }), clock });
  // Deadlines share their timers, because the manual clock is slow with thousands.
  const deadlines = new Map<number, AbortSignal>();
  cluster.withDeadline = (signal, ms) => {
    const deadline = deadlines.getOrInsertComputed(clock.monotonic() + ms, () => {
      const controller = new AbortController();
      clock.after(ms, () => controller.abort(new DOMException('late', 'TimeoutError')));
      return controller.signal;
    });
    return AbortSignal.any([signal, deadline]);
  };
  const listIn = (at: number, signal = SIGNAL) => cluster.list({ resource: 'pods', namespace: `n${at}` }, signal);
  return { cluster, clock, seen, listIn };
}

function assertWithinLimits({ times, mostOpen }: { times: readonly number[]; mostOpen: number }): void {
  assert.ok(mostOpen <= 20, `${mostOpen} requests were open`);
  for (const [first, from] of times.entries())
    for (const [last, to] of times.entries())
      if (last > first && last - first + 1 > 100 + (to - from) / 20)
        assert.fail(`${last - first + 1} requests in ${to - from} ms`);
}

const times = <T>(length: number, build: (at: number) => T) => Array.from({ length }, (_, at) => build(at));

test('request limits / a burst of 100 is not delayed, and then 50 follow in each second', async () => {
  const { clock, seen, listIn } = createScene(0);
  const lists = times(200, (at) => listIn(at));
  await clock.advance(2_000);
  await Promise.all(lists);
  assert.deepEqual([seen.times[99], seen.times[100], seen.times[199]], [0, 20, 2_000]);
});

test('request limits / logs and discovery count as open, and a queued request ends at its deadline', async () => {
  const { cluster, clock, seen, listIn } = createScene(5_000);
  const reads = [cluster.discover(0, SIGNAL), ...times(18, () => cluster.streamLog(LOG, () => true, SIGNAL))];
  await clock.advance(0);
  const signal = cluster.withDeadline(SIGNAL, 1_000);
  const object = { resource: 'pods', namespace: 'shop', name: 'a' } as const;
  const queued = [listIn(0, signal), cluster.get(object, signal), cluster.streamLog(LOG, () => true, signal)];
  const ended = Promise.all(queued.map((read) => assert.rejects(read, /in time/)));
  await clock.advance(1_000);
  await ended;
  await clock.advance(4_000);
  await Promise.all(reads);
  assert.equal(seen.times.length, 20);
});

test('request limits / a 429 pauses all requests, and its retry is one of them', async () => {
  const { cluster, clock, seen, listIn } = createScene(10, (_, now) => {
    if (now < 1_000) throw toClusterError('GET', 429, 'Too many requests', '2');
    return EMPTY;
  });
  const log = cluster.streamLog(LOG, () => true, SIGNAL);
  await clock.advance(100);
  const hasty = assert.rejects(listIn(0, cluster.withDeadline(SIGNAL, 500)), /in time, and throttles requests/);
  const patient = listIn(1);
  await clock.advance(3_000);
  await hasty;
  assert.deepEqual([await log, (await patient).cut, seen.times], ['complete', false, [0, 2_010, 2_030]]);
});

test('request limits / many lists of large objects have at most 64 MiB in flight', async () => {
  const { clock, seen, listIn } = createScene(100, ({ maxBytes = Number.POSITIVE_INFINITY }) => {
    if (maxBytes < 5e6) throw new MeshError('cluster-response-too-large', { request: 'GET', maxBytes });
    return EMPTY;
  });
  const lists = times(40, (at) => listIn(at));
  await clock.advance(2_000);
  await Promise.all(lists);
  assert.ok(seen.mostBytes <= 64 * 2 ** 20, `${seen.mostBytes} bytes`);
});

/** Starts the leads of 400 alerts at once, and returns them after their deadline. */
async function runStorm(toNamespace: (at: number) => string) {
  const items = buildApp('orders', { container: buildCrash() });
  const { cluster, clock, seen } = createScene(50, ({ resource, name, namespace = '' }) => {
    const plural = typeof resource === 'string' ? resource : resource.plural;
    const objects = moveTo(namespace, items).flatMap(([each, object]) => (each === plural ? [object] : []));
    if (name === undefined) return { metadata: {}, items: objects };
    const found = objects.find((object) => readText(object, 'metadata.name') === name);
    if (found === undefined) throw toClusterError('GET', 404, 'not found');
    return found;
  });
  const reading = {
    cluster: new MaskedReader(cluster, { redact: maskSecrets, readsLogs: true }),
    signal: SIGNAL,
    now: Date.parse(ago(0)),
  };
  const pending = times(400, (at) => findLeads({ namespaces: [toNamespace(at)] }, reading));
  await clock.advance(20_000);
  return { results: await Promise.all(pending), seen };
}

test('request limits / 400 alerts of one namespace keep the limits, and each gets its lead', async () => {
  const { results, seen } = await runStorm(() => 'shop');
  assertWithinLimits(seen);
  assert.deepEqual(new Set(results.map(({ leads }) => leads[0]?.object)), new Set(['Deployment shop/orders']));
});

test('request limits / 400 alerts of 100 namespaces keep the limits, and each gets a lead or names its gap', async () => {
  const { results, seen } = await runStorm((at) => `team-${at % 100}`);
  assertWithinLimits(seen);
  assert.ok(results.some(({ isBlind }) => !isBlind));
  assert.ok(results.every(({ leads, unread }) => leads.length > 0 || unread.length > 0));
});
