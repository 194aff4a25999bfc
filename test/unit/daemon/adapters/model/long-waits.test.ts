import assert from 'node:assert/strict';
import { once } from 'node:events';
import http, { type ServerResponse } from 'node:http';
import { type AddressInfo, connect, createServer as createRelay } from 'node:net';
import { mock, type TestContext, test } from 'node:test';
import { modelSection } from '../../../../../daemon/node/config/sections/model.ts';
import { getSpentTokens, isIdleTimeout } from '../../../../../roles/ports/models/model-provider.ts';
import { choiceOf } from '../../../../fakes/governed.ts';
import {
  ANSWERS,
  answerOf,
  beginStream,
  CALL,
  eventsOf,
  failureOf,
  PROTOCOL_NAMES,
  providerAt,
  sendJson,
  startServer,
  VALUE,
} from '../../../../support/provider-rig.ts';
import { runTokenOf, startRunGateway } from '../../../../support/run-gateway.ts';

// Needs its own process: the clock is simulated throughout, because Node's fetch keeps one timer for all its requests.
mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
// Simulated timers ignore `refresh`. Without that method, fetch sets a new timer instead.
const setSimulated = setTimeout;
mock.method(globalThis, 'setTimeout', (...given: Parameters<typeof setTimeout>) => {
  return Object.assign(setSimulated(...given), { refresh: undefined });
});

const MINUTE_MS = 60_000;
const { timeout: DEFAULT_TIMEOUT_MS } = modelSection.schema.parse({});
/** Node's fetch counts its timeouts in steps of half a second. */
const STEP_MS = 500;

/** Lets simulated time pass while sockets go on working. */
async function pass(ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += STEP_MS) {
    await new Promise(setImmediate);
    mock.timers.tick(STEP_MS);
  }
}

/** A server that answers when the test does. */
async function startSlowServer(t: TestContext) {
  const { promise: asked, resolve } = Promise.withResolvers<ServerResponse>();
  return { ...(await startServer(t, resolve)), asked };
}

test('model / long waits / the simulated clock reaches the 300 s of Node’s own fetch', async (t) => {
  const { url, asked } = await startSlowServer(t);
  const failure = fetch(url, { method: 'POST', body: '{}' }).catch((error: Error) => Object(error.cause).code);
  await asked;
  await pass(10 * MINUTE_MS);
  assert.equal(await failure, 'UND_ERR_HEADERS_TIMEOUT');
});

for (const protocol of PROTOCOL_NAMES) {
  const [first = '', ...rest] = eventsOf(protocol);

  test(`model / long waits / ${protocol} / by default a model may say nothing for ten minutes, twice`, async (t) => {
    const { url, asked, requests } = await startSlowServer(t);
    const completion = providerAt(url, { protocol, timeout: DEFAULT_TIMEOUT_MS }).complete(CALL);
    const response = await asked;
    await pass(10 * MINUTE_MS);
    beginStream(response).write(first);
    await pass(10 * MINUTE_MS);
    response.end(rest.join(''));
    assert.deepEqual([answerOf(await completion), requests.length], [VALUE, 1]);
  });

  test(`model / long waits / ${protocol} / an answer that keeps coming may take many times the timeout`, async (t) => {
    const { url, asked } = await startSlowServer(t);
    const completion = providerAt(url, { protocol, timeout: MINUTE_MS }).complete(CALL);
    const response = beginStream(await asked);
    for (const event of [first, ': thinking\n\n', ...rest]) {
      await pass(0.75 * MINUTE_MS);
      response.write(event);
    }
    assert.deepEqual(answerOf(await completion), VALUE);
  });

  test(`model / long waits / ${protocol} / silence ends a call, names the setting and counts the usage`, async (t) => {
    const { url, asked, requests } = await startSlowServer(t);
    const failure = failureOf(providerAt(url, { protocol, timeout: MINUTE_MS }).complete(CALL));
    const response = beginStream(await asked);
    const closed = once(response, 'close');
    response.write([first, ...rest.slice(0, 4)].join(''));
    await pass(2 * MINUTE_MS);
    const error = await failure;
    assert.deepEqual([isIdleTimeout(error), requests.length], [true, 1]);
    assert.match(error.fix, /model\.timeout/);
    const { promptTokens = 0, completionTokens = 0 } = getSpentTokens(error) ?? {};
    assert.ok(promptTokens > 0 && completionTokens > 1, JSON.stringify(error.facts));
    await closed;
  });
}

