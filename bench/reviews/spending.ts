import { CATALOG } from '../../roles/models/catalog.ts';
import { computeCost } from '../../roles/models/cost.ts';
import { lookUpModel } from '../../roles/models/known-model.ts';
import type { PromptCache } from './prompt-cache.ts';
import type { ModelCall } from './recorder.ts';

/** What a reviewer asks of models for one pull request. */
export interface Spending {
  readonly calls: number;
  readonly inputTokens: number;
  /** The part of them that was read from the cache. */
  readonly cachedTokens: number;
  /** At the prices of the catalog; a model that is not in it costs nothing. */
  readonly inputCostUsd: number;
}

/** Prices the calls as if they had been sent to this cache, one after the other. */
export function replaySpending(calls: readonly ModelCall[], cache: PromptCache): Spending {
  return sumSpending(
    calls.map(({ model, request, tokens }) => {
      const { commit, ...input } = cache.lookUp(request);
      commit();
      return { model, tokens: { ...tokens, ...input } };
    }),
  );
}

export function sumSpending(calls: readonly Pick<ModelCall, 'model' | 'tokens'>[]): Spending {
  const sum = (count: (call: (typeof calls)[number]) => number) => calls.reduce((all, call) => all + count(call), 0);
  const nanoUsd = sum(({ model, tokens }) => {
    const { prices } = lookUpModel(model, CATALOG);
    return prices === undefined ? 0 : computeCost({ ...tokens, completionTokens: 0 }, prices).nanoUsd;
  });
  return {
    calls: calls.length,
    inputTokens: sum(({ tokens }) => tokens.promptTokens),
    cachedTokens: sum(({ tokens }) => tokens.cachedTokens),
    inputCostUsd: nanoUsd / 1e9,
  };
}
