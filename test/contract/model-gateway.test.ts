import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { OpenAI } from 'openai';
import type { Budgets } from '../../roles/models/budget.ts';
import { choiceOf } from '../fakes/governed.ts';
import { runEndedRecord, runRequestedRecord } from '../fakes/records.ts';
import { type BrokenServer, brokenServer } from '../support/broken-server.ts';
import { beginStream, eventsOf, sendJson, startServer } from '../support/provider-rig.ts';
import { apiKeyOf, PROVIDER_KEY, runTokenOf, startRunGateway } from '../support/run-gateway.ts';
import { waitFor } from '../support/wait-for.ts';

const prices = { input: 1, output: 10 };
const [FIRST, SECOND] = [runTokenOf('first'), runTokenOf('second')];
const messages = [{ role: 'user' as const, content: 'Say hello.' }];

/** A gateway before one provider that speaks everything and one that does not. */
async function gatewayTo(baseUrl: string, budgets: Partial<Budgets> = {}) {
  const apiKey = apiKeyOf(PROVIDER_KEY);
  const started = await startRunGateway({
    tokens: [FIRST, SECOND],
    providers: [
      { name: 'mock', provider: 'openai', baseUrl, apiKey },
      { name: 'openai', provider: 'openai', apiKey },
    ],
    models: [
      choiceOf('mock', { model: 'opus', prices }),
      choiceOf('mock', { model: 'claude-sonnet-4' }),
      choiceOf('openai', { model: 'gpt' }),
    ],
    budgets,
  });
  const ask = (path: string, body: object, headers: Record<string, string> = { authorization: `Bearer ${FIRST}` }) =>
    fetch(`${started.gateway.url}/v1${path}`, {
      method: 'POST',
      headers,
      body: JSON.stringify({ model: 'opus', ...body }),
    });
  return { ...started, ask };
}

type Gateway = Awaited<ReturnType<typeof gatewayTo>>;

