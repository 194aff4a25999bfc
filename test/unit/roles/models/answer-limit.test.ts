import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  computeAffordableTokens,
  deriveAnswerLimit,
  MIN_AGENT_ANSWER_TOKENS,
} from '../../../../roles/models/answer-limit.ts';
import { computeMaxCost } from '../../../../roles/models/cost.ts';
import { seeded } from '../../../fakes/manual-runtime.ts';

const NO_LIMIT = Number.POSITIVE_INFINITY;
const prices = { input: 4, output: 20 };
const usd = (amount: number) => ({ nanoUsd: amount * 1e9, tokens: NO_LIMIT });
const wanted = { promptTokens: 1_000, answerTokens: 128_000, answers: 1 };

const CASES = [
  { id: 'no budget', left: { nanoUsd: NO_LIMIT, tokens: NO_LIMIT }, fits: 128_000 },
  { id: 'a budget for the whole answer', left: usd(10), fits: 128_000 },
  { id: 'money for a part', left: usd(1.004), fits: 49_999 },
  { id: 'tokens for a part', left: { nanoUsd: NO_LIMIT, tokens: 11_000 }, fits: 10_000 },
  { id: 'too little to be useful', left: usd(0.05), fits: undefined },
  { id: 'nothing left', left: { nanoUsd: 0, tokens: 0 }, fits: undefined },
  { id: 'several answers that share the budget', left: usd(1.004), answers: 2, fits: 24_999 },
];
for (const { id, left, fits, answers = 1 } of CASES) {
  test(`models / answer limit / ${id}`, () => {
    assert.equal(computeAffordableTokens({ ...wanted, answers }, left, prices), fits);
  });
}

const DAYS = [
  { id: 'no budget', limits: [], expected: undefined },
  { id: 'a budget for ten of the longest answers', limits: [{ usd: 30 }], expected: undefined },
  { id: '$10 a day', limits: [{ usd: 10 }], expected: 50_000 },
  { id: 'the smallest of several budgets', limits: [{ usd: 10 }, { tokens: 200_000 }], expected: 20_000 },
  { id: 'a tiny budget', limits: [{ usd: 0.1 }], expected: 8_192 },
];
for (const { id, limits, expected } of DAYS) {
  test(`models / answer limit / an agent’s limit with ${id}`, () =>
    assert.equal(deriveAnswerLimit(limits, prices), expected));
}

test('models / answer limit / a short answer is allowed completely or not at all', () => {
  const short = { ...wanted, answerTokens: 100 };
  assert.equal(computeAffordableTokens(short, usd(0.006), prices), 100);
  assert.equal(computeAffordableTokens(short, usd(0.005), prices), undefined);
});

test('models / answer limit / whatever is left, the allowed answer fits and is useful', () => {
  const random = seeded(11);
  const next = (most: number) => Math.floor(random() * (most + 1));
  for (let i = 0; i < 2_000; i++) {
    const rates = {
      input: next(10),
      output: next(50),
      longPrompt: { above: next(3_000), input: next(20), output: next(90) },
    };
    const request = { promptTokens: next(5_000), answerTokens: 1 + next(200_000), answers: 1 + next(3) };
    const left = { nanoUsd: next(3e9), tokens: next(300_000) };
    const tokens = computeAffordableTokens(request, left, rates);
    if (tokens === undefined) continue;
    const most = computeMaxCost(request.promptTokens, { prices: rates, maxTokens: tokens * request.answers });
    assert.ok(most.nanoUsd <= left.nanoUsd && most.tokens <= left.tokens, JSON.stringify({ request, left, rates }));
    assert.ok(tokens <= request.answerTokens && tokens >= Math.min(request.answerTokens, MIN_AGENT_ANSWER_TOKENS));
  }
});
