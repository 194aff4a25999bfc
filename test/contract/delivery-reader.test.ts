import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { DeliveryReader } from '../../daemon/web/http/webhooks/delivery-reader.ts';
import type { PrepareDelivery } from '../../daemon/web/http/webhooks/reader-messages.ts';
import { LIMITS } from '../../protocols/names.ts';
import { prepareDelivery } from '../../roles/aggregator/prepare-delivery.ts';
import type { Delivery, DeliveryRequest } from '../../roles/ports/ingest.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { exampleWebhooks, signatureOf } from '../support/github.ts';

const SECRET = 'a-secret-for-tests';
const READER = new URL('../../daemon/node/reader-thread.ts', import.meta.url);
const MORTAL = new URL('../fixtures/reader/mortal-reader.ts', import.meta.url);
const LARGE = ' '.repeat(1024 * 1024);

const inMain: PrepareDelivery = ({ body }) => ({
  status: 'not-ours',
  event: `main ${Buffer.from(body).toString().trim()}`,
});

/** Its clock stands still, so that all requests fall into one window. */
function build(t: TestContext, entry: URL, prepare: PrepareDelivery) {
  const runtime = manualRuntime();
  const own = { secrets: ['old', SECRET], org: 'acme' };
  const options = () => ({ github: own, gitea: own, alertmanager: own, grafana: own, gitlens: own });
  const reader = new DeliveryReader({ entry, prepare, options, runtime });
  t.after(() => reader.stop());
  return { reader, runtime, own };
}

function requestOf(text: string, event = 'star', id = 'd'): DeliveryRequest {
  const body = Buffer.from(text);
  const headers = {
    'x-github-event': event,
    'x-github-delivery': id,
    'x-hub-signature-256': signatureOf(SECRET, body),
    'content-type': 'application/json',
  };
  return { source: 'github', headers, body, receivedAt: 1_700_000_000_000 };
}

/** What the aggregator sees of a delivery: absent and undefined fields are alike, and so are all kinds of bytes. */
function seen(delivery: Delivery): unknown {
  if (delivery.status !== 'event') return delivery;
  const { whole, written, ...rest } = delivery;
  const texts = [whole, written?.bytes].map((bytes) => bytes && Buffer.from(bytes).toString());
  return JSON.parse(JSON.stringify({ ...rest, texts, at: written?.at }));
}

const whereOf = (delivery: Delivery) => (delivery.status === 'not-ours' ? delivery.event : delivery.status);

test('http / reader / the thread makes of every example what the main thread makes of it', async (t) => {
  const { reader, own } = build(t, READER, () => assert.fail('read in the main thread'));
  const issue = exampleWebhooks().find(({ event }) => event === 'issues') ?? assert.fail('no example');
  const { payload } = issue as { payload: { issue: object } };
  const long = { ...payload, issue: { ...payload.issue, body: 'ä'.repeat(2 * LIMITS.recordBytes) } };
  const requests = [{ event: 'issues', payload: long }, ...exampleWebhooks()].map((each, i) =>
    requestOf(JSON.stringify(each.payload), each.event, `d-${i}`),
  );
  const expected = requests.map((request) => prepareDelivery(request, own));
  assert.ok(expected.filter(({ status }) => status === 'event').length > 100);
  assert.ok(expected.some((each) => each.status === 'event' && each.whole !== undefined));
  // The second round uses the memory of the first.
  for (let round = 0; round < 2; round++) {
    assert.deepEqual((await Promise.all(requests.map(reader.read))).map(seen), expected.map(seen));
  }
});

test('http / reader / the body of a truncated event stays intact while the thread reads further requests', async (t) => {
  const { reader } = build(t, READER, prepareDelivery);
  const requests = ['a', 'b', 'c'].map((letter) =>
    requestOf(JSON.stringify({ action: 'opened', issue: { number: 1, body: letter.repeat(400_000) } }), 'issues'),
  );
  await reader.read(requestOf(LARGE));
  const deliveries: Delivery[] = [];
  for (const request of requests) deliveries.push(await reader.read(request));
  for (const [i, delivery] of deliveries.entries()) {
    assert.ok(delivery.status === 'event' && delivery.whole !== undefined);
    assert.equal(Buffer.compare(delivery.whole, requests[i]?.body ?? Buffer.alloc(0)), 0);
  }
});

test('http / reader / few small requests need no thread', async (t) => {
  const { reader, runtime } = build(t, MORTAL, inMain);
  for (let i = 0; i < 500; i++) {
    assert.equal(whereOf(await reader.read(requestOf('a'))), 'main a');
    await runtime.advance(5);
  }
  assert.equal(reader.hasThread, false);
});

test('http / reader / many at once go to the thread, and come back in their order', async (t) => {
  const { reader } = build(t, MORTAL, inMain);
  const came: string[] = [];
  const numbers = Array.from({ length: 500 }, (_, i) => String(i));
  await Promise.all(numbers.map(async (text) => came.push(whereOf(await reader.read(requestOf(text))))));
  assert.deepEqual([came[0], came.at(-1)], ['main 0', 'thread 499']);
  assert.deepEqual(
    came.map((each) => each.split(' ')[1]),
    numbers,
  );
});

test('http / reader / a small request does not overtake a large one', async (t) => {
  const { reader, runtime } = build(t, MORTAL, inMain);
  const large = reader.read(requestOf(`a${LARGE}`));
  await runtime.advance(1_000);
  assert.deepEqual((await Promise.all([large, reader.read(requestOf('b'))])).map(whereOf), ['thread a', 'thread b']);
});

test('http / reader / the thread ends within two minutes of its last request, and another one starts for more', async (t) => {
  const { reader, runtime } = build(t, MORTAL, inMain);
  await reader.read(requestOf(LARGE));
  await runtime.advance(60_000);
  assert.equal(reader.hasThread, true);
  await runtime.advance(60_000);
  assert.equal(reader.hasThread, false);
  assert.equal(whereOf(await reader.read(requestOf(`a${LARGE}`))), 'thread a');
});

test('http / reader / a changed secret is valid in the thread at once', async (t) => {
  const { reader, own } = build(t, READER, prepareDelivery);
  const request = requestOf(`{"action":"created"}${LARGE}`);
  assert.equal((await reader.read(request)).status, 'not-ours');
  own.secrets = ['new'];
  assert.deepEqual(await reader.read(request), { status: 'refused', code: 'signature-wrong', facts: {} });
});

test('http / reader / a thread that dies refuses what it had, and another one takes its place', async (t) => {
  const { reader, runtime } = build(t, MORTAL, inMain);
  const refused = {
    status: 'refused',
    code: 'overloaded',
    facts: { reason: 'the webhook reader thread exited with code 7' },
  };
  const lost = [reader.read(requestOf(`die${LARGE}`)), reader.read(requestOf('a'))];
  assert.deepEqual(await Promise.all(lost), [refused, refused]);
  assert.deepEqual(
    runtime.lines.map(({ phrase }) => phrase),
    ['the webhook reader thread crashed; the webhooks it was reading get 503, and a new thread starts when needed'],
  );
  assert.equal(whereOf(await reader.read(requestOf(`b${LARGE}`))), 'thread b');
});

test('http / reader / a stop refuses what is still being read', async (t) => {
  const { reader, runtime } = build(t, MORTAL, inMain);
  const reading = reader.read(requestOf(LARGE));
  await reader.stop();
  assert.equal((await reading).status, 'refused');
  assert.deepEqual(runtime.lines, []);
});
