import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { buildProviderUrl } from '../../../../../daemon/adapters/model/addresses.ts';
import { isPromptTruncated } from '../../../../../daemon/adapters/model/model-client.ts';
import { resolveProtocol } from '../../../../../daemon/adapters/model/protocols.ts';
import type { Message } from '../../../../../roles/ports/models/model.ts';
import {
  type Completion,
  getContextOverflow,
  getSpentTokens,
} from '../../../../../roles/ports/models/model-provider.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { anthropic } from '../../../../support/model-servers/anthropic.ts';
import { deepSeek } from '../../../../support/model-servers/deepseek.ts';
import { gemini } from '../../../../support/model-servers/gemini.ts';
import {
  type Dialect,
  failingOnce,
  type Json,
  listOf,
  type Mind,
  startModelServer,
} from '../../../../support/model-servers/model-server.ts';
import { ollama, ollamaWith } from '../../../../support/model-servers/ollama.ts';
import { chatGateway, openAi } from '../../../../support/model-servers/openai.ts';
import { CREDIT_RESERVED, openRouter } from '../../../../support/model-servers/openrouter.ts';
import { DONE, dataEvent } from '../../../../support/model-servers/streams.ts';
import { vllm } from '../../../../support/model-servers/vllm.ts';
import {
  ANSWERS,
  answerOf,
  CALL,
  failureOf,
  providerAt,
  sendJson,
  startServer,
  TOOL,
  VALUE,
} from '../../../../support/provider-rig.ts';

const WITH_TOOLS = { ...CALL, tools: [TOOL] };
/** A turn with calls, as another model made it. */
const LOOKED: readonly Message[] = [
  ...CALL.messages,
  { role: 'assistant', text: '', calls: [{ id: 'a', name: 'look', arguments: '{"path": 1' }] },
  { role: 'tool', callId: 'a', text: 'the content of the file' },
];
const echo: Mind = ({ text }) => ({ value: { summary: text } });

async function serve(t: TestContext, dialect: Dialect, mind: Mind = () => ({ value: VALUE })) {
  const server = await startModelServer(dialect, mind);
  t.after(() => server.close());
  return server;
}

function answering(t: TestContext, body: unknown, status = 200) {
  return startServer(t, (response) => sendJson(response, body, status));
}

function chatWith(message: Json): Json {
  return { choices: [{ finish_reason: 'stop', message }] };
}

function usable({ reading }: Completion<unknown>) {
  return reading.ok ? reading : assert.fail(reading.problem);
}

