import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeModelFailure } from '../../../../../agents/runtime/rules/offline-rules.ts';
import type { ProtocolName } from '../../../../../daemon/adapters/model/protocol.ts';
import { detectBlockage } from '../../../../../roles/policy/failure.ts';
import { getSpentTokens, isPolicyRefusal } from '../../../../../roles/ports/models/model-provider.ts';
import { choiceOf, FakeProvider, governed, saying } from '../../../../fakes/governed.ts';
import { type Json, startModelServer } from '../../../../support/model-servers/model-server.ts';
import { FLAGGED, FLAGGED_TEXT, openAi } from '../../../../support/model-servers/openai.ts';
import { DONE, dataEvent, typedEvent } from '../../../../support/model-servers/streams.ts';
import {
  ANSWERS,
  CALL,
  failureOf,
  providerAt,
  sendJson,
  startServer,
  TOKENS,
} from '../../../../support/provider-rig.ts';

const DETAILS = { stop_details: { type: 'refusal', category: 'cyber', explanation: 'It looks like an exploit.' } };
const CLAUDE = { ...ANSWERS.messages, stop_reason: 'refusal', ...DETAILS };
const chat = (choice: Json) => ({ ...ANSWERS.chat, choices: [choice] });
const chatStream = (choice: Json) =>
  dataEvent({ choices: [choice] }) + dataEvent({ choices: [], usage: ANSWERS.chat.usage }) + DONE;
const VERDICTS = { hate: { filtered: false }, jailbreak: { filtered: true } };

const REFUSALS: Readonly<Record<string, readonly [ProtocolName, Json | string, RegExp]>> = {
  'Anthropic, after a complete answer': ['messages', CLAUDE, /\(category: cyber\): It looks like an exploit$/],
  'Anthropic, streamed': [
    'messages',
    typedEvent('message_start', { message: { content: [], usage: ANSWERS.messages.usage } }) +
      typedEvent('message_delta', { delta: { stop_reason: 'refusal', ...DETAILS } }) +
      typedEvent('message_stop'),
    /category: cyber/,
  ],
  'Anthropic, without a category': [
    'messages',
    { ...CLAUDE, stop_details: { category: null, explanation: null } },
    /refused the content$/,
  ],
  OpenRouter: [
    'chat',
    chatStream({ delta: {}, finish_reason: 'stop', native_finish_reason: 'refusal' }),
    /refused the content$/,
  ],
  'a gateway that passes the details on': [
    'chat',
    chatStream({ delta: { provider_specific_fields: DETAILS }, finish_reason: 'content_filter' }),
    /category: cyber/,
  ],
  Gemini: ['chat', chat({ finish_reason: 'content_filter: PROHIBITED_CONTENT' }), /category: PROHIBITED_CONTENT/],
  Azure: [
    'chat',
    chatStream({ delta: {}, finish_reason: 'content_filter', content_filter_results: VERDICTS }),
    /\(category: jailbreak\)/,
  ],
  'OpenAI, by the model': ['chat', chat({ finish_reason: 'stop', message: { refusal: 'I cannot.' } }), /: I cannot$/],
  'OpenAI, by a filter': [
    'responses',
    { ...ANSWERS.responses, status: 'incomplete', incomplete_details: { reason: 'content_filter' } },
    /refused the content$/,
  ],
};
for (const [id, [protocol, body, message]] of Object.entries(REFUSALS)) {
  test(`model / refusals / a refusal with status 200 is recognised and charged: ${id}`, async (t) => {
    const { url } = await startServer(t, (response) =>
      typeof body === 'string' ? response.end(body) : sendJson(response, body),
    );
    const error = await failureOf(providerAt(url, { protocol }).complete(CALL));
    assert.match(error.message, message);
    assert.deepEqual([isPolicyRefusal(error), getSpentTokens(error)], [true, TOKENS]);
  });
}

