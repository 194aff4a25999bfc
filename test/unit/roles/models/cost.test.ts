import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  computeCost,
  computeMaxCost,
  estimateMaxCost,
  estimateTokenCounts,
  maxPromptTokens,
} from '../../../../roles/models/cost.ts';
import type { Message, ToolSpec } from '../../../../roles/ports/models/model.ts';
import { seeded } from '../../../fakes/manual-runtime.ts';

const counts = (promptTokens: number, completionTokens: number, cachedTokens = 0) => {
  return { promptTokens, completionTokens, cachedTokens };
};

const LONG = { input: 1, output: 2, longPrompt: { above: 100, input: 2, output: 3 } };
const COSTS = [
  { id: 'no tokens', tokens: counts(0, 0), prices: { input: 5, output: 5 }, nanoUsd: 0 },
  { id: 'a free model', tokens: counts(1_000_000, 1_000_000), prices: { input: 0, output: 0 }, nanoUsd: 0 },
  { id: 'a million of each', tokens: counts(1e6, 1e6), prices: { input: 0.15, output: 0.6 }, nanoUsd: 750_000_000 },
  { id: 'one token', tokens: counts(1, 0), prices: { input: 0.15, output: 0.6 }, nanoUsd: 150 },
  { id: 'a price below a billionth per token', tokens: counts(3, 0), prices: { input: 0.0005, output: 0 }, nanoUsd: 2 },
  {
    id: 'prompt tokens from the cache',
    tokens: counts(1_000, 100, 800),
    prices: { input: 2.5, output: 10, cachedInput: 1.25 },
    nanoUsd: 200 * 2_500 + 800 * 1_250 + 100 * 10_000,
  },
  {
    id: 'no price for cached tokens',
    tokens: counts(1_000, 0, 800),
    prices: { input: 2, output: 0 },
    nanoUsd: 2_000_000,
  },
  {
    id: 'more cached tokens than the prompt has',
    tokens: counts(10, 0, 99),
    prices: { input: 2, output: 0, cachedInput: 1 },
    nanoUsd: 10_000,
  },
  {
    id: 'prompt tokens written to the cache',
    tokens: { ...counts(1_000, 0, 200), cacheWriteTokens: 300 },
    prices: { input: 2, output: 0, cachedInput: 1, cacheWrite: 4 },
    nanoUsd: 500 * 2_000 + 200 * 1_000 + 300 * 4_000,
  },
  {
    id: 'a prompt at the limit for normal rates',
    tokens: counts(100, 10),
    prices: LONG,
    nanoUsd: 100 * 1_000 + 10 * 2_000,
  },
  { id: 'a prompt above that limit', tokens: counts(101, 10), prices: LONG, nanoUsd: 101 * 2_000 + 10 * 3_000 },
];
for (const { id, tokens, prices, nanoUsd } of COSTS) {
  test(`models / cost / ${id}`, () => {
    const total = tokens.promptTokens + tokens.completionTokens;
    assert.deepEqual(computeCost(tokens, prices), { nanoUsd, tokens: total });
  });
}

test('models / cost / a hundred thousand calls add up exactly like their tokens', () => {
  const prices = { input: 0.15, output: 0.6 };
  let [nanoUsd, promptTokens, completionTokens] = [0, 0, 0];
  for (let i = 0; i < 100_000; i++) {
    const tokens = counts(1_000 + (i % 997), i % 313);
    nanoUsd += computeCost(tokens, prices).nanoUsd;
    promptTokens += tokens.promptTokens;
    completionTokens += tokens.completionTokens;
  }
  const cents = Math.round((promptTokens * prices.input + completionTokens * prices.output) / 1e4);
  assert.equal(Math.round(nanoUsd / 1e7), cents);
  assert.ok(Number.isSafeInteger(nanoUsd));
});

const user = (text: string): Message => ({ role: 'user', text });
const TOOL: ToolSpec = { name: 'look', description: 'Looks.', parameters: { type: 'object' } };
const PROMPTS: Readonly<Record<string, readonly Message[]>> = {
  'plain text': [user('hello')],
  'four bytes a character': [user('🦀🦀')],
  'a call of a tool': [{ role: 'assistant', text: '', calls: [{ id: '1', name: 'look', arguments: '{"a":"bcd"}' }] }],
  'what came of it': [{ role: 'tool', callId: '1', text: 'found' }],
};
for (const [id, messages] of Object.entries(PROMPTS)) {
  test(`models / cost / upper bound: ${id} counts one token per byte`, () => {
    const bytes = messages.reduce((sum, message) => {
      const calls = message.role === 'assistant' ? (message.calls ?? []) : [];
      return sum + Buffer.byteLength(message.text + calls.map((call) => call.name + call.arguments).join(''));
    }, 0);
    assert.ok(maxPromptTokens({ messages }) > bytes);
    assert.ok(estimateTokenCounts({ messages }, '').promptTokens <= maxPromptTokens({ messages }));
  });
}

test('models / cost / upper bound: tools, the form and the longest answer count', () => {
  const messages = [user('hello')];
  const bare = maxPromptTokens({ messages });
  assert.ok(maxPromptTokens({ messages, tools: [TOOL] }) > bare + JSON.stringify(TOOL).length);
  assert.ok(maxPromptTokens({ messages, schema: { type: 'object' } }) > bare);
  const most = estimateMaxCost({ messages }, { prices: { input: 1, output: 3 }, maxTokens: 50 });
  assert.deepEqual(most, { tokens: bare + 50, nanoUsd: bare * 1_000 + 50 * 3_000 });
});

test('models / cost / upper bound: never below the cost of any prompt up to that length, however much of it is cached', () => {
  const random = seeded(7);
  const next = (most: number) => Math.floor(random() * (most + 1));
  for (let i = 0; i < 2_000; i++) {
    const rates = () => ({ input: next(20), output: next(20), cachedInput: next(20), cacheWrite: next(20) });
    const prices = { ...rates(), longPrompt: { above: next(500), ...rates() } };
    const [atMost, maxTokens] = [next(1_000), next(1_000)];
    const promptTokens = next(atMost);
    const cachedTokens = next(promptTokens);
    const tokens = { ...counts(promptTokens, next(maxTokens), cachedTokens), cacheWriteTokens: next(promptTokens) };
    const most = computeMaxCost(atMost, { prices, maxTokens });
    assert.ok(
      computeCost(tokens, prices).nanoUsd <= most.nanoUsd,
      JSON.stringify({ tokens, prices, atMost, maxTokens }),
    );
  }
});
