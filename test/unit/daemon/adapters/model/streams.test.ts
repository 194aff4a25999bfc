import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { readEventsOrBody } from '../../../../../daemon/adapters/model/server-events.ts';
import { MAX_RESPONSE_BYTES } from '../../../../../daemon/adapters/model/watched-request.ts';
import { getSpentTokens, isIdleTimeout } from '../../../../../roles/ports/models/model-provider.ts';
import { DONE, dataEvent, typedEvent } from '../../../../support/model-servers/streams.ts';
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
  TOKENS,
  VALUE,
} from '../../../../support/provider-rig.ts';

/** The events up to the one that says that the answer is whole. */
function unfinished(events: readonly string[]): readonly string[] {
  return events.slice(
    0,
    events.findIndex((event) => /"finish_reason":"|response\.completed|message_stop/.test(event)),
  );
}

for (const protocol of PROTOCOL_NAMES) {
  const events = eventsOf(protocol);

  test(`model / streams / ${protocol} / the answer and its usage are read from a stream`, async (t) => {
    // The connection stays open after the last event.
    const { url, requests } = await startServer(t, (response) => beginStream(response).write(events.join('')));
    const completion = await providerAt(url, { protocol }).complete(CALL);
    assert.deepEqual([answerOf(completion), completion.tokens], [VALUE, TOKENS]);
    assert.equal(requests[0]?.body.stream, true);
  });

  test(`model / streams / ${protocol} / a server that ignores the request for a stream is understood`, async (t) => {
    const { url } = await startServer(t, (response) =>
      beginStream(response).end(`\n  \n${JSON.stringify(ANSWERS[protocol], null, 2)}`),
    );
    const completion = await providerAt(url, { protocol }).complete(CALL);
    assert.deepEqual([answerOf(completion), completion.tokens], [VALUE, TOKENS]);
  });

  test(`model / streams / ${protocol} / a server that refuses streams is asked without, now and later`, async (t) => {
    const error = { message: 'Your organization must be verified to stream this model.', param: 'stream' };
    const { url, requests } = await startServer(t, (response, { body }) =>
      body.stream ? sendJson(response, { error }, 400) : sendJson(response, ANSWERS[protocol]),
    );
    const provider = providerAt(url, { protocol });
    for (let i = 0; i < 2; i++) assert.deepEqual(answerOf(await provider.complete(CALL)), VALUE);
    assert.deepEqual(
      requests.map(({ body }) => 'stream' in body || 'stream_options' in body),
      [true, false, false],
    );
  });

  test(`model / streams / ${protocol} / a stream that ends early is no answer, wherever it ends`, async (t) => {
    const sent = unfinished(events).join('');
    const lengths = [0, ...Array.from({ length: 20 }, (_, at) => Math.ceil((sent.length * (at + 1)) / 20))];
    const { url, requests } = await startServer(t, (response) =>
      beginStream(response).end(sent.slice(0, lengths[requests.length - 1])),
    );
    for (const _ of lengths) {
      const error = await failureOf(providerAt(url, { protocol }).complete(CALL));
      assert.deepEqual([error.code, isIdleTimeout(error)], ['model-unavailable', false]);
      assert.match(error.message, /was interrupted/);
    }
    assert.equal(requests.length, lengths.length, 'none is sent twice');
  });

  test(`model / streams / ${protocol} / a connection that breaks is no answer, and what came is counted`, async (t) => {
    const { url, requests } = await startServer(t, (response) => {
      beginStream(response).write(unfinished(events).join(''), () => response.socket?.end());
    });
    const error = await failureOf(providerAt(url, { protocol }).complete(CALL));
    assert.deepEqual([error.code, requests.length], ['model-unavailable', 1]);
    const { promptTokens = 0, completionTokens = 0 } = getSpentTokens(error) ?? {};
    assert.ok(promptTokens > 0 && completionTokens >= 12, JSON.stringify(error.facts));
  });

  test(`model / streams / ${protocol} / an event that is damaged spoils the answer`, async (t) => {
    const { url } = await startServer(t, (response) =>
      beginStream(response).end(events.with(3, 'data: {"del\n\n').join('')),
    );
    assert.match((await failureOf(providerAt(url, { protocol }).complete(CALL))).message, /not valid JSON/);
  });
}

const MIDSTREAM = [
  [
    'chat',
    'OpenRouter',
    dataEvent({ error: { code: 502, message: 'Upstream gone' }, choices: [{ finish_reason: 'error' }] }) + DONE,
    'model-unavailable',
    /502 Upstream gone/,
  ],
  [
    'chat',
    'DeepSeek',
    dataEvent({ choices: [{ delta: {}, finish_reason: 'insufficient_system_resource' }] }) + DONE,
    'model-unavailable',
    /insufficient_system_resource/,
  ],
  [
    'chat',
    'older llama.cpp',
    `error: {"code":500,"message":"Compute error"}\n\n${DONE}`,
    'model-unavailable',
    /Compute error/,
  ],
  ['chat', 'a moderation', dataEvent({ error: { code: 403, message: 'Flagged' } }), 'model-refused', /403 Flagged/],
  [
    'responses',
    'an error',
    typedEvent('error', { code: 'rate_limit_exceeded', message: 'Slow down' }),
    'model-unavailable',
    /429 Slow down/,
  ],
  [
    'responses',
    'a failure',
    typedEvent('response.failed', {
      response: { status: 'failed', error: { code: 'server_error', message: 'Sorry' } },
    }),
    'model-unavailable',
    /500 Sorry/,
  ],
  [
    'responses',
    'no credit',
    typedEvent('error', { error: { code: 'insufficient_quota', message: 'Pay' } }),
    'model-refused',
    /Pay/,
  ],
  [
    'messages',
    'an overload',
    typedEvent('error', { error: { type: 'overloaded_error', message: 'Overloaded' } }),
    'model-unavailable',
    /529 Overloaded/,
  ],
] as const;
for (const [protocol, id, last, code, problem] of MIDSTREAM) {
  test(`model / streams / ${protocol} / an error in the stream is read: ${id}`, async (t) => {
    const { url, requests } = await startServer(t, (response) =>
      beginStream(response).end(unfinished(eventsOf(protocol)).join('') + last),
    );
    const error = await failureOf(providerAt(url, { protocol }).complete(CALL));
    assert.deepEqual([error.code, requests.length], [code, 1]);
    assert.match(error.message, problem);
    assert.ok(getSpentTokens(error));
  });
}

test('model / streams / a server that refuses stream_options still streams', async (t) => {
  const error = { message: 'Unrecognized request argument supplied: stream_options' };
  const { url, requests } = await startServer(t, (response, { body }) =>
    body.stream_options ? sendJson(response, { error }, 400) : beginStream(response).end(eventsOf('chat').join('')),
  );
  assert.deepEqual(answerOf(await providerAt(url).complete(CALL)), VALUE);
  assert.deepEqual(
    requests.map(({ body }) => body.stream),
    [true, true],
  );
});

test('model / streams / items that the final response does not repeat are kept', async (t) => {
  const final = typedEvent('response.completed', { response: { ...ANSWERS.responses, output: [] } });
  const { url } = await startServer(t, (response) =>
    beginStream(response).end(eventsOf('responses').with(-1, final).join('')),
  );
  assert.deepEqual(answerOf(await providerAt(url, { protocol: 'responses' }).complete(CALL)), VALUE);
});

test('model / streams / events are the same however the bytes are split, with any line ending', async () => {
  const bytes = Buffer.from(': wait\r\n\r\nevent: a\r\ndata: {"a":\r\ndata:"🦀"}\r\n\r\nerror: "full"\r\rdata: last');
  for (const size of [1, 2, 3, 7, bytes.length]) {
    const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
      bytes.subarray(at * size, (at + 1) * size),
    );
    assert.deepEqual(await Array.fromAsync(readEventsOrBody(ReadableStream.from(chunks))), [
      { event: '{"a":\n"🦀"}' },
      { event: '{"error":"full"}' },
      { event: 'last' },
    ]);
  }
});

test('model / streams / an endless answer is given up at the byte limit', async (t) => {
  const event = dataEvent({ choices: [{ delta: { content: 'x'.repeat(2 ** 20) } }] });
  const sent = Promise.withResolvers<number>();
  const { url } = await startServer(t, async (response) => {
    const closed = once(beginStream(response), 'close');
    let bytes = 0;
    for (; !response.destroyed; bytes += event.length) {
      if (!response.write(event)) await Promise.race([once(response, 'drain'), closed]);
    }
    sent.resolve(bytes);
  });
  const { reading, tokens } = await providerAt(url).complete(CALL);
  assert.deepEqual(reading, { ok: false, problem: 'the response exceeds the limit of 64 MiB' });
  assert.equal(tokens?.completionTokens, CALL.maxTokens);
  assert.ok((await sent.promise) < MAX_RESPONSE_BYTES * 2, 'the connection is closed');
});