describe('the model gateway', () => {
  const model = new LLMock({ port: 0 });
  let open: Gateway;
  before(() => model.start());
  after(() => model.stop());
  beforeEach(() => {
    model.clearFixtures().clearRequests();
  });

  async function withGateway(body: () => Promise<void>, budgets: Partial<Budgets> = {}, url = `${model.url}/v1`) {
    open = await gatewayTo(url, budgets);
    try {
      await body();
    } finally {
      await open.close();
    }
  }

  it('gateway / chat / streams what the provider says, with its key, and writes its figures down', async () => {
    model.on({}, { content: 'Hello there.', usage: { prompt_tokens: 100, completion_tokens: 7 } });
    await withGateway(async () => {
      const client = new OpenAI({ apiKey: FIRST, baseURL: `${open.gateway.url}/v1`, maxRetries: 0 });
      const said: string[] = [];
      for await (const part of await client.chat.completions.create({ model: 'opus', messages, stream: true }))
        said.push(part.choices[0]?.delta.content ?? '');
      assert.equal(said.join(''), 'Hello there.');
      await waitFor('it is written down', async () => (await open.usage()).length > 0);
      assert.deepEqual(await open.usage(), [['acme/0', 100, 7, 170_000]]);
      const sent = JSON.stringify(model.getRequests());
      assert.ok(!sent.includes(FIRST), 'the token stays here');
    });
  });

  it('gateway / messages / the same as Anthropic speaks it, signed in by x-api-key', async () => {
    model.on({}, { content: 'Hello there.', usage: { input_tokens: 50, output_tokens: 3 } });
    await withGateway(async () => {
      const body = { messages, max_tokens: 100, stream: true };
      const reply = await open.ask('/messages?beta=true', body, { 'x-api-key': SECOND });
      assert.match(await reply.text(), /event: message_start[\s\S]*Hello[\s\S]*event: message_stop/);
      await waitFor('it is written down', async () => (await open.usage()).length > 0);
      assert.deepEqual(await open.usage(), [['acme/1', 50, 3, 80_000]], 'on the account of the run whose token it is');
    });
  });

  it('gateway / responses / whole answers too', async () => {
    model.on({}, { content: 'Hello there.', usage: { input_tokens: 20, output_tokens: 2 } });
    await withGateway(async () => {
      const reply = await open.ask('/responses', { input: 'Say hello.' });
      assert.match(await reply.text(), /Hello there/);
      await waitFor('it is written down', async () => (await open.usage()).length > 0);
      assert.deepEqual(await open.usage(), [['acme/0', 20, 2, 40_000]]);
    });
  });

  it('gateway / token / of a run that has ended, of one begun anew, and what is none opens nothing', async () => {
    await withGateway(async () => {
      await open.journal.append(runEndedRecord(0));
      await open.journal.append(runRequestedRecord(1, { attempt: 2 }));
      for (const [token, why] of [
        [FIRST, /has ended/],
        [SECOND, /replaced by a newer job/],
        [`${FIRST}x`, /has ended/],
        ['sk-123', /not a run token/],
      ] as const) {
        const reply = await open.ask('/messages', { messages }, { 'x-api-key': token });
        const { type, error } = (await reply.json()) as { type: string; error: { type: string; message: string } };
        assert.deepEqual([reply.status, type, error.type], [401, 'error', 'authentication_error']);
        assert.match(error.message, why);
      }
      assert.equal(model.getRequests().length, 0, 'the provider is not asked');
    });
  });

  it('gateway / git / a run is told what opens each repository that it names, and no other, until it has ended', async () => {
    await withGateway(async () => {
      const ask = async (token: string, repository: string, more = '') => {
        const url = `${open.gateway.url}/v1/git-token?repository=${encodeURIComponent(repository)}${more}`;
        const reply = await fetch(url, { headers: { authorization: `Bearer ${token}` } });
        return [reply.status, await reply.text()] as const;
      };
      assert.deepEqual(await ask(FIRST, 'https://github.com/acme/0.git'), [200, 'acme/0,write']);
      assert.deepEqual(await ask(SECOND, 'https://github.com/acme/1.git'), [200, 'acme/1,write']);
      assert.deepEqual(await ask(FIRST, 'https://github.com/acme/platform.git'), [200, 'acme/platform,read']);
      const workflows = (name: string) => ask(FIRST, `https://github.com/acme/${name}.git`, '&workflows=true');
      assert.deepEqual(await workflows('0'), [200, 'acme/0,workflows']);
      assert.deepEqual(await workflows('platform'), [200, 'acme/platform,read']);
      const [status, said] = await ask(FIRST, 'https://github.com/acme/1.git');
      assert.equal(status, 403);
      assert.match(
        said,
        /no token for the repository \S+acme\/1.git: it only has access to \S+acme\/0 and \S+acme\/platform/,
      );
      assert.equal((await ask(FIRST, ''))[0], 403);
      await open.journal.append(runEndedRecord(0));
      assert.equal((await ask(FIRST, 'https://github.com/acme/0.git'))[0], 401);
    });
  });

  it('gateway / budget / stops before the request that would exceed it, and says so', async () => {
    model.on({}, { content: 'Hello.', usage: { prompt_tokens: 100, completion_tokens: 100 } });
    await withGateway(
      async () => {
        const body = { messages, max_tokens: 100 };
        assert.equal((await open.ask('/chat/completions', body)).status, 200);
        await waitFor('it is written down', async () => (await open.usage()).length > 0);
        const refused = await open.ask('/chat/completions', body);
        assert.deepEqual([refused.status, refused.headers.get('x-should-retry')], [402, 'false']);
        assert.match(await refused.text(), /budget of the organisation/);
        assert.equal(model.getRequests().length, 1);
      },
      { day: { tokens: 300 } },
    );
  });

  it('gateway / trouble / 429 is the agent’s to heed, and costs nothing', async () => {
    model.on({}, { status: 429, error: { message: 'Slow down.', type: 'rate_limit_error' }, retryAfter: 7 });
    await withGateway(async () => {
      const reply = await open.ask('/chat/completions', { messages });
      assert.deepEqual([reply.status, reply.headers.get('retry-after')], [429, '7']);
      assert.match(await reply.text(), /Slow down/);
      assert.deepEqual(await open.usage(), []);
    });
  });

  it('gateway / trouble / a stream that is cut looks cut, and what came of it is counted', async () => {
    const event = 'data: {"choices":[{"delta":{"content":"Hel"}}]}\n\n';
    const cut: BrokenServer = await brokenServer((socket) => {
      const head = 'HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n';
      socket.write(`${head}${event.length.toString(16)}\r\n${event}\r\n`, () => setImmediate(() => socket.destroy()));
    });
    await withGateway(
      async () => {
        const reply = await open.ask('/chat/completions', { messages, stream: true });
        await assert.rejects(reply.text());
        await waitFor('it is written down', async () => (await open.usage()).length > 0);
        const [[, promptTokens = 0, completionTokens] = []] = await open.usage();
        assert.ok(Number(promptTokens) > 0);
        assert.equal(completionTokens, 1);
      },
      {},
      cut.url,
    );
    await cut.close();
  });

  it('gateway / chat / a server that refuses to be asked for its usage is asked without, at its own address', async (t) => {
    const stream = eventsOf('chat').join('');
    const { url, requests } = await startServer(t, (response, { body }) => {
      if (body.stream_options) sendJson(response, { message: { detail: [{ loc: ['body', 'stream_options'] }] } }, 422);
      else beginStream(response).end(stream);
    });
    const ask = async () =>
      assert.equal(await (await open.ask('/chat/completions', { messages, stream: true })).text(), stream);
    await withGateway(ask, {}, `${url}?api-version=1`);
    assert.equal(requests.at(-1)?.path, '/v1/chat/completions?api-version=1');
  });

  it('gateway / model / a short name is that of the configured model that has it in its own', async () => {
    await withGateway(async () => {
      model.on({}, { content: 'Hello.' });
      assert.equal((await open.ask('/messages', { model: 'sonnet', messages, max_tokens: 9 })).status, 200);
      assert.equal(Object(model.getLastRequest()?.body).model, 'claude-sonnet-4');
    });
  });

  it('gateway / model / a model that is not configured, or only speaks another API, is refused with a list of available ones', async () => {
    await withGateway(async () => {
      const unknown = await open.ask('/messages', { model: 'haiku', messages });
      assert.equal(unknown.status, 404);
      assert.match(
        await unknown.text(),
        /haiku is not available through the endpoint \/v1\/messages: the configured models are opus/,
      );
      const otherwise = await open.ask('/messages', { model: 'gpt', messages });
      assert.match(await otherwise.text(), /the provider openai does not support this API.*choose an agent/);
      assert.equal((await open.ask('/models', {})).status, 404);
    });
  });
});