const OVERFLOWS: Readonly<Record<string, readonly [status: number, body: unknown, contextTokens?: number]>> = {
  OpenAI: [
    400,
    {
      error: {
        code: 'context_length_exceeded',
        message:
          "This model's maximum context length is 128000 tokens. However, your messages resulted in 130000 tokens.",
      },
    },
    128_000,
  ],
  'OpenAI, responses': [
    200,
    {
      status: 'failed',
      error: { code: 'context_length_exceeded', message: 'Your input exceeds the context window of this model.' },
    },
  ],
  Anthropic: [
    400,
    {
      type: 'error',
      error: { type: 'invalid_request_error', message: 'prompt is too long: 213462 tokens > 200000 maximum' },
    },
    200_000,
  ],
  Bedrock: [400, { message: 'Input is too long for requested model.' }],
  vLLM: [
    400,
    {
      error: {
        param: 'max_tokens',
        message:
          "You passed 9000 input tokens and requested 1000 output tokens. However, the model's context length is only 8192 tokens.",
      },
    },
    8_192,
  ],
  'llama.cpp': [
    400,
    {
      error: {
        type: 'exceed_context_size_error',
        message: 'the request exceeds the available context size, try increasing it',
        n_prompt_tokens: 9_000,
        n_ctx: 4_096,
      },
    },
    4_096,
  ],
  Ollama: [400, { error: 'prompt too long; exceeded max context length by 512 tokens' }],
  Mistral: [
    400,
    {
      object: 'error',
      message:
        'Prompt contains 140000 tokens and 0 draft tokens, too large for model with 131072 maximum context length',
    },
    131_072,
  ],
  Gemini: [
    400,
    [
      {
        error: {
          code: 400,
          message: 'The input token count (1196265) exceeds the maximum number of tokens allowed (1048575).',
        },
      },
    ],
    1_048_575,
  ],
  DeepSeek: [
    400,
    {
      error: {
        message:
          "This model's maximum context length is 131072 tokens. However, you requested 140000 tokens (139000 in the messages, 1000 in the completion).",
      },
    },
    131_072,
  ],
  Perplexity: [400, { error: { message: 'The messages are too large.', type: 'too_many_prompt_tokens', code: 400 } }],
  OpenRouter: [
    200,
    {
      error: {
        code: 400,
        message: 'Provider returned error',
        metadata: { raw: '{"message":"prompt is too long: 250000 tokens > 200000 maximum"}' },
      },
    },
    200_000,
  ],
};
for (const [id, [status, body, contextTokens]] of Object.entries(OVERFLOWS)) {
  test(`model / habits / a prompt that exceeds the context is recognised: ${id}`, async (t) => {
    const { url, requests } = await answering(t, body, status);
    const error = await failureOf(providerAt(url).complete(CALL));
    assert.deepEqual(getContextOverflow(error), contextTokens === undefined ? {} : { contextTokens });
    assert.deepEqual([requests.length, getSpentTokens(error)], [1, undefined]);
  });
}

const CODE = Array.from(
  { length: 400 },
  (_, at) => `export const price${at} = (item) => item.net * rate + item.tax;`,
).join('\n');

test('model / habits / an answer to a prompt that Ollama has cut is an overflow, and is paid', async (t) => {
  const call = { ...CALL, messages: [{ role: 'user', text: CODE }] } as const;
  const error = await failureOf(providerAt((await serve(t, ollamaWith(4_096))).url).complete(call));
  assert.deepEqual([getContextOverflow(error), getSpentTokens(error)?.promptTokens], [{}, 2_050]);
  assert.match(error.fix, /OLLAMA_CONTEXT_LENGTH/);
  assert.deepEqual(answerOf(await providerAt((await serve(t, ollamaWith(8_192))).url).complete(call)), VALUE);
});

const WHOLE_PROMPTS: Readonly<Record<string, readonly [text: string, promptTokens: number, cachedTokens?: number]>> = {
  'no count': [CODE, 0],
  'a placeholder': [CODE, 900],
  'an estimate of four characters per token': ['1,'.repeat(20_000), 10_000],
  'cached tokens that are not in the total': [CODE, 1_500, 5_000],
  'deep indentation': [`${' '.repeat(120)}end\n`.repeat(1_000), 3_000],
  'long rules': [`${'='.repeat(120)}\n`.repeat(1_000), 2_000],
};
for (const [id, [text, promptTokens, cachedTokens = 0]] of Object.entries(WHOLE_PROMPTS)) {
  test(`model / habits / few tokens are no sign of a cut prompt: ${id}`, () => {
    assert.equal(
      isPromptTruncated([{ role: 'user', text }], { promptTokens, cachedTokens, completionTokens: 1 }),
      false,
    );
  });
}