const ERRORS: Readonly<Record<string, readonly [number, Json, RegExp]>> = {
  Azure: [
    400,
    { code: 'content_filter', message: 'Filtered', innererror: { content_filter_result: VERDICTS } },
    /\(category: jailbreak\): HTTP 400 Filtered/,
  ],
  OpenAI: [400, { code: 'cyber_policy', message: 'Flagged' }, /category: cyber/],
  OpenRouter: [403, { code: 403, message: 'Flagged', metadata: { reasons: ['violence'] } }, /category: violence/],
  'OpenAI behind OpenRouter': [400, { code: 400, metadata: { raw: JSON.stringify({ error: FLAGGED }) } }, /flagged/],
  LiteLLM: [400, { code: '400', message: 'litellm.ContentPolicyViolationError: Filtered' }, /refused the content/],
};
for (const [id, [status, body, message]] of Object.entries(ERRORS)) {
  test(`model / refusals / a refusal with an error status is not sent again in another form: ${id}`, async (t) => {
    const { url, requests } = await startServer(t, (response) => sendJson(response, { error: body }, status));
    const error = await failureOf(providerAt(url).complete({ ...CALL, model: 'gpt-6-luna' }));
    assert.match(error.message, message);
    assert.deepEqual([isPolicyRefusal(error), getSpentTokens(error), requests.length], [true, undefined, 1]);
  });
}

test('model / refusals / a prompt that OpenAI flags is sent once, and the advice is a fallback', async (t) => {
  const server = await startModelServer(openAi, () => assert.fail('the model was asked'));
  t.after(() => server.close());
  const call = { ...CALL, model: 'gpt-6-luna', messages: [{ role: 'user', text: FLAGGED_TEXT }] } as const;
  const { fix } = await failureOf(providerAt(server.url, { protocol: 'responses' }).complete(call));
  assert.match(fix, /Add a fallback model/);
  assert.equal(server.requests.length, 1);
});

test('model / refusals / a malformed request with the code of a flagged prompt is no refusal', async (t) => {
  const error = { code: FLAGGED.code, message: 'Invalid Responses API request' };
  const { url } = await startServer(t, (response) => sendJson(response, { error }, 400));
  assert.doesNotMatch((await failureOf(providerAt(url).complete(CALL))).message, /safety filter/);
});

const REQUEST = { messages: CALL.messages, modelClass: 'small', signal: CALL.signal } as const;
const [REFUSING, FALLBACK] = [choiceOf('a'), choiceOf('b')];

for (const [id, classes] of Object.entries({
  'of the class': { small: [REFUSING, FALLBACK] },
  'of the class large': { small: [REFUSING], large: [FALLBACK] },
})) {
  test(`model / refusals / the next model ${id} gets the same prompt at once, and both calls count`, async (t) => {
    const { url, requests } = await startServer(t, (response) => sendJson(response, CLAUDE));
    const b = new FakeProvider(() => ({ ...saying('ok'), tokens: TOKENS }));
    const { model } = governed({ ...classes, providers: { a: providerAt(url, { protocol: 'messages' }), b } });
    const { provider, usage } = await model.turn(REQUEST);
    assert.deepEqual([provider, usage.promptTokens, requests.length], ['b', 2 * TOKENS.promptTokens, 1]);
    assert.deepEqual(b.calls[0]?.messages, CALL.messages);
  });
}

test('model / refusals / without a fallback, the task says how to add one, and other tasks are unaffected', async (t) => {
  const { url, requests } = await startServer(t, (response) => sendJson(response, CLAUDE));
  const { model } = governed({ small: [REFUSING], providers: { a: providerAt(url, { protocol: 'messages' }) } });
  const error = await failureOf(model.turn(REQUEST));
  assert.match(describeModelFailure(error).reason, /category: cyber.*Add a fallback model.*model\.classes/);
  assert.deepEqual([requests.length, model.problem, detectBlockage(error)], [1, undefined, undefined]);
});
