import { sumBy } from '#lib/sum.ts';
import type { Cost } from '../api/results.ts';

/** Shared by the node, the CLI and the dashboard. Loads no schema. */

/** Tokens without an amount are those of a model that is free or has no known price. */
export function toCost(tokens: number, nanoUsd: number): Cost {
  return { tokens, nanoUsd: Math.round(nanoUsd), isUnpriced: tokens > 0 && nanoUsd === 0 };
}

/** Rounds as an integer, because floating-point fractions would round the same amount differently. */
export function formatNanoUsd(nanoUsd: number, digits = 4): string {
  const rounded = Math.round(Math.round(nanoUsd) / 10 ** (9 - digits));
  const text = String(rounded).padStart(digits + 1, '0');
  return `$${text.slice(0, -digits)}.${text.slice(-digits)}`;
}

export function formatUsd(usd: number, digits?: number): string {
  return formatNanoUsd(usd * 1e9, digits);
}

/** Returns an amount that does not pass off a missing price as free: `$0.12`, `over $0.12` or `no price`. */
export function formatAmount(
  { nanoUsd, isUnpriced }: Pick<Cost, 'nanoUsd' | 'isUnpriced'>,
  formatDollars: (nanoUsd: number) => string,
): string {
  if (!isUnpriced) return formatDollars(nanoUsd);
  return nanoUsd === 0 ? 'no price' : `over ${formatDollars(nanoUsd)}`;
}

export function sumCosts(costs: readonly Cost[]): Cost {
  return {
    tokens: sumBy(costs, ({ tokens }) => tokens),
    nanoUsd: sumBy(costs, ({ nanoUsd }) => nanoUsd),
    isUnpriced: costs.some(({ isUnpriced }) => isUnpriced),
  };
}
