import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it, test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { fetchModelIds } from '../../../../../daemon/adapters/model/fetch-models.ts';
import { Secret } from '../../../../../daemon/node/config/secret.ts';
import { hasCode, MeshError } from '../../../../../protocols/errors.ts';
import { type Answer, AnswerSchema } from '../../../../../protocols/work/result.ts';
import type { Message, Model, OutputFormat } from '../../../../../roles/ports/models/model.ts';
import {
  type CountingMeter,
  countingMeter,
  type ManualRuntime,
  manualRuntime,
} from '../../../../fakes/manual-runtime.ts';
import { ANSWER } from '../../../../fakes/scripted-model.ts';
import { type BrokenServer, brokenServer, HEAD } from '../../../../support/broken-server.ts';
import { type OneProviderOptions, oneProvider } from '../../../../support/one-provider.ts';
import { scriptedHttp } from '../../../../support/scripted-http.ts';
import { waitFor } from '../../../../support/wait-for.ts';

const KEY = 'sk-test-0123456789abcdef';
const GOOD = JSON.stringify(ANSWER);
const never = new AbortController().signal;
const form: OutputFormat<Answer> = { name: 'answer', schema: AnswerSchema };
const messages: readonly Message[] = [
  { role: 'system', text: 'You are a test.' },
  { role: 'user', text: 'Look at this.' },
];
const asker = { modelClass: 'small', signal: never } as const;
const ask = (model: Model, signal = never) => model.turn({ messages, form, modelClass: 'small', signal });
const TOOL = {
  name: 'read_file',
  description: 'Reads a file.',
  parameters: { type: 'object', properties: { path: { type: 'string' } }, required: ['path'] },
};

let runtime: ManualRuntime;
let meter: CountingMeter;

function modelAt(baseUrl: string, options: Partial<OneProviderOptions> = {}): Model {
  return oneProvider(
    {
      name: 'gpt-4o-mini',
      provider: 'openai',
      baseUrl,
      apiKey: new Secret(KEY, 'test'),
      temperature: 0.2,
      maxTokens: 500,
      timeout: 10_000,
      prices: { input: 2, output: 10 },
      maxRetries: 0,
      ...options,
    },
    { runtime, meter },
  );
}

async function failureOf(model: Model): Promise<MeshError> {
  const error = await ask(model).then(
    () => assert.fail('it answered'),
    (caught: unknown) => caught,
  );
  assert.ok(error instanceof MeshError, String(error));
  assert.ok(!error.message.includes(KEY), 'the key stays secret');
  return error;
}

beforeEach(() => {
  runtime = manualRuntime();
  meter = countingMeter();
});