const FAILURES = [
  [
    'a rate limit in a 200',
    200,
    { error: { code: 429, message: 'The upstream is busy' } },
    'model-unavailable',
    /429 The upstream is busy/,
  ],
  ['no credit in a 200', 200, { error: { code: 402, message: 'Insufficient credits' } }, 'model-refused', /402/],
  [
    'an error in the choice',
    200,
    { choices: [{ message: { content: '{' }, error: { code: 502, message: 'Gone' } }] },
    'model-unavailable',
    /Gone/,
  ],
  ['no choices', 200, { choices: [] }, 'model-unavailable', /no choices/],
  [
    'a failed response',
    200,
    { status: 'failed', error: { code: 'server_error', message: 'Sorry' }, output: [] },
    'model-unavailable',
    /Sorry/,
  ],
  [
    'a response stopped by policy',
    200,
    { status: 'failed', error: { code: 'bio_policy', message: 'No' }, output: [] },
    'model-refused',
    /No/,
  ],
  [
    'a spend limit',
    429,
    { error: { type: 'rate_limit_error', message: 'Capped', details: { error_code: 'contract_spend_limit_reached' } } },
    'model-refused',
    /Capped/,
  ],
] as const;
for (const [id, status, body, code, problem] of FAILURES) {
  test(`model / habits / ${id} is ${code}, with the server’s words`, async (t) => {
    const { url, requests } = await answering(t, body, status);
    const error = await failureOf(providerAt(url).complete(CALL));
    assert.deepEqual([error.code, requests.length, getSpentTokens(error)?.completionTokens ?? 0], [code, 1, 0]);
    assert.match(error.message, problem);
  });
}

test('model / habits / a form is enforced beside tools only once the model must answer or has tried to', async (t) => {
  const { url, requests } = await serve(t, ollama);
  const answered: Message[] = [...CALL.messages, { role: 'assistant', text: 'Fine.' }];
  const repair: Message[] = [...answered, { role: 'user', text: 'As JSON.', isRepair: true }];
  const followUp: Message[] = [...answered, { role: 'user', text: 'The tests fail.' }];
  for (const more of [{}, { toolChoice: 'none' }, { messages: repair }, { messages: followUp }] as const)
    await providerAt(url).complete({ ...WITH_TOOLS, ...more });
  assert.deepEqual(
    requests.map(({ body }) => 'response_format' in body),
    [false, true, true, false],
  );
  const beginnings = new Set(requests.map(({ body }) => listOf(body.messages)[0]?.content));
  assert.equal(beginnings.size, 1, 'the cached beginning stays');
  assert.match(String([...beginnings]), /JSON schema.*"summary"/);
});

test('model / habits / Gemini 2.5 is asked without the form that it refuses beside tools', async (t) => {
  const { url, requests } = await serve(t, gemini);
  const completion = await providerAt(url).complete({ ...WITH_TOOLS, model: 'gemini-2.5-pro', toolChoice: 'none' });
  assert.deepEqual([answerOf(completion), requests.map(({ status }) => status)], [VALUE, [400, 200]]);
});

for (const [model, dialect] of Object.entries({
  'gemini-3-pro': gemini,
  'deepseek-reasoner': deepSeek,
  gemma3: ollama,
})) {
  test(`model / habits / ${model} continues a transcript whose calls it does not accept`, async (t) => {
    const { url } = await serve(t, dialect, echo);
    const completion = await providerAt(url).complete({ ...WITH_TOOLS, model, messages: LOOKED });
    assert.match(Object(answerOf(completion)).summary, /Review\..*look.*the content of the file/s);
  });
}

test('model / habits / a model without tools is not asked without them if it must call one', async (t) => {
  const { url } = await serve(t, ollama);
  const error = await failureOf(providerAt(url).complete({ ...WITH_TOOLS, model: 'gemma3', toolChoice: 'required' }));
  assert.match(error.message, /rejected.*does not support tools/);
});

for (const [model, dialect] of Object.entries({ 'gemini-3-pro': gemini, 'llama3.1': ollama, qwen3: vllm })) {
  test(`model / habits / several calls in one stream stay apart: ${model}`, async (t) => {
    const calls = ['a', 'b'].map((path) => ({ name: 'look', arguments: JSON.stringify({ path }) }));
    const { url } = await serve(t, dialect, () => ({ calls }));
    const reading = usable(await providerAt(url).complete({ ...WITH_TOOLS, model }));
    assert.deepEqual([reading.text, reading.calls.map(({ id: _, ...call }) => call)], ['', calls]);
  });
}

