import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WireUsage } from '../../../../roles/models/wire-usage.ts';
import type { TokenCounts } from '../../../../roles/ports/models/model-provider.ts';
import type { Json } from '../../../support/model-servers/model-server.ts';
import { ANSWERS, CALL, eventsOf, providerAt, startServer } from '../../../support/provider-rig.ts';

const REASONED = { promptTokens: 700, completionTokens: 250, cachedTokens: 0 };
const CACHED = { promptTokens: 700, completionTokens: 50, cachedTokens: 400, cacheWriteTokens: 200 };
const CLAUDE = { completion_tokens: 50, cache_read_input_tokens: 400, cache_creation_input_tokens: 200 };
const PLAIN = { prompt_tokens: 700, completion_tokens: 250 };
const BILLED = { ...REASONED, billedNanoUsd: 30_000_000 };
const UPSTREAM = { cost_details: { upstream_inference_cost: 0.02 } };
const THOUGHTS = { completion_tokens_details: { reasoning_tokens: 200 } };

const USAGES: Readonly<Record<string, readonly [Json, TokenCounts | undefined]>> = {
  'OpenAI, with reasoning inside the output': [
    { prompt_tokens: 700, completion_tokens: 250, total_tokens: 950, ...THOUGHTS },
    REASONED,
  ],
  'xAI, with reasoning beside the output': [
    { prompt_tokens: 700, completion_tokens: 50, total_tokens: 950, ...THOUGHTS },
    REASONED,
  ],
  'Gemini, with reasoning only in the total': [
    { prompt_tokens: 700, completion_tokens: 50, total_tokens: 950 },
    REASONED,
  ],
  'Gemini, truncated while it reasons': [{ prompt_tokens: 700, total_tokens: 950 }, REASONED],
  'Gemini, with reasoning and a cached prompt': [
    { prompt_tokens: 700, completion_tokens: 50, total_tokens: 950, prompt_tokens_details: { cached_tokens: 400 } },
    { ...REASONED, cachedTokens: 400 },
  ],
  'a total that is too low': [{ prompt_tokens: 700, completion_tokens: 250, total_tokens: 0 }, REASONED],
  OpenRouter: [
    {
      prompt_tokens: 700,
      completion_tokens: 50,
      total_tokens: 750,
      prompt_tokens_details: { cached_tokens: 400, cache_write_tokens: 200 },
    },
    CACHED,
  ],
  LiteLLM: [
    {
      ...CLAUDE,
      prompt_tokens: 700,
      total_tokens: 750,
      prompt_tokens_details: { cached_tokens: 400, cache_creation_tokens: 200 },
    },
    CACHED,
  ],
  'a gateway that counts the cache only in the total': [{ ...CLAUDE, prompt_tokens: 100, total_tokens: 750 }, CACHED],
  'a gateway that counts the cache in neither sum': [{ ...CLAUDE, prompt_tokens: 100, total_tokens: 150 }, CACHED],
  'a gateway that omits the writes from the prompt': [{ ...CLAUDE, prompt_tokens: 500, total_tokens: 550 }, CACHED],
  Mistral: [
    { prompt_tokens: 700, completion_tokens: 250, total_tokens: 950, num_cached_tokens: 400 },
    { ...REASONED, cachedTokens: 400 },
  ],
  'the cost at OpenRouter': [{ ...PLAIN, ...UPSTREAM, cost: 0.03, is_byok: false }, BILLED],
  'the cost at OpenRouter, with the user’s own key': [{ ...PLAIN, ...UPSTREAM, cost: 0.01, is_byok: true }, BILLED],
  'only the fee for the user’s own key': [{ ...PLAIN, cost: 0.01, is_byok: true }, REASONED],
  'the cost at xAI': [{ ...PLAIN, cost_in_usd_ticks: 300_000_000 }, BILLED],
  'a cost of 0': [{ ...PLAIN, cost: 0 }, REASONED],
  'an unreadable cost': [{ ...PLAIN, cost: { total: 1 } }, REASONED],
  'only a total': [{ total_tokens: 950 }, undefined],
};

function meter(text: string, isStream: boolean): TokenCounts | undefined {
  const usage = new WireUsage({ isStream });
  usage.push(Buffer.from(text));
  return usage.end();
}

for (const [id, [usage, expected]] of Object.entries(USAGES)) {
  test(`models / token usage / generals and coding agents are charged the same, streamed or not: ${id}`, async (t) => {
    const answer = { ...ANSWERS.chat, usage };
    for (const isStream of [false, true]) {
      const text = isStream ? eventsOf('chat', answer).join('') : JSON.stringify(answer);
      const { url } = await startServer(t, (response) => response.end(text));
      assert.deepEqual((await providerAt(url).complete(CALL)).tokens, expected);
      assert.deepEqual(meter(text, isStream), expected);
    }
  });
}

test('models / token usage / a null at the end of a stream does not erase the count from its start', () => {
  const usage = {
    input_tokens: 100,
    output_tokens: 50,
    cache_read_input_tokens: 400,
    cache_creation_input_tokens: 200,
  };
  assert.deepEqual(meter(eventsOf('messages', { ...ANSWERS.messages, usage }).join(''), true), CACHED);
});
