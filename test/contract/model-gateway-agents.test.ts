import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { choiceOf } from '../fakes/governed.ts';
import { exchange } from '../support/http.ts';
import { apiKeyOf, PROVIDER_KEY, type RunGatewayOptions, runTokenOf, startRunGateway } from '../support/run-gateway.ts';
import { type Asked, type ScriptedAnswer, scriptedHttp } from '../support/scripted-http.ts';
import { waitFor } from '../support/wait-for.ts';

// What coding agents need of the gateway beside a model: https://code.claude.com/docs/en/llm-gateway-protocol

const TOKEN = runTokenOf('first');
/** Of claude-opus-5-5. */
const prices = { input: 4, output: 20 };
const messages = [{ role: 'user', content: 'Say hello.' }];
const ANSWER = { type: 'message', content: [], usage: { input_tokens: 10, output_tokens: 5 } };

async function gatewayBefore(
  t: TestContext,
  answer: (asked: Asked) => ScriptedAnswer,
  options: Partial<RunGatewayOptions> = {},
) {
  const provider = await scriptedHttp(t, answer);
  const started = await startRunGateway({
    tokens: [TOKEN],
    providers: [
      {
        name: 'mock',
        provider: 'anthropic',
        baseUrl: `${provider.url}/v1`,
        apiKey: apiKeyOf(PROVIDER_KEY),
        workspace: 'wrkspc_1',
      },
    ],
    models: [choiceOf('mock', { model: 'claude-opus-5-5', prices })],
    ...options,
  });
  t.after(() => started.close());
  const url = started.gateway.url ?? assert.fail('no address');
  const ask = (path: string, body: object, headers: Record<string, string> = {}) =>
    fetch(`${url}/v1${path}`, {
      method: 'POST',
      headers: { 'x-api-key': TOKEN, ...headers },
      body: JSON.stringify({ model: 'claude-opus-5-5', messages, ...body }),
    });
  const lastBody = () => Object(provider.asked.at(-1)?.body);
  return { ...started, url, ask, lastBody, asked: provider.asked };
}

const answered = (): ScriptedAnswer => ({ json: JSON.stringify(ANSWER) });

test('gateway / headers / all of Anthropic’s go both ways, and what signs in stays', async (t) => {
  const sent = { 'anthropic-version': '2026-01-01', 'anthropic-beta': 'a,b', 'anthropic-new-thing': 'x' };
  const told = { 'anthropic-priority': 'high', 'retry-after-ms': '5', 'set-cookie': 'a=b' };
  const { ask, asked } = await gatewayBefore(t, () => ({ ...answered(), headers: told }));
  const reply = await ask(
    '/messages',
    { max_tokens: 9 },
    { ...sent, cookie: 'c=d', 'anthropic-workspace-id': 'wrkspc_2' },
  );
  const [request] = asked;
  for (const [name, value] of Object.entries(sent)) assert.equal(request?.headers[name], value);
  assert.deepEqual([request?.headers.cookie, request?.headers['x-api-key']], [undefined, PROVIDER_KEY]);
  assert.equal(request?.headers['anthropic-workspace-id'], 'wrkspc_1');
  assert.equal(reply.headers.get('anthropic-priority'), 'high');
  assert.equal(reply.headers.get('retry-after-ms'), '5');
  assert.equal(reply.headers.get('set-cookie'), null);
});

test('gateway / count / is the provider’s, and costs nothing', async (t) => {
  const { ask, asked, usage } = await gatewayBefore(t, () => ({ json: '{"input_tokens":321}' }), {
    budgets: { day: { usd: 0 } },
  });
  const reply = await ask('/messages/count_tokens', {});
  assert.deepEqual([reply.status, await reply.json()], [200, { input_tokens: 321 }]);
  assert.equal(asked[0]?.path, '/v1/messages/count_tokens');
  assert.deepEqual(await usage(), []);
});

test('gateway / count / is estimated where the provider has none', async (t) => {
  const { ask, usage } = await gatewayBefore(t, () => ({ status: 404 }));
  const reply = await ask('/messages/count_tokens', { messages: [{ role: 'user', content: 'word '.repeat(1_000) }] });
  const { input_tokens } = (await reply.json()) as { input_tokens: number };
  assert.ok(input_tokens > 1_000 && input_tokens < 2_500, String(input_tokens));
  assert.deepEqual(await usage(), []);
});

