import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WireUsage } from '../../../../roles/models/wire-usage.ts';

const details = { cached_tokens: 500, cache_write_tokens: 8_000 };
const USAGES = {
  chat: { prompt_tokens: 9_000, completion_tokens: 9, prompt_tokens_details: details },
  responses: { input_tokens: 9_000, output_tokens: 9, input_tokens_details: details },
  messages: { input_tokens: 500, output_tokens: 9, cache_read_input_tokens: 500, cache_creation_input_tokens: 8_000 },
};

for (const [protocol, usage] of Object.entries(USAGES)) {
  test(`models / wire usage / ${protocol} / tokens read from and written to the cache are counted`, () => {
    const reader = new WireUsage({ isStream: false });
    reader.push(Buffer.from(JSON.stringify({ usage })));
    const expected = { promptTokens: 9_000, completionTokens: 9, cachedTokens: 500, cacheWriteTokens: 8_000 };
    assert.deepEqual(reader.end(), expected);
  });
}

const EXPECTED = { promptTokens: 7, completionTokens: 3, cachedTokens: 0 };
const USAGE_JSON = JSON.stringify({ usage: { prompt_tokens: 7, completion_tokens: 3 } });

test('models / wire usage / a stream is read however its bytes are split, without a final empty line', () => {
  const reader = new WireUsage({ isStream: true });
  for (const byte of Buffer.from(`: wait\r\n\r\ndata: {"text":"🦀"}\r\n\r\ndata: ${USAGE_JSON}`)) {
    reader.push(Uint8Array.of(byte));
  }
  assert.deepEqual(reader.end(), EXPECTED);
  assert.equal(reader.events, 2);
});

test('models / wire usage / an oversized event is dropped, and the usage after it is read', () => {
  const reader = new WireUsage({ isStream: true });
  reader.push(Buffer.from(`data: ${'x'.repeat(17 * 2 ** 20)}`));
  reader.push(Buffer.from(`x\n\ndata: ${USAGE_JSON}\n\n`));
  assert.deepEqual(reader.end(), EXPECTED);
  assert.equal(reader.events, 1);
});

test('models / wire usage / a JSON body that is labelled as a stream is read', () => {
  const reader = new WireUsage({ isStream: true });
  reader.push(Buffer.from(USAGE_JSON));
  assert.deepEqual(reader.end(), EXPECTED);
});

test('models / wire usage / a JSON body in pieces is read after the comments that kept its stream open', () => {
  const reader = new WireUsage({ isStream: true });
  for (const byte of Buffer.from(`: wait\n\n${USAGE_JSON}`)) reader.push(Uint8Array.of(byte));
  assert.deepEqual(reader.end(), EXPECTED);
});

test('models / wire usage / events without empty lines between them are read and counted', () => {
  const reader = new WireUsage({ isStream: true });
  reader.push(Buffer.from(`data: {"text":"a"}\ndata: ${USAGE_JSON}\ndata: [DONE]\n`));
  assert.deepEqual(reader.end(), EXPECTED);
  assert.equal(reader.events, 3);
});