test('model / habits / fields that a server sent but does not take back are left out', async (t) => {
  const sent = { reasoning: 'Hm.', tool_calls: [{ id: 'a', function: { name: 'look', arguments: '{}' } }] };
  const { url, requests } = await startServer(t, (response, { body }) => {
    const [, said] = listOf(body.messages).filter(({ role }) => role !== 'system');
    if (said?.reasoning) sendJson(response, { error: { message: "property 'reasoning' is unsupported" } }, 400);
    else sendJson(response, said ? ANSWERS.chat : chatWith(sent));
  });
  const provider = providerAt(url);
  const { text, calls, reasoning: items = [] } = usable(await provider.complete(WITH_TOOLS));
  const messages = LOOKED.with(1, { role: 'assistant', text, calls, reasoning: { by: 'test/m', items } });
  assert.deepEqual([answerOf(await provider.complete({ ...WITH_TOOLS, messages })), requests.length], [VALUE, 3]);
});

test('model / habits / broken arguments do not go back to a server that parses them', async (t) => {
  const { url, requests } = await serve(t, vllm);
  const completion = await providerAt(url).complete({ ...WITH_TOOLS, messages: LOOKED });
  assert.deepEqual([answerOf(completion), requests.length], [VALUE, 1]);
});

test('model / habits / a 500 for a call that the server cannot parse is a bad answer, not an outage', async (t) => {
  const { url } = await answering(
    t,
    { error: { code: 500, message: 'Failed to parse tool call arguments as JSON' } },
    500,
  );
  const { reading } = await providerAt(url, { maxRetries: 0 }).complete(WITH_TOOLS);
  assert.deepEqual(reading, { ok: false, problem: 'the server could not parse a tool call from the model' });
});

test('model / habits / calls without an id or with odd arguments are usable', async (t) => {
  const odd = [
    [undefined, null],
    ['', ''],
    ['same', { path: 'a' }],
    ['same', undefined],
  ];
  const { url } = await answering(
    t,
    chatWith({ tool_calls: odd.map(([id, given]) => ({ id, function: { name: 'look', arguments: given } })) }),
  );
  const { calls } = usable(await providerAt(url).complete(WITH_TOOLS));
  assert.deepEqual(
    calls.map((call) => call.arguments),
    ['{}', '{}', '{"path":"a"}', '{}'],
  );
  assert.equal(new Set(calls.map(({ id }) => id)).size, 4);
  assert.match(calls.map(({ id }) => id).join(), /^\w{9},\w{9},same,\w{9}$/);
});

const ABOUT_TAGS = { summary: 'It strips <think> up to </think>\n.' };
const ABOUT_END = { summary: 'It looks for </think>.' };
const CONTENTS: Readonly<Record<string, readonly [content: unknown, value: unknown]>> = {
  'thinking with braces': [`<think>\nAs in { a: 1 }.\n</think>\n\n${JSON.stringify(ABOUT_TAGS)}`, ABOUT_TAGS],
  'thinking that the template began': [`A draft: {"summary":"no"}\n</think>\n${JSON.stringify(VALUE)}`, VALUE],
  'a tag in the answer itself': [JSON.stringify(ABOUT_END), ABOUT_END],
  'a list of parts': [
    [
      { type: 'thinking', thinking: [{ type: 'text', text: '{' }] },
      { type: 'text', text: JSON.stringify(VALUE) },
    ],
    VALUE,
  ],
};
for (const [id, [content, value]] of Object.entries(CONTENTS)) {
  test(`model / habits / the answer is found in ${id}`, async (t) => {
    const { url } = await answering(t, chatWith({ content }));
    assert.deepEqual(answerOf(await providerAt(url).complete(CALL)), value);
  });
}

