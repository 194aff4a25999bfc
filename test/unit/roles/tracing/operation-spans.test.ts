import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeOperation } from '../../../../roles/tracing/operation-spans.ts';

test('tracing / a model span has the tokens that were read from and written to the cache', () => {
  const tokens = { promptTokens: 700, completionTokens: 50, cachedTokens: 400, cacheWriteTokens: 200 };
  const { attributes } = describeOperation({ type: 'model', provider: 'p', model: 'm', maxTokens: 100 }, { tokens });
  const names = ['input_tokens', 'cache_read.input_tokens', 'cache_creation.input_tokens', 'output_tokens'];
  assert.deepEqual(
    names.map((name) => attributes[`gen_ai.usage.${name}`]),
    [700, 400, 200, 50],
  );
});
