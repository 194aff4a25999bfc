import { sumBy } from '#lib/sum.ts';
import type { TurnRequest } from '../ports/models/model.ts';
import type { TokenCounts } from '../ports/models/model-provider.ts';

/** US dollars per million tokens. */
export interface Prices extends Rates {
  /** Rates for the whole request if its prompt has more than `above` tokens. */
  readonly longPrompt?: Rates & { readonly above: number };
}

interface Rates {
  readonly input: number;
  readonly output: number;
  /** For prompt tokens that the provider had in its cache. Default: `input`. */
  readonly cachedInput?: number;
  /** For prompt tokens that the provider wrote to its cache. Default: `input`. */
  readonly cacheWrite?: number;
}

/** Cost in billionths of a US dollar, an integer so that sums are exact, and the number of prompt and answer tokens. */
export interface Amount {
  readonly nanoUsd: number;
  readonly tokens: number;
}

export const ZERO_AMOUNT: Amount = { nanoUsd: 0, tokens: 0 };

/** One dollar per million tokens is a thousand billionths per token. */
const NANO_USD = 1_000;

/** Returns the cost that the provider reports, or else the price of the tokens, rounded once. */
export function computeCost(tokens: TokenCounts, prices: Prices): Amount {
  const { promptTokens, completionTokens, cachedTokens, cacheWriteTokens = 0 } = tokens;
  const cached = Math.min(cachedTokens, promptTokens);
  const written = Math.min(cacheWriteTokens, promptTokens - cached);
  const { input, output, cachedInput = input, cacheWrite = input } = selectRates(promptTokens, prices);
  const prompt = (promptTokens - cached - written) * input + cached * cachedInput + written * cacheWrite;
  const usd = prompt + completionTokens * output;
  return { nanoUsd: tokens.billedNanoUsd ?? Math.round(usd * NANO_USD), tokens: promptTokens + completionTokens };
}

function selectRates(promptTokens: number, { longPrompt, ...prices }: Prices): Rates {
  return longPrompt !== undefined && promptTokens > longPrompt.above ? longPrompt : prices;
}

export function scalePrices({ longPrompt, ...rates }: Prices, factor: number): Prices {
  const scale = ({ input, output, cachedInput = input, cacheWrite = input }: Rates): Rates => ({
    input: input * factor,
    output: output * factor,
    cachedInput: cachedInput * factor,
    cacheWrite: cacheWrite * factor,
  });
  return { ...scale(rates), ...(longPrompt && { longPrompt: { above: longPrompt.above, ...scale(longPrompt) } }) };
}

/** Reserved for a call that has no price but will be billed, so that a spent budget stops it. */
const NOMINAL_NANO_USD = 1_000;

interface CostTerms {
  readonly prices: Prices;
  readonly maxTokens: number;
  readonly isBilled?: boolean;
}

/** Returns an upper bound of a call's cost, however it ends. */
export function estimateMaxCost(request: PromptContent, choice: CostTerms): Amount {
  return computeMaxCost(maxPromptTokens(request), choice);
}

export function computeMaxCost(promptTokens: number, { prices, maxTokens, isBilled }: CostTerms): Amount {
  // The prompt may turn out shorter, so the higher of all rates that might apply counts.
  const rates = [prices, selectRates(promptTokens, prices)];
  const input = Math.max(...rates.flatMap((rate) => [rate.input, rate.cachedInput ?? 0, rate.cacheWrite ?? 0]));
  const output = Math.max(...rates.map((rate) => rate.output));
  return {
    nanoUsd: Math.ceil((promptTokens * input + maxTokens * output) * NANO_USD) || (isBilled ? NOMINAL_NANO_USD : 0),
    tokens: promptTokens + maxTokens,
  };
}

/** Estimates tokens for servers that report none: about three bytes per token, as in most text and code. */
export function estimateTokenCounts(request: PromptContent, answerText: string): TokenCounts {
  const promptTokens = Math.ceil(countBytes(request) / BYTES_PER_TOKEN);
  const completionTokens = Math.ceil(Buffer.byteLength(answerText) / BYTES_PER_TOKEN);
  return { promptTokens, completionTokens, cachedTokens: 0 };
}

export type PromptContent = Pick<TurnRequest, 'messages' | 'tools'> & { readonly schema?: unknown };

const BYTES_PER_TOKEN = 3;
/** Role markers around a message, and markers of a call in it. */
const TOKENS_PER_MESSAGE = 16;
/** Instructions that providers put before the tools, some hundreds of tokens. */
const TOOL_OVERHEAD_TOKENS = 1_024;
/** A strict schema is longer than the original, and some models also get it in the prompt. */
const FORM_OVERHEAD_TOKENS = 512;

/**
 * Returns an upper bound of the prompt's tokens, mostly three or four times the real number. Current tokenizers use at
 * least one byte per token.
 */
export function maxPromptTokens(request: PromptContent): number {
  const { messages, tools = [] } = request;
  const calls = sumBy(messages, (message) => (message.role === 'assistant' ? (message.calls?.length ?? 0) : 0));
  const marks = (1 + messages.length + calls) * TOKENS_PER_MESSAGE;
  const form =
    request.schema === undefined ? 0 : 2 * Buffer.byteLength(JSON.stringify(request.schema)) + FORM_OVERHEAD_TOKENS;
  return countBytes(request) + marks + form + (tools.length > 0 ? TOOL_OVERHEAD_TOKENS : 0);
}

function countBytes({ messages, tools = [], schema }: PromptContent): number {
  const texts = messages.map((message) => {
    if (message.role !== 'assistant') return message.text;
    const { text, calls = [], reasoning } = message;
    return text + calls.map(({ name, arguments: args }) => name + args).join('') + serializeItems(reasoning?.items);
  });
  const extras = [...(tools.length > 0 ? [tools] : []), ...(schema === undefined ? [] : [schema])];
  const all = [...texts, ...extras.map((each) => JSON.stringify(each))];
  return sumBy(all, (text) => Buffer.byteLength(text));
}

function serializeItems(items: readonly unknown[] | undefined): string {
  return items === undefined ? '' : JSON.stringify(items);
}