const draft = JSON.stringify({ summary: 'A draft.' });
const remark = { type: 'message', phase: 'commentary', content: [{ text: draft }] };
const NO_ANSWERS = [
  ['a draft in thinking that never ends', 'chat', chatWith({ content: `<think>${draft}` }), undefined],
  ['commentary alone', 'responses', { status: 'completed', output: [remark] }, undefined],
  [
    'reasoning that ran out of time',
    'responses',
    { status: 'incomplete', incomplete_details: { reason: 'reasoning_deadline_exceeded' }, output: [] },
    true,
  ],
  [
    'too many messages',
    'responses',
    { status: 'incomplete', incomplete_details: { reason: 'max_messages' }, output: [remark] },
    true,
  ],
  [
    'calls of a discarded response',
    'messages',
    { stop_reason: 'schema_enforcement_failed', content: [{ type: 'tool_use', id: 'a', name: 'look', input: {} }] },
    undefined,
  ],
] as const;
for (const [id, protocol, body, isCut] of NO_ANSWERS) {
  test(`model / habits / no answer: ${id}`, async (t) => {
    const { reading } = await providerAt((await answering(t, body)).url, { protocol }).complete(WITH_TOOLS);
    assert.ok(!reading.ok);
    assert.equal(reading.isCut, isCut);
  });
}

const REASONING_CALL = { ...WITH_TOOLS, model: 'gpt-5.6-luna', effort: 'high', maxTokens: 10_000 } as const;

test('model / habits / a model that reasons beside tools only at /responses is asked there, with its effort', async (t) => {
  const { url, requests } = await serve(t, openAi);
  const provider = providerAt(url);
  for (let i = 0; i < 2; i++) assert.deepEqual(answerOf(await provider.complete(REASONING_CALL)), VALUE);
  assert.deepEqual(
    requests.slice(-3).map(({ path }) => path),
    ['/v1/chat/completions', '/v1/responses', '/v1/responses'],
  );
  assert.deepEqual(requests.at(-1)?.body.reasoning, { effort: 'high' });
});

for (const [id, dialect, options] of [
  ['is not served', chatGateway, {}],
  ['is not configured', openAi, { protocol: 'chat' }],
] as const) {
  test(`model / habits / reasoning is turned off only if /responses ${id}`, async (t) => {
    const { url, requests } = await serve(t, dialect);
    const provider = providerAt(url, options);
    await provider.complete(REASONING_CALL);
    const learning = requests.length;
    await provider.complete(REASONING_CALL);
    assert.deepEqual(
      requests.slice(learning).map(({ body, status }) => [body.reasoning_effort, status]),
      [['none', 200]],
    );
  });
}

test('model / habits / a part that an error names by chance is not given up for good', async (t) => {
  const { url, requests } = await startServer(t, (response, { body }) =>
    JSON.stringify(body).includes('Review.')
      ? sendJson(response, { error: { message: 'Filtered: "the stream of users"' } }, 400)
      : sendJson(response, ANSWERS.chat),
  );
  const provider = providerAt(url);
  assert.equal((await failureOf(provider.complete(CALL))).code, 'model-refused');
  await provider.complete({ ...CALL, messages: [{ role: 'user', text: 'Another.' }] });
  assert.equal(requests.at(-1)?.body.stream, true);
});

test('model / habits / Anthropic’s list gives the day on which a model retires, and its longest answer', async (t) => {
  const { url, requests } = await serve(t, anthropic);
  const provider = providerAt(url, { provider: 'anthropic', protocol: 'messages' });
  assert.deepEqual([...(await provider.shutdownDates())], [['claude-old', '2023-12-02']]);
  await provider.complete({ ...CALL, model: 'claude-old', maxTokens: 65_536 });
  assert.equal(requests[0]?.body.max_tokens, 4_096);
});