describe('model / openai / a server that answers', () => {
  const server = new LLMock({ port: 0 });
  before(() => server.start());
  beforeEach(() => server.reset().clearChaos());
  after(() => server.stop());
  const url = () => `${server.url}/v1`;
  const bodies = () =>
    server
      .getRequests()
      .map(({ body }) => body as Record<string, unknown> & { messages: { role: string; content: string }[] });

  it('model / openai / sends prompts, model, limits and the schema, with the key in the header', async () => {
    server.on({ userMessage: /./ }, { content: GOOD });
    await ask(modelAt(url()));
    const [request] = server.getRequests();
    assert.equal(request?.path, '/v1/chat/completions');
    const [body] = bodies();
    assert.deepEqual(body?.messages, [
      { role: 'system', content: 'You are a test.' },
      { role: 'user', content: 'Look at this.' },
    ]);
    assert.equal(body?.model, 'gpt-4o-mini');
    assert.equal(body?.temperature, 0.2);
    assert.equal(body?.max_tokens, 500);
    const format = JSON.stringify(body?.response_format);
    assert.match(format, /"type":"json_schema".*"strict":true/);
    assert.match(format, /"where":\{"anyOf":\[\{"type":"string"\},\{"type":"null"\}\]\}/);
    assert.match(format, /"required":\["severity","title","detail","where"/);
  });

  it('model / openai / a refused key stays refused until a call is answered, whatever the list of models says', async () => {
    const apiKey = new Secret(KEY, 'test');
    const model = modelAt(url(), { apiKey });
    server.on({ userMessage: /./ }, { error: { message: `Incorrect API key provided: ${KEY}` }, status: 401 });
    await failureOf(model);
    assert.match(apiKey.state.refusal ?? '', /401 Incorrect API key provided: \*\*\*/);
    assert.equal(model.problem, undefined, 'it would outlast a new key');
    await fetchModelIds({ name: 'openai', provider: 'openai', baseUrl: url(), apiKey }, 'gpt-4o-mini');
    assert.ok(apiKey.state.refusal);
    server.reset().on({ userMessage: /./ }, { content: GOOD });
    await ask(model);
    assert.equal(apiKey.state.refusal, undefined);
  });

  it('model / openai / counts tokens and their cost at the configured prices', async () => {
    server.on(
      { userMessage: /./ },
      { content: GOOD, usage: { prompt_tokens: 1_000, completion_tokens: 100, total_tokens: 1_100 } },
    );
    const { usage } = await ask(modelAt(url()));
    assert.deepEqual(usage, { promptTokens: 1_000, completionTokens: 100, costUsd: (1_000 * 2 + 100 * 10) / 1e6 });
    assert.equal(meter.total('mindmesh_model_tokens_total', { kind: 'prompt' }), 1_000);
    assert.equal(meter.total('mindmesh_model_cost_usd_total'), 0.003);
    assert.equal(meter.total('mindmesh_model_calls_total', { outcome: 'answered' }), 1);
  });

  const FORMS = {
    'null for an optional field': JSON.stringify({ ...ANSWER, findings: [{ ...ANSWER.findings[0], where: null }] }),
    'a code fence': `\`\`\`json\n${GOOD}\n\`\`\``,
    'text before it': `<think>hm {maybe}</think>\n${GOOD}`.replace('{maybe}', 'maybe'),
  };
  for (const [form, content] of Object.entries(FORMS)) {
    it(`model / openai / reads an answer with ${form}`, async () => {
      server.on({ userMessage: /./ }, { content });
      const { value: answer } = await ask(modelAt(url()));
      assert.equal(answer?.summary, ANSWER.summary);
      assert.equal(server.getRequests().length, 1);
    });
  }

  const NONSENSE = {
    'no JSON': ['I had a look and all is well.', /not JSON/],
    'JSON of another schema': ['{"verdict":"fine"}', /summary/],
    'a wrong value': [JSON.stringify({ ...ANSWER, confidence: 7 }), /confidence/],
    'an empty answer': ['', /not JSON/],
  } as const;
  for (const [what, [content, problem]] of Object.entries(NONSENSE)) {
    it(`model / openai / ${what} is returned once with the problem, and corrected`, async () => {
      server.on({ userMessage: /could not be used/ }, { content: GOOD });
      server.on({ userMessage: /Look at this/ }, { content });
      const { value: answer, usage } = await ask(modelAt(url()));
      assert.deepEqual(answer, ANSWER);
      const [, second] = bodies();
      assert.match(second?.messages.at(-1)?.content ?? '', problem);
      if (content !== '') assert.deepEqual(second?.messages.at(-2), { role: 'assistant', content });
      assert.equal(
        usage.promptTokens,
        meter.total('mindmesh_model_tokens_total', { kind: 'prompt' }),
        'both attempts are paid',
      );
    });
    it(`model / openai / ${what} twice is model-nonsense`, async () => {
      server.on({ userMessage: /./ }, { content });
      const error = await failureOf(modelAt(url()));
      assert.equal(error.code, 'model-nonsense');
      assert.match(error.message, problem);
      assert.equal(server.getRequests().length, 2, 'only one repair attempt');
      assert.equal(meter.total('mindmesh_model_calls_total', { outcome: 'nonsense' }), 1);
    });
  }

  const limits = () => bodies().map(({ max_tokens: limit }) => limit);
  const cut = (content: string) => ({ content, finishReason: 'length' });

  for (const [what, content] of Object.entries({ 'was cut': GOOD.slice(0, 60), 'is empty after its reasoning': '' })) {
    it(`model / openai / an answer that ${what} is requested again with a higher limit`, async () => {
      server.on({ userMessage: /./, predicate: (request) => request.max_tokens === 500 }, cut(content));
      server.on({ userMessage: /./ }, { content: GOOD });
      assert.deepEqual((await ask(modelAt(url(), { retryMaxTokens: 2_000 }))).value, ANSWER);
      assert.deepEqual(limits(), [500, 2_000]);
    });
  }

  it('model / openai / an answer that is cut twice is model-cut, without a third attempt', async () => {
    server.on({ userMessage: /./ }, cut(GOOD.slice(0, 60)));
    const error = await failureOf(modelAt(url(), { retryMaxTokens: 2_000 }));
    assert.deepEqual([error.code, error.retryable], ['model-cut', false]);
    assert.match(error.message, /exceeded the limit of 2000 tokens/);
    assert.deepEqual(limits(), [500, 2_000]);
  });

  it('model / openai / a cut answer is not requested again at the same limit', async () => {
    server.on({ userMessage: /./ }, cut(''));
    assert.equal((await failureOf(modelAt(url()))).code, 'model-cut');
    assert.deepEqual(limits(), [500]);
  });

  it('model / openai / a server that refuses the higher limit ends in model-cut', async () => {
    const message = 'max_tokens is too large: 2000. This model supports at most 500 completion tokens.';
    const isMore = (request: object) => 'max_tokens' in request && request.max_tokens !== 500;
    server.on({ userMessage: /./, predicate: isMore }, { error: { message, param: 'max_tokens' }, status: 400 });
    server.on({ userMessage: /./ }, cut(''));
    const error = await failureOf(modelAt(url(), { retryMaxTokens: 2_000 }));
    assert.deepEqual([error.code, error.facts.limit], ['model-cut', 500]);
    assert.deepEqual(limits(), [500, 2_000], 'the parameter is not unknown');
  });

  const REFUSED = ['temperature', 'response_format', 'max_tokens'] as const;
  for (const parameter of REFUSED) {
    it(`model / openai / omits ${parameter} for a server that refuses it, now and later`, async () => {
      const message = `Unsupported parameter: '${parameter}'`;
      server.on(
        { userMessage: /./, predicate: (request) => Object.hasOwn(request, parameter) },
        { error: { message, type: 'invalid_request_error', param: parameter }, status: 400 },
      );
      server.on({ userMessage: /./ }, { content: GOOD });
      const model = modelAt(url());
      await ask(model);
      await ask(model);
      assert.deepEqual(
        bodies().map((body) => Object.hasOwn(body, parameter)),
        [true, false, false],
      );
      if (parameter === 'max_tokens') assert.equal(bodies().at(-1)?.max_completion_tokens, 500);
    });
  }

  it('model / openai / sends tools and returns calls of the model with unchanged arguments', async () => {
    const call = { name: 'read_file', arguments: '{"path": 7, broken' };
    server.on({ userMessage: /./ }, { toolCalls: [call] });
    const reply = await modelAt(url()).turn({ messages, form, tools: [TOOL], toolChoice: 'required', ...asker });
    assert.deepEqual(
      reply.calls.map(({ id: _, ...rest }) => rest),
      [call],
    );
    assert.notEqual(reply.calls[0]?.id, '');
    assert.equal(reply.value, undefined, 'it has not answered');
    assert.deepEqual(bodies()[0]?.tools, [{ type: 'function', function: TOOL }]);
    assert.equal(bodies()[0]?.tool_choice, 'required');
  });

  it('model / openai / sends the result of a call under its id', async () => {
    server.on({ userMessage: /./ }, { content: GOOD });
    const call = { id: 'call-1', name: 'read_file', arguments: '{"path":"a.ts"}' };
    const talk: Message[] = [
      ...messages,
      { role: 'assistant', text: '', calls: [call] },
      { role: 'tool', callId: 'call-1', text: 'the file' },
    ];
    await modelAt(url()).turn({ messages: talk, form, tools: [TOOL], ...asker });
    const [, , said, outcome] = bodies()[0]?.messages ?? [];
    const asked = { name: call.name, arguments: call.arguments };
    assert.deepEqual(said, {
      role: 'assistant',
      content: null,
      tool_calls: [{ id: 'call-1', type: 'function', function: asked }],
    });
    assert.deepEqual(outcome, { role: 'tool', tool_call_id: 'call-1', content: 'the file' });
  });

  it('model / openai / without a form, sends no schema and returns text', async () => {
    server.on({ userMessage: /./ }, { content: 'All is well.' });
    const reply = await modelAt(url()).turn({ messages, ...asker });
    assert.deepEqual([reply.text, reply.value, reply.calls], ['All is well.', undefined, []]);
    assert.equal(bodies()[0]?.response_format, undefined);
  });

  it('model / openai / returns the confidence that the model states', async () => {
    server.on({ userMessage: /./ }, { content: GOOD });
    assert.equal((await ask(modelAt(url()))).confidence, ANSWER.confidence);
  });

  it('model / openai / a server that refuses a form with tools still gets it without them', async () => {
    server.on(
      { userMessage: /./, predicate: (request) => 'tools' in request && 'response_format' in request },
      { error: { message: "'response_format' cannot be combined with tools" }, status: 400 },
    );
    server.on({ userMessage: /./ }, { content: GOOD });
    const model = modelAt(url());
    await model.turn({ messages, form, tools: [TOOL], toolChoice: 'none', ...asker });
    await model.turn({ messages, form, tools: [TOOL], toolChoice: 'none', ...asker });
    await ask(model);
    const shown = bodies().map((body) => ['tools' in body, 'response_format' in body]);
    assert.deepEqual(shown, [
      [true, true],
      [true, false],
      [true, false],
      [false, true],
    ]);
  });

  it('model / openai / describes the form in the prompt where the server ignores the parameter', async () => {
    server.on({ userMessage: /./ }, { content: GOOD });
    const model = modelAt(url(), { provider: 'anthropic' });
    await ask(model);
    await model.turn({ messages: messages.slice(1), form, tools: [TOOL], ...asker });
    await model.turn({ messages, ...asker });
    const [told, toldAnew, free] = bodies();
    assert.equal(told?.response_format, undefined);
    assert.equal(told?.messages.length, 2);
    assert.match(told?.messages[0]?.content ?? '', /^You are a test\.\n\nAnswer with one JSON object.*"confidence"/s);
    assert.deepEqual(
      toldAnew?.messages.map(({ role }) => role),
      ['system', 'user'],
    );
    assert.equal(free?.messages[0]?.content, 'You are a test.', 'without a form there is nothing to describe');
  });

  const CHAOS = {
    'a rate limit': [{ rateLimitRate: 1 }, 'model-unavailable', /429/],
    'an error 500': [{ dropRate: 1 }, 'model-unavailable', /500/],
    'a closed connection': [{ disconnectRate: 1 }, 'model-unavailable', /connection failed/],
    'a body that is not JSON': [{ malformedRate: 1 }, 'model-nonsense', /not JSON/],
  } as const;
  for (const [what, [chaos, code, problem]] of Object.entries(CHAOS)) {
    it(`model / openai / ${what} is ${code}`, async () => {
      server.on({ userMessage: /./ }, { content: GOOD });
      server.setChaos(chaos);
      const error = await failureOf(modelAt(url()));
      assert.equal(error.code, code);
      assert.match(error.message, problem);
    });
  }

  it('model / openai / waits as long as a rate limit says, also if the clock is set back', async (t) => {
    server.on({ userMessage: /./ }, { content: GOOD });
    server.setChaos({ rateLimitRate: 1 });
    const model = modelAt(url());
    await failureOf(model);
    server.clearChaos();
    const { wall } = runtime;
    t.mock.method(runtime, 'wall', () => wall() - 3_600_000);
    const error = await failureOf(model);
    assert.match(error.message, /asked to pause requests/);
    assert.equal(error.retryAt, runtime.wall() + 1_000);
    await runtime.advance(1_000);
    assert.deepEqual((await ask(model)).value, ANSWER);
  });

  it('model / openai / retries after a single failure', async () => {
    server.on({ userMessage: /./ }, { content: GOOD });
    server.nextRequestError(503);
    assert.deepEqual((await ask(modelAt(url(), { maxRetries: 1 }))).value, ANSWER);
  });

  it('model / openai / reports a wrong key without repeating it', async () => {
    server.on({ userMessage: /./ }, { error: { message: `Incorrect API key provided: ${KEY}` }, status: 401 });
    const error = await failureOf(modelAt(url()));
    assert.match(error.message, /401 Incorrect API key provided: \*\*\*/);
  });
});

describe('model / openai / a server that misbehaves', () => {
  const servers: BrokenServer[] = [];
  after(() => Promise.all(servers.map((server) => server.close())));
  const start = async (...parameters: Parameters<typeof brokenServer>) => {
    const server = await brokenServer(...parameters);
    servers.push(server);
    return server;
  };
  const body = JSON.stringify({ choices: [{ message: { content: GOOD }, finish_reason: 'stop' }] });

  const CUTS = {
    'within the headers': 'HTTP/1.1 200 OK\r\nContent-',
    'before the body': `${HEAD}Content-Length: ${body.length}\r\n\r\n`,
    'within the body': `${HEAD}Content-Length: ${body.length}\r\n\r\n${body.slice(0, 40)}`,
    'within a chunked body': `${HEAD}Transfer-Encoding: chunked\r\n\r\n28\r\n${body.slice(0, 40)}\r\n`,
  };
  for (const [where, sent] of Object.entries(CUTS)) {
    it(`model / openai / a connection cut ${where} is model-unavailable`, async () => {
      const server = await start((socket) => socket.end(sent, () => socket.destroy()));
      assert.equal((await failureOf(modelAt(server.url))).code, 'model-unavailable');
    });
  }

  const HANGS = {
    'before the headers': '',
    'after the headers': `${HEAD}Content-Length: ${body.length}\r\n\r\n`,
    'within the body': `${HEAD}Content-Length: ${body.length}\r\n\r\n${body.slice(0, 40)}`,
  };
  for (const [where, sent] of Object.entries(HANGS)) {
    it(`model / openai / a server that hangs ${where} times out`, async () => {
      const server = await start((socket) => void socket.write(sent));
      const error = await failureOf(modelAt(server.url, { timeout: 200 }));
      assert.equal(error.code, 'model-unavailable');
      assert.match(error.message, /sent no data for 200 ms/);
    });
    it(`model / openai / a call to a server that hangs ${where} ends with its signal`, async () => {
      const server = await start((socket) => void socket.write(sent));
      const controller = new AbortController();
      const call = ask(modelAt(server.url), controller.signal);
      await waitFor('the request to arrive', () => server.connections > 0);
      controller.abort();
      await assert.rejects(call, (error) => hasCode(error, 'model-unavailable') && /cancelled/.test(error.message));
    });
  }

  it('model / openai / a web page instead of a completion is model-nonsense', async () => {
    const server = await start(
      (socket) => void socket.end('HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nConnection: close\r\n\r\n<html>'),
    );
    assert.equal((await failureOf(modelAt(server.url))).code, 'model-nonsense');
  });

  it('model / openai / a refused connection is model-unavailable and says so', async () => {
    const server = await start(() => undefined);
    await server.close();
    const error = await failureOf(modelAt(server.url));
    assert.equal(error.code, 'model-unavailable');
    assert.match(error.message, /connection failed: .*ECONNREFUSED/);
  });
});

for (const provider of ['openai', 'anthropic'] as const) {
  test(`model / ${provider} / a changed key is sent with the next request`, async (t) => {
    const { url, asked } = await scriptedHttp(t, () => ({ status: 401 }));
    const apiKey = new Secret('sk-old', 'test', async () => 'sk-new');
    const model = modelAt(url, { provider, apiKey });
    await failureOf(model);
    await apiKey.renew(() => {});
    await failureOf(model);
    const sent = asked.map(({ headers }) => String(headers.authorization ?? headers['x-api-key']));
    assert.deepEqual(
      sent.map((header) => header.replace('Bearer ', '')),
      ['sk-old', 'sk-new'],
    );
  });
}