test('model / long waits / a timeout beyond the range of timers does not end a call at once', async (t) => {
  const { url, asked } = await startSlowServer(t);
  const completion = providerAt(url, { timeout: 2 ** 32 }).complete(CALL);
  const response = await asked;
  await pass(MINUTE_MS);
  sendJson(response, ANSWERS.chat);
  assert.deepEqual(answerOf(await completion), VALUE);
});

test('model / long waits / calls that fell silent or were ended do not pause the provider', async (t) => {
  let arrival = Promise.withResolvers<void>();
  const { url } = await startServer(t, (response, { body }) =>
    body.model === 'slow' ? arrival.resolve() : sendJson(response, ANSWERS.chat),
  );
  const provider = providerAt(url, { timeout: 1_000 });
  const deadline = new AbortController();
  for (const end of [() => pass(2_000), () => deadline.abort()]) {
    arrival = Promise.withResolvers();
    const failure = failureOf(provider.complete({ ...CALL, model: 'slow', signal: deadline.signal }));
    await arrival.promise;
    await end();
    assert.ok(getSpentTokens(await failure), 'the server may have worked');
    assert.deepEqual(answerOf(await provider.complete(CALL)), VALUE);
  }
});

async function askGateway(t: TestContext, baseUrl: string, timeoutMs: number): Promise<Response> {
  const token = runTokenOf('first');
  const { gateway, close } = await startRunGateway({
    tokens: [token],
    providers: [{ name: 'slow', provider: 'openai', baseUrl }],
    models: [choiceOf('slow', { model: 'm', timeoutMs })],
  });
  t.after(() => Promise.all([close(), pass(10_000)]));
  const body = JSON.stringify({ model: 'm', stream: true, input: 'Write it.' });
  return fetch(`${gateway.url}/v1/responses`, { method: 'POST', headers: { authorization: `Bearer ${token}` }, body });
}

test('model / long waits / gateway / an agent with Node’s own timeouts outlasts ten minutes of silence', async (t) => {
  const { url, asked } = await startSlowServer(t);
  const [first = '', ...rest] = eventsOf('responses');
  const text = askGateway(t, url, DEFAULT_TIMEOUT_MS).then((reply) => reply.text());
  const response = beginStream(await asked);
  response.write(first.slice(0, 20));
  await pass(MINUTE_MS);
  response.write(first.slice(20));
  await pass(10 * MINUTE_MS);
  response.end(rest.join(''));
  assert.ok((await text).startsWith(first), 'nothing is put into an event');
  assert.equal((await text).replaceAll(': keep-alive\n\n', ''), first + rest.join(''));
});

test('model / long waits / gateway / a provider that sends no headers is given up, with the setting named', async (t) => {
  const { url, asked } = await startSlowServer(t);
  const reply = askGateway(t, url, MINUTE_MS);
  await asked;
  await pass(2 * MINUTE_MS);
  assert.equal((await reply).status, 503);
  assert.match(await (await reply).text(), /sent no data for 60000 ms.*model\.timeout/);
});

test('model / long waits / a request goes through the proxy of the process, and may be as slow there', async (t) => {
  const { url, asked } = await startSlowServer(t);
  const port = Number(new URL(url).port);
  let relayed = 0;
  const proxy = createRelay((socket) => {
    relayed += 1;
    socket.pipe(connect(port, '127.0.0.1')).pipe(socket);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void proxy.close());
  t.after(http.setGlobalProxyFromEnv({ HTTP_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` }));
  const completion = providerAt(url, { timeout: DEFAULT_TIMEOUT_MS }).complete(CALL);
  const response = await asked;
  await pass(10 * MINUTE_MS);
  sendJson(response, ANSWERS.chat);
  assert.deepEqual([answerOf(await completion), relayed], [VALUE, 1]);
});