const ADDRESSES = [
  ['https://bedrock-runtime.us-east-1.amazonaws.com/anthropic', 'messages', '/anthropic/v1/x'],
  ['https://bedrock-mantle.us-east-1.api.aws/anthropic/v1/', 'messages', '/anthropic/v1/x'],
  [
    'https://acme.openai.azure.com/openai/deployments/m?api-version=2025-01-01',
    'responses',
    '/openai/deployments/m/x?api-version=2025-01-01',
  ],
  ['https://api.groq.com/openai/v1', 'chat', '/openai/v1/x'],
  ['https://gateway.example/anthropic', 'chat', '/anthropic/x'],
] as const;
for (const [baseUrl, protocol, path] of ADDRESSES) {
  test(`model / habits / ${baseUrl} is asked by ${protocol}`, () => {
    const provider = { provider: 'openai', baseUrl } as const;
    assert.deepEqual(
      [resolveProtocol(provider), buildProviderUrl(provider, '/x').href],
      [protocol, new URL(path, baseUrl).href],
    );
  });
}

test('model / habits / every form of Azure’s URL leads to its v1 API for responses', () => {
  const origin = 'https://acme.cognitiveservices.azure.com';
  const dated = ['/openai', '/openai/v1', '/openai/deployments/m/'].map((path) => `${path}?api-version=2025-01-01`);
  for (const path of ['', '/openai/v1/', ...dated]) {
    const { href } = buildProviderUrl({ provider: 'openai', baseUrl: origin + path }, '/responses');
    assert.equal(href, `${origin}/openai/v1/responses`);
  }
});

test('model / habits / a 402 with a time to retry is waited for', async (t) => {
  const runtime = manualRuntime();
  const provider = providerAt((await serve(t, failingOnce(openRouter, CREDIT_RESERVED))).url, {}, runtime);
  const { code, retryAt } = await failureOf(provider.complete(CALL));
  assert.deepEqual([code, retryAt], ['model-unavailable', runtime.wall() + 120_000]);
  await runtime.advance(120_000);
  assert.deepEqual(answerOf(await provider.complete(CALL)), VALUE);
});

test('model / habits / a gateway that serves only chat completions below /anthropic/v1 is asked so', async (t) => {
  const { url } = await startServer(t, (response, { path }) =>
    path.endsWith('/messages') ? sendJson(response, { detail: 'Not Found' }, 404) : sendJson(response, ANSWERS.chat),
  );
  assert.deepEqual(answerOf(await providerAt(url.replace('/v1', '/anthropic/v1')).complete(CALL)), VALUE);
});

for (const raw of ['No such region for key.', '{"error":{"message":"No such region for key."}}']) {
  test(`model / habits / the reason behind OpenRouter is shown, without the key: ${raw}`, async (t) => {
    const { url } = await answering(t, { error: { message: 'Provider returned error', metadata: { raw } } }, 400);
    const { message } = await failureOf(providerAt(url).complete(CALL));
    assert.match(message, /HTTP 400 Provider returned error: No such region for \*\*\*\.$/);
  });
}

test('model / habits / a stream without a finish reason is complete only if it ends with its usage and [DONE]', async (t) => {
  const piece = (content: string, tokens?: number) =>
    dataEvent({ choices: [{ delta: { content } }], usage: tokens && { prompt_tokens: 90, completion_tokens: tokens } });
  const complete = async (...events: string[]) => {
    const { url } = await startServer(t, (response) => response.end(events.join('')));
    return providerAt(url).complete({ ...CALL, form: undefined });
  };
  assert.equal(usable(await complete(piece('Good'), piece('', 1), DONE)).text, 'Good');
  const { reading } = await complete(piece('Go'), piece('', CALL.maxTokens), DONE);
  assert.ok(!reading.ok && reading.isCut);
  for (const broken of [
    [piece('Go'), DONE],
    [piece('Go'), piece('', 1)],
    [piece('G', 1), piece('o', 2), DONE],
  ])
    assert.equal((await failureOf(complete(...broken))).code, 'model-unavailable');
});
