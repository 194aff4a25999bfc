import type { Prices } from './cost.ts';
import type { KnownModel, ModelFeature } from './known-model.ts';

// Each model has a page with names, limits and prices, and each provider one page with shutdown dates:
//   OpenAI     https://developers.openai.com/api/docs/models/gpt-6-luna, https://developers.openai.com/api/docs/deprecations
//   Anthropic  https://platform.claude.com/docs/en/models/haiku-5-5/overview, https://platform.claude.com/docs/en/about-claude/model-deprecations
// Third parties' lists fill the gaps: https://docs.sim.ai/models, and the npm package @earendil-works/pi-ai.

const CHECKED = '2026-12-21';

const REASONING: readonly ModelFeature[] = ['tools', 'effort', 'pictures', 'structured'];
const PLAIN: readonly ModelFeature[] = ['tools', 'temperature', 'pictures', 'structured'];

/** From GPT-5.4 on, a prompt of more than 272 000 tokens costs twice as much, and its answer half as much again. */
function withLongPrompt(prices: Required<Omit<Prices, 'longPrompt'>>): Prices {
  const { input, output, cachedInput, cacheWrite } = prices;
  const cache = { cachedInput: cachedInput * 2, cacheWrite: cacheWrite * 2 };
  return { ...prices, longPrompt: { above: 272_000, input: input * 2, output: output * 1.5, ...cache } };
}

/** From GPT-5.6 on, writing to the cache costs a quarter more than normal input. */
function gptPrices(input: number, output: number, cachedInput: number, cacheWrite = input * 1.25): Prices {
  return withLongPrompt({ input, output, cachedInput, cacheWrite });
}

/** Writing to the five-minute cache costs a quarter more than normal input. */
function claudePrices(input: number, output: number, cachedInput = input / 10): Prices {
  return { input, output, cachedInput, cacheWrite: input * 1.25 };
}

const GPT = { context: 1_050_000, maxOutput: 128_000, accepts: REASONING, reasons: true, checked: CHECKED } as const;
const GPT_5 = { ...GPT, context: 400_000 } as const;
const RETIRING_GPT_5 = { ...GPT_5, shutdownDate: '2027-04-01' } as const;
/** These models shut down on the same day. */
const GPT_4 = {
  accepts: PLAIN,
  reasons: false,
  checked: CHECKED,
  shutdownDate: '2027-01-14',
  successor: 'gpt-6-luna',
} as const;
const GPT_4O = { ...GPT_4, context: 128_000, maxOutput: 16_384 } as const;
const GPT_4_1 = { ...GPT_4, context: 1_047_576, maxOutput: 32_768 } as const;
const CLAUDE = { context: 1_000_000, maxOutput: 128_000, accepts: REASONING, reasons: true, checked: CHECKED } as const;
const CLAUDE_4_6 = { ...CLAUDE, accepts: [...REASONING, 'temperature'] } as const;
const CLAUDE_4_5 = { context: 200_000, maxOutput: 64_000, accepts: PLAIN, reasons: false, checked: CHECKED } as const;
const MISTRAL = { context: 256_000, accepts: PLAIN, checked: CHECKED } as const;

