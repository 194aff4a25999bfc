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
