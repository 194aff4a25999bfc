import * as z from 'zod';
import type { TokenCounts } from './model-provider.ts';

/** An unreadable count is ignored, because the answer is still good. */
const count = z
  .number()
  .transform((tokens) => Math.max(0, Math.round(tokens)))
  .optional()
  .catch(undefined);

const dollars = z.number().nonnegative().optional().catch(undefined);

const DetailsSchema = z
  .object({ cached_tokens: count, cache_write_tokens: count, cache_creation_tokens: count })
  .optional()
  .catch(undefined);

const UsageSchema = z.object({
  total_tokens: count,
  // Chat completions
  prompt_tokens: count,
  completion_tokens: count,
  prompt_tokens_details: DetailsSchema,
  // Mistral
  num_cached_tokens: count,
  // Responses and Messages
  input_tokens: count,
  output_tokens: count,
  input_tokens_details: DetailsSchema,
  // Messages, and gateways in front of Claude
  cache_read_input_tokens: count,
  cache_creation_input_tokens: count,
  // OpenRouter
  cost: dollars,
  is_byok: z.boolean().optional().catch(undefined),
  cost_details: z.object({ upstream_inference_cost: dollars }).optional().catch(undefined),
  // xAI, in ten-billionths of a dollar
  cost_in_usd_ticks: count,
});
type Usage = z.infer<typeof UsageSchema>;

/** Reads the `usage` of a response in any protocol. Returns undefined unless it counts both input and output. */
export function parseTokenUsage(json: unknown): TokenCounts | undefined {
  const usage = UsageSchema.safeParse(json).data ?? {};
  const { total_tokens: total, prompt_tokens: input = usage.input_tokens } = usage;
  const output = usage.completion_tokens ?? usage.output_tokens;
  if (input === undefined || (output ?? total) === undefined) return undefined;
  const details = usage.prompt_tokens_details ?? usage.input_tokens_details;
  const read = details?.cached_tokens || usage.cache_read_input_tokens || usage.num_cached_tokens || 0;
  const written =
    details?.cache_write_tokens || details?.cache_creation_tokens || usage.cache_creation_input_tokens || 0;
  const promptTokens = input + countOmittedInput(usage, { input, output: output ?? 0, read, written });
  // Gemini and xAI charge reasoning as output, but count it only in the total.
  const beyondPrompt = promptTokens > 0 ? (total ?? 0) - promptTokens : 0;
  return {
    promptTokens,
    completionTokens: Math.max(output ?? 0, beyondPrompt),
    cachedTokens: read,
    ...(written > 0 && { cacheWriteTokens: written }),
    ...readBilledCost(usage),
  };
}

/** A cost of 0 is ignored, because gateways also report it for a model whose price they do not know. */
function readBilledCost(usage: Usage): Pick<TokenCounts, 'billedNanoUsd'> {
  const { cost = 0, cost_in_usd_ticks: ticks } = usage;
  // With the user's own key for the provider behind OpenRouter, `cost` is only OpenRouter's fee.
  const upstream = usage.is_byok ? usage.cost_details?.upstream_inference_cost : 0;
  if (upstream === undefined) return {};
  const billedNanoUsd = Math.round(ticks ? ticks / 10 : (cost + upstream) * 1e9);
  return billedNanoUsd > 0 && Number.isSafeInteger(billedNanoUsd) ? { billedNanoUsd } : {};
}

/** Returns the tokens read from or written to the cache that the input count does not include. */
function countOmittedInput(usage: Usage, counts: Readonly<Record<'input' | 'output' | 'read' | 'written', number>>) {
  const { input, output, read, written } = counts;
  const isMessages = usage.prompt_tokens === undefined && usage.input_tokens_details === undefined;
  if (isMessages || read > input) return read + written;
  // Some gateways pass Anthropic's input count on. Its cached tokens must not be mistaken for reasoning.
  const unexplained = (usage.total_tokens ?? 0) - input - output;
  if (unexplained === read + written) return unexplained;
  return unexplained === written || read + written > input ? written : 0;
}
