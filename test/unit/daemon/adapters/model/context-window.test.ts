import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { fetchContextWindow } from '../../../../../daemon/adapters/model/context-window.ts';
import { findAssumedContexts } from '../../../../../daemon/commands/offline/setup.ts';
import { Secret } from '../../../../../daemon/node/config/secret.ts';
import { modelSection } from '../../../../../daemon/node/config/sections/model.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { modelAt } from '../../../../support/model-servers/servers.ts';

/** Responses by URL: a status, or a body. */
type Routes = Record<string, number | object | ((body: string) => object)>;

async function serve(t: TestContext, routes: Routes, base = '/v1') {
  const requests: { url: string; keys: string[] }[] = [];
  const server = createServer(async (request, response) => {
    const { url = '', headers } = request;
    requests.push({ url, keys: Object.keys(headers).filter((name) => /^(Bearer )?key$/.test(String(headers[name]))) });
    const route = routes[url] ?? 404;
    const reply = typeof route === 'function' ? route(await text(request)) : route;
    if (typeof reply === 'number') response.writeHead(reply, { location: '/elsewhere' }).end();
    else response.end(JSON.stringify(reply));
  }).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const baseUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}${base}`;
  return { requests, server: { provider: 'openai', baseUrl, apiKey: new Secret('key', 'test') } as const };
}

const list = (...data: object[]) => ({ object: 'list', data });
const listing = (fields: object) => ({
  '/v1/models': list({ id: 'other', max_model_len: 999 }, { id: 'm', ...fields }),
});
const PROPS = { default_generation_settings: { n_ctx: 65_536 } };

interface ServerCase {
  readonly routes: Routes;
  readonly base?: string;
  /** Header of the last request that has the key. Default: `authorization`. */
  readonly key?: string;
}

const SERVERS: Readonly<Record<string, ServerCase>> = {
  vLLM: { routes: listing({ owned_by: 'vllm', max_model_len: 65_536 }) },
  OpenRouter: { routes: listing({ context_length: 65_536, top_provider: { context_length: 32_000 } }) },
  Groq: { routes: listing({ context_window: 65_536, max_completion_tokens: 8_192 }) },
  'Mistral, by an alias': { routes: listing({ id: 'm-2512', aliases: ['m'], max_context_length: 65_536 }) },
  Together: { routes: { '/v1/models': [{ id: 'm', context_length: 65_536 }] } },
  LiteLLM: { routes: listing({ owned_by: 'openai', max_input_tokens: 65_536 }) },
  'an older LiteLLM, whose smallest deployment counts': {
    routes: {
      ...listing({ owned_by: 'openai' }),
      '/v1/model/info': list(
        ...[200_000, null, 65_536].map((limit) => ({ model_name: 'm', model_info: { max_input_tokens: limit } })),
        { model_name: 'other', model_info: { max_input_tokens: 999 } },
      ),
    },
  },
  Anthropic: {
    base: '/anthropic/v1',
    key: 'x-api-key',
    routes: { '/anthropic/v1/models?limit=1000': list({ id: 'm', max_input_tokens: 65_536, max_tokens: 8_192 }) },
  },
  Gemini: {
    base: '/v1beta/openai/',
    key: 'x-goog-api-key',
    routes: {
      '/v1beta/openai/models': list({ id: 'models/m', owned_by: 'google' }),
      '/v1beta/models/m': { inputTokenLimit: 65_536 },
    },
  },
  'llama.cpp': { routes: listing({ owned_by: 'llamacpp', meta: { n_ctx: 65_536, n_ctx_train: 262_144 } }) },
  'an older llama.cpp, under any name and behind a path': {
    base: '/llama/v1',
    routes: {
      '/llama/v1/models': list({ id: 'q.gguf', owned_by: 'llamacpp', meta: { n_ctx_train: 262_144 } }),
      '/llama/props?model=q.gguf': PROPS,
    },
  },
  Ollama: {
    routes: {
      ...listing({ id: 'm:latest', owned_by: 'library' }),
      '/api/ps': { models: [{ name: 'm:latest', context_length: 65_536 }] },
    },
  },
  'LM Studio': {
    routes: {
      ...listing({ owned_by: 'organization_owner', max_context_length: 262_144 }),
      '/api/v0/models': list({ id: 'm', state: 'loaded', max_context_length: 262_144, loaded_context_length: 65_536 }),
    },
  },
};
for (const [name, { routes, base, key = 'authorization' }] of Object.entries(SERVERS)) {
  test(`model / context window / is read from ${name}`, async (t) => {
    const { server, requests } = await serve(t, routes, base);
    assert.equal(await fetchContextWindow(server, 'm', false), 65_536);
    assert.deepEqual(requests.at(-1)?.keys, [key]);
    assert.equal(requests.length, Object.keys(routes).length);
  });
}

test('model / context window / Ollama loads a model only if it is about to be asked', async (t) => {
  const models: object[] = [];
  const load = (body: string) => ({ done: models.push({ name: JSON.parse(body).model, context_length: 4_096 }) > 0 });
  const { server } = await serve(t, { ...listing({ id: 'm:8b' }), '/api/ps': { models }, '/api/generate': load });
  assert.equal(await fetchContextWindow(server, 'm:8b', false), 'not-loaded');
  assert.deepEqual(models, []);
  assert.equal(await fetchContextWindow(server, 'm:8b', true), 4_096);
});

test('model / context window / a llama.cpp router loads a model only if it is about to be asked', async (t) => {
  const routes = { ...listing({ owned_by: 'llamacpp', status: { value: 'unloaded' } }), '/props?model=m': PROPS };
  const { server, requests } = await serve(t, routes);
  assert.equal(await fetchContextWindow(server, 'm', false), 'not-loaded');
  assert.equal(requests.length, 1);
  assert.equal(await fetchContextWindow(server, 'm', true), 65_536);
});

const UNSTATED: Readonly<Record<string, Routes>> = {
  'no list': {},
  'a redirect': { '/v1/models': 302, '/elsewhere': list({ id: 'm', max_model_len: 65_536 }) },
  'a list without sizes': listing({}),
  'a list of other things': { '/v1/models': { data: [null, 7, { id: 7 }] } },
  'only other models': listing({ id: 'm2', max_model_len: 65_536 }),
  placeholders: listing({ max_model_len: 0, context_length: '8k', context_window: 1e30, max_input_tokens: null }),
};
for (const [name, routes] of Object.entries(UNSTATED)) {
  test(`model / context window / is unstated after one request: ${name}`, async (t) => {
    const { server, requests } = await serve(t, routes);
    assert.equal(await fetchContextWindow(server, 'm', true), 'unstated');
    assert.equal(requests.length, 1);
  });
}

test('model / context window / a server that is starting is unavailable, not silent about the size', async (t) => {
  const { server } = await serve(t, { '/v1/models': 503 });
  await assert.rejects(fetchContextWindow(server, 'm', true), /503/);
});

test('model / context window / the server corrects the size of a family, but of no catalog entry', async (t) => {
  const names = ['claude-next', 'claude-opus-5-5', 'mine'];
  const { server } = await serve(t, { '/v1/models': list(...names.map((id) => ({ id, context_length: 65_536 }))) });
  const isCorrected = async (name: string) => {
    const settings = { name, catalog: [{ name: 'mine', context: 200_000 }] };
    const model = modelAt({ url: server.baseUrl }, settings, manualRuntime());
    await model.prepare({ modelClass: 'small', signal: t.signal });
    return model.promptTokens('small') < 65_536;
  };
  assert.deepEqual(await Promise.all(names.map(isCorrected)), [true, false, false]);
});

test('model / context window / model.context is that of model.name alone', async (t) => {
  const { server } = await serve(t, listing({}));
  const classes = { small: ['openai/tiny'], large: ['openai/big'] };
  const settings = { name: 'big', context: 131_072, classes, catalog: [{ name: 'tiny', context: 8_192 }] };
  const model = modelAt({ url: server.baseUrl }, settings, manualRuntime());
  assert.ok(model.promptTokens('small') < 8_192);
  assert.ok(model.promptTokens('large') > 65_536);
});

test('model / context window / init names only the models whose size nobody states', async (t) => {
  const { server } = await serve(t, listing({}));
  const classes = { small: ['openai/m', 'openai/other', 'openai/gpt-6-luna', 'openai/claude-next'] };
  const section = modelSection.schema.parse({ baseUrl: server.baseUrl, name: 'm', classes });
  const assumed = await findAssumedContexts({ ...section, name: 'm', apiKey: undefined, providers: [] });
  assert.deepEqual(assumed, [{ model: 'openai/m', tokens: 32_768 }]);
});
