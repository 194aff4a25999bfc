import { CATALOG } from '../../roles/models/catalog.ts';
import type { Prices } from '../../roles/models/cost.ts';
import { type KnownModel, knownModel, type ModelFeature } from '../../roles/models/known-model.ts';
import type { ModelChoice } from '../../roles/models/model-plan.ts';
import type { Config } from '../config/config.ts';

/** Length of an answer: a review is short, a code change with its tests is not. */
const ANSWER_TOKENS = 2_048;
const CODE_TOKENS = 16_384;
/** Reasoning counts towards the answer: an ordinary review takes 3 000 tokens of it. */
const REASONING_TOKENS = 8_192;
/** An answer that was cut off is requested once more with this many times the tokens. */
const MORE_TIMES = 4;
/** Code takes this many times as long as a review. */
const CODE_TIMES = 10;

type Provider = Pick<Config['model']['providers'][number], 'name' | 'timeout'>;
type Listed = Config['model']['providers'][number]['models'][number];

/** Returns how to call a configured model, with facts from the catalog where the configuration says nothing. */
export function choiceOf(
  { name: provider, timeout }: Provider,
  model: Listed,
  catalog: readonly KnownModel[],
): ModelChoice {
  const { name, temperature, effort } = model;
  const known = knownModel(name, catalog, CATALOG);
  const { context, shutdownDate, successor } = known;
  const accepts = (feature: ModelFeature) => known.accepts?.includes(feature) !== false;
  return {
    ...{ provider, model: name, prices: pricesOf(model.prices, known.prices), timeoutMs: timeout },
    ...(context !== undefined && { context }),
    ...limitsOf(ANSWER_TOKENS, model, known),
    ...(accepts('temperature') && { temperature }),
    ...(effort && accepts('effort') && { effort }),
    ...(shutdownDate !== undefined && { shutdownDate, ...(successor !== undefined && { successor }) }),
    long: { ...limitsOf(CODE_TOKENS, model, known), timeoutMs: timeout * CODE_TIMES },
  };
}

/** A configured limit is final; a default can be raised for a long answer. */
function limitsOf(
  answer: number,
  { maxTokens }: Listed,
  { reasons, maxOutput = Number.POSITIVE_INFINITY }: KnownModel,
) {
  if (maxTokens !== undefined) return { maxTokens };
  const wanted = reasons === true ? answer + Math.max(answer, REASONING_TOKENS) : answer;
  return { maxTokens: Math.min(wanted, maxOutput), mostTokens: Math.min(wanted * MORE_TIMES, maxOutput) };
}

const UNKNOWN: Prices = { input: 0, output: 0 };

/** Takes the catalog's prices if none are configured. A configured 0 is a price. */
function pricesOf({ input, output, ...cache }: Listed['prices'], known = UNKNOWN): Prices {
  if (input === undefined && output === undefined) return { ...known, ...cache };
  return { input: input ?? known.input, output: output ?? known.output, ...cache };
}
