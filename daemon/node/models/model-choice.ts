import { deriveAnswerLimit, MAX_AGENT_ANSWER_TOKENS } from '#roles/models/answer-limit.ts';
import type { Limit } from '#roles/models/budget.ts';
import { CATALOG } from '#roles/models/catalog.ts';
import type { Prices } from '#roles/models/cost.ts';
import { type KnownModel, lookUpModel, type ModelFeature } from '#roles/models/known-model.ts';
import type { ModelChoice } from '#roles/models/model-plan.ts';
import type { Config } from '../config/config.ts';

/** Length of an answer: a review is short, a code change with its tests is not. */
const ANSWER_TOKENS = 2_048;
const CODE_TOKENS = 16_384;
/** Reasoning counts towards the answer: this is ten minutes of it at 50 tokens a second. */
const REASONING_TOKENS = 30_720;
/** A truncated answer is retried once with this many times the tokens. */
const RETRY_TOKEN_FACTOR = 4;
/** Timeout factor for code: a server that does not stream is silent that much longer. */
const CODE_TIMEOUT_FACTOR = 10;

/** These providers report the cost of each call. OpenRouter's `:free` models cost nothing. */
const BILLING_HOSTS = /(^|\.)(openrouter\.ai|api\.x\.ai)$/;

const SINGLE_MODELS = CATALOG.filter(({ name }) => !name.includes('*'));

type Provider = Pick<Config['model']['providers'][number], 'name' | 'timeout' | 'baseUrl'>;
type ConfiguredModel = Config['model']['providers'][number]['models'][number];

/** Returns how to call a configured model. The catalog supplies what the configuration omits. */
export function resolveModelChoice(
  { name: provider, timeout, baseUrl = '' }: Provider,
  model: ConfiguredModel & Pick<KnownModel, 'context'>,
  catalog: readonly KnownModel[],
  budgets: readonly Limit[] = [],
): ModelChoice {
  const { name, temperature, effort } = model;
  const stated = model.context === undefined ? [] : [{ name, context: model.context }];
  const known = lookUpModel(name, stated, catalog, CATALOG);
  const { context, shutdownDate, successor } = known;
  const accepts = (feature: ModelFeature) => known.accepts?.includes(feature) !== false;
  const prices = resolvePrices(model.prices, known.prices);
  // The whole limit is reserved for each request, so under a small budget a high one would block other tasks.
  const affordable = deriveAnswerLimit(budgets, prices) ?? REASONING_TOKENS;
  const reasoning = known.reasons === false ? 0 : Math.min(REASONING_TOKENS, affordable);
  const isUnpriced = known.prices === undefined && !isPriced(model.prices);
  const isBilled = BILLING_HOSTS.test(URL.parse(baseUrl)?.hostname ?? '') && !name.endsWith(':free');
  return {
    provider,
    model: name,
    prices,
    ...(isUnpriced && { isUnpriced, ...(isBilled && { isBilled }) }),
    timeoutMs: timeout,
    context,
    ...(context !== lookUpModel(name, stated, catalog, SINGLE_MODELS).context && { isFamilyContext: true }),
    ...computeAnswerLimits(ANSWER_TOKENS + reasoning, model, known),
    ...(accepts('temperature') && { temperature }),
    ...(effort && accepts('effort') && { effort }),
    ...(shutdownDate !== undefined && { shutdownDate, successor }),
    long: { ...computeAnswerLimits(CODE_TOKENS + reasoning, model, known), timeoutMs: timeout * CODE_TIMEOUT_FACTOR },
  };
}

/** A configured limit is final; a default can be raised for a long answer. */
function computeAnswerLimits(
  wanted: number,
  { maxTokens }: ConfiguredModel,
  { maxOutput = MAX_AGENT_ANSWER_TOKENS }: KnownModel,
): Pick<ModelChoice, 'maxTokens' | 'retryMaxTokens'> {
  if (maxTokens !== undefined) return { maxTokens };
  return { maxTokens: Math.min(wanted, maxOutput), retryMaxTokens: Math.min(wanted * RETRY_TOKEN_FACTOR, maxOutput) };
}

/** `input: 0` alone means that the model is free. */
function isPriced({ input, output }: ConfiguredModel['prices']): boolean {
  return input === 0 || (input !== undefined && output !== undefined);
}

const ZERO_PRICES: Prices = { input: 0, output: 0 };

/** Takes the catalog's prices if none are configured. A configured 0 is a price. */
function resolvePrices({ input, output, ...cache }: ConfiguredModel['prices'], known = ZERO_PRICES): Prices {
  if (input === undefined && output === undefined) return { ...known, ...cache };
  return { input: input ?? known.input, output: output ?? known.output, ...cache };
}