export const CATALOG: readonly KnownModel[] = [
  { name: 'gpt-6.3-astra', ...GPT, prices: gptPrices(8, 40, 0.4) },
  { name: 'gpt-6.2-astra', ...GPT, prices: gptPrices(8, 40, 0.4) },
  { name: 'gpt-6.2-sol', ...GPT, prices: gptPrices(2, 10, 0.1) },
  { name: 'gpt-6.1-sol', ...GPT, prices: gptPrices(2, 10, 0.1) },
  { name: 'gpt-6.1-terra', ...GPT, prices: gptPrices(1, 5, 0.05) },
  { name: 'gpt-6-astra', ...GPT, prices: gptPrices(10, 50, 1) },
  { name: 'gpt-6-sol', ...GPT, prices: gptPrices(2, 10, 0.2) },
  { name: 'gpt-6-luna', ...GPT, prices: gptPrices(0.1, 0.5, 0.01) },
  // OpenAI promised these reduced prices at least until November 2026. They were $5 and $30 before.
  { name: 'gpt-5.6', ...GPT, prices: gptPrices(4, 20, 0.4) },
  { name: 'gpt-5.6-sol', ...GPT, prices: gptPrices(4, 20, 0.4) },
  { name: 'gpt-5.6-terra', ...GPT, prices: gptPrices(2, 12, 0.2) },
  { name: 'gpt-5.6-luna', ...GPT, prices: gptPrices(0.2, 1.2, 0.02) },
  { name: 'gpt-5.5', ...GPT, prices: gptPrices(5, 30, 0.5, 5) },
  { name: 'gpt-5.4', ...GPT, prices: gptPrices(2.5, 15, 0.25, 2.5) },
  { name: 'gpt-5.4-mini', ...GPT_5, prices: { input: 0.75, output: 4.5, cachedInput: 0.075 } },
  { name: 'gpt-5.4-nano', ...RETIRING_GPT_5, prices: { input: 0.2, output: 1.25, cachedInput: 0.02 } },
  { name: 'gpt-5.3-codex', ...RETIRING_GPT_5, prices: { input: 1.75, output: 14, cachedInput: 0.175 } },
  { name: 'gpt-5.2', ...GPT_5, prices: { input: 1.75, output: 14, cachedInput: 0.175 } },
  { name: 'gpt-5.1', ...RETIRING_GPT_5, prices: { input: 1.25, output: 10, cachedInput: 0.125 } },
  { name: 'gpt-4o-mini', ...GPT_4O, prices: { input: 0.15, output: 0.6, cachedInput: 0.075 } },
  { name: 'gpt-4o', ...GPT_4O, prices: { input: 2.5, output: 10, cachedInput: 1.25 } },
  { name: 'gpt-4.1', ...GPT_4_1, prices: { input: 2, output: 8, cachedInput: 0.5 } },
  { name: 'gpt-4.1-mini', ...GPT_4_1, prices: { input: 0.4, output: 1.6, cachedInput: 0.1 } },

  { name: 'claude-fable-5-2', ...CLAUDE, prices: claudePrices(8, 40, 0.2) },
  { name: 'claude-fable-5-1', ...CLAUDE, prices: claudePrices(10, 50, 0.25) },
  { name: 'claude-fable-5', ...CLAUDE, prices: claudePrices(10, 50) },
  { name: 'claude-opus-5-6', ...CLAUDE, prices: claudePrices(4, 20, 0.2) },
  { name: 'claude-opus-5-5', ...CLAUDE, prices: claudePrices(4, 20, 0.2) },
  { name: 'claude-opus-5', ...CLAUDE, prices: claudePrices(5, 25) },
  { name: 'claude-opus-4-8', ...CLAUDE, prices: claudePrices(5, 25) },
  { name: 'claude-opus-4-7', ...CLAUDE, prices: claudePrices(5, 25) },
  { name: 'claude-opus-4-6', ...CLAUDE_4_6, prices: claudePrices(5, 25) },
  { name: 'claude-sonnet-5-6', ...CLAUDE, prices: claudePrices(2, 10, 0.1) },
  { name: 'claude-sonnet-5-5', ...CLAUDE, prices: claudePrices(2, 10, 0.1) },
  { name: 'claude-sonnet-5', ...CLAUDE, prices: claudePrices(2, 10) },
  { name: 'claude-sonnet-4-6', ...CLAUDE_4_6, prices: claudePrices(3, 15) },
  {
    name: 'claude-haiku-5-5',
    ...CLAUDE,
    prices: { ...claudePrices(0.1, 0.5), longPrompt: { above: 100_000, ...claudePrices(0.5, 2.5) } },
  },
  { name: 'claude-haiku-4-5', ...CLAUDE_4_5, prices: claudePrices(1, 5) },
  {
    name: 'claude-opus-4-5',
    ...CLAUDE_4_5,
    prices: claudePrices(5, 25),
    shutdownDate: '2027-01-22',
    successor: 'claude-opus-5-5',
  },
  // Retired models, so that configurations that still name one learn the successor.
  { name: 'claude-opus-4-1', checked: CHECKED, shutdownDate: '2026-08-05', successor: 'claude-opus-5-5' },
  { name: 'claude-opus-4', checked: CHECKED, shutdownDate: '2026-06-15', successor: 'claude-opus-5-5' },
  { name: 'claude-sonnet-4-5', checked: CHECKED, shutdownDate: '2026-11-30', successor: 'claude-sonnet-5-5' },
  { name: 'claude-sonnet-4', checked: CHECKED, shutdownDate: '2026-06-15', successor: 'claude-sonnet-5-5' },

  { name: 'mistral-small-latest', ...MISTRAL, prices: { input: 0.15, output: 0.6, cachedInput: 0.015 } },
  { name: 'mistral-medium-latest', ...MISTRAL, prices: { input: 1.5, output: 7.5, cachedInput: 0.15 } },
  {
    name: 'mistral-large-latest',
    ...MISTRAL,
    context: 1_048_576,
    prices: { input: 0.7, output: 2.1, cachedInput: 0.07 },
  },

  // Other models of a family get its smallest context window, and no price.
  { name: 'gpt-5*', context: 400_000 },
  { name: 'gpt-6*', context: 400_000 },
  { name: 'claude-*', context: 200_000 },
  { name: 'gemini-*', context: 131_072 },
];
