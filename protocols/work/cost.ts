import { sumBy } from '../../lib/sum.ts';
import type { Cost } from '../api/results.ts';

/** Shared by the node, the CLI and the dashboard. Loads no schema. */

/** Tokens without an amount are those of a model that is free or has no known price. */
export function toCost(tokens: number, nanoUsd: number): Cost {
  return { tokens, nanoUsd: Math.round(nanoUsd), isUnpriced: tokens > 0 && nanoUsd === 0 };
}

export function sumCosts(costs: readonly Cost[]): Cost {
  return {
    tokens: sumBy(costs, ({ tokens }) => tokens),
    nanoUsd: sumBy(costs, ({ nanoUsd }) => nanoUsd),
    isUnpriced: costs.some(({ isUnpriced }) => isUnpriced),
  };
}