test('gateway / pictures / one screenshot of 450 kB is within a budget of $10, and ten are', async (t) => {
  const data = Buffer.alloc(450_000, 7).toString('base64');
  const source = { type: 'base64', media_type: 'image/png', data };
  const { ask } = await gatewayBefore(t, answered, { budgets: { day: { usd: 10 } } });
  for (const count of [1, 10]) {
    const content = Array.from({ length: count }, () => ({ type: 'image', source }));
    const reply = await ask('/messages', { max_tokens: 1_000, messages: [{ role: 'user', content }] });
    assert.equal(reply.status, 200, await reply.text());
  }
});

test('gateway / answer limit / is lowered to what the budget pays for, and the provider tells who was cut', async (t) => {
  const cut = { ...ANSWER, stop_reason: 'max_tokens' };
  const { ask, lastBody } = await gatewayBefore(t, () => ({ json: JSON.stringify(cut) }), {
    budgets: { day: { usd: 1 } },
  });
  const reply = await ask('/messages', { max_tokens: 128_000, thinking: { type: 'enabled', budget_tokens: 100_000 } });
  assert.equal(reply.status, 200);
  assert.equal(Object(await reply.json()).stop_reason, 'max_tokens');
  const { max_tokens, thinking } = lastBody();
  assert.ok(max_tokens > 49_000 && max_tokens <= 50_000, String(max_tokens));
  assert.ok(thinking.budget_tokens < max_tokens);
});

test('gateway / answer limit / an agent that names none gets one where the budget wants it', async (t) => {
  const { ask, lastBody } = await gatewayBefore(t, answered, { budgets: { day: { usd: 0.5 } } });
  assert.equal((await ask('/responses', { input: 'Say hello.' })).status, 200);
  assert.ok(lastBody().max_output_tokens < 25_000);
});

test('gateway / answer limit / where too little is left for an answer the agent ends', async (t) => {
  const { ask, asked } = await gatewayBefore(t, answered, { budgets: { day: { usd: 0.05 } } });
  const reply = await ask('/messages', { max_tokens: 128_000 });
  assert.deepEqual([reply.status, reply.headers.get('x-should-retry')], [402, 'false']);
  assert.equal(Object(await reply.json()).error.type, 'billing_error');
  assert.equal(asked.length, 0);
});

test('gateway / token / is looked at before a body is read', async (t) => {
  const { url } = await gatewayBefore(t, answered);
  const head =
    'POST /v1/messages HTTP/1.1\r\nhost: a\r\nconnection: close\r\nx-api-key: sk-1\r\ncontent-length: 30000000';
  assert.match(await exchange(url, `${head}\r\n\r\n{`), /^HTTP\/1.1 401 /);
});

test('gateway / bodies / one that is too large is told so', async (t) => {
  const { url } = await gatewayBefore(t, answered);
  const head = `POST /v1/messages HTTP/1.1\r\nhost: a\r\nconnection: close\r\nx-api-key: ${TOKEN}`;
  assert.match(await exchange(url, `${head}\r\ncontent-length: 40000000\r\n\r\n{`), /^HTTP\/1.1 413 /);
});

test('gateway / bodies / beyond the memory for them a request waits, and is told to come back', async (t) => {
  const { url, ask } = await gatewayBefore(t, answered, { bodies: { bytes: 1_000, waitMs: 50 } });
  const { hostname, port } = new URL(url);
  const slow = connect(Number(port), hostname);
  slow.write(`POST /v1/messages HTTP/1.1\r\nhost: a\r\nx-api-key: ${TOKEN}\r\ncontent-length: 950\r\n\r\n{`);
  const refused = await waitFor('there is no room', async () => {
    const reply = await ask('/messages', { max_tokens: 9 });
    await reply.text();
    return reply.status === 503 ? reply : undefined;
  });
  assert.deepEqual([refused.headers.get('retry-after'), refused.headers.get('x-should-retry')], ['5', 'true']);
  slow.destroy();
  await waitFor('the room is free again', async () => (await ask('/messages', { max_tokens: 9 })).status === 200);
});
