import { answerWithin, LONGEST_ANSWER_TOKENS } from '../../roles/models/answer-limit.ts';
import type { Limit } from '../../roles/models/budget.ts';
import { CATALOG } from '../../roles/models/catalog.ts';
import type { Prices } from '../../roles/models/cost.ts';
import { type KnownModel, knownModel, type ModelFeature } from '../../roles/models/known-model.ts';
import type { ModelChoice } from '../../roles/models/model-plan.ts';
import type { Config } from '../config/config.ts';

/** Length of an answer: a review is short, a code change with its tests is not. */
const ANSWER_TOKENS = 2_048;
const CODE_TOKENS = 16_384;
/** Reasoning counts towards the answer: this is ten minutes of it at 50 tokens a second. */
const REASONING_TOKENS = 30_720;
/** An answer that was cut off is requested once more with this many times the tokens. */
const MORE_TIMES = 4;
/** A server that does not stream is silent this many times as long for code. */
const CODE_TIMES = 10;

type Provider = Pick<Config['model']['providers'][number], 'name' | 'timeout'>;
type Listed = Config['model']['providers'][number]['models'][number];

/** Returns how to call a configured model, with facts from the catalog where the configuration says nothing. */
export function choiceOf(
  { name: provider, timeout }: Provider,
  model: Listed,
  catalog: readonly KnownModel[],
  budgets: readonly Limit[] = [],
): ModelChoice {
  const { name, temperature, effort } = model;
  const known = knownModel(name, catalog, CATALOG);
  const { context, shutdownDate, successor } = known;
  const accepts = (feature: ModelFeature) => known.accepts?.includes(feature) !== false;
  const prices = pricesOf(model.prices, known.prices);
  // The whole limit is reserved for each request, so under a small budget a high one would block other tasks.
  const affordable = answerWithin(budgets, prices) ?? REASONING_TOKENS;
  const reasoning = known.reasons === false ? 0 : Math.min(REASONING_TOKENS, affordable);
  return {
    provider,
    model: name,
    prices,
    ...(known.prices === undefined && !isPriced(model.prices) && { isUnpriced: true }),
    timeoutMs: timeout,
    ...(context !== undefined && { context }),
    ...answerLimits(ANSWER_TOKENS + reasoning, model, known),
    ...(accepts('temperature') && { temperature }),
    ...(effort && accepts('effort') && { effort }),
    ...(shutdownDate !== undefined && { shutdownDate, ...(successor !== undefined && { successor }) }),
    long: { ...answerLimits(CODE_TOKENS + reasoning, model, known), timeoutMs: timeout * CODE_TIMES },
  };
}

/** A configured limit is final; a default can be raised for a long answer. */
function answerLimits(
  wanted: number,
  { maxTokens }: Listed,
  { maxOutput = LONGEST_ANSWER_TOKENS }: KnownModel,
): Pick<ModelChoice, 'maxTokens' | 'mostTokens'> {
  if (maxTokens !== undefined) return { maxTokens };
  return { maxTokens: Math.min(wanted, maxOutput), mostTokens: Math.min(wanted * MORE_TIMES, maxOutput) };
}

/** `input: 0` alone says that the model is free. */
function isPriced({ input, output }: Listed['prices']): boolean {
  return input === 0 || (input !== undefined && output !== undefined);
}

const UNKNOWN: Prices = { input: 0, output: 0 };

/** Takes the catalog's prices if none are configured. A configured 0 is a price. */
function pricesOf({ input, output, ...cache }: Listed['prices'], known = UNKNOWN): Prices {
  if (input === undefined && output === undefined) return { ...known, ...cache };
  return { input: input ?? known.input, output: output ?? known.output, ...cache };
}
