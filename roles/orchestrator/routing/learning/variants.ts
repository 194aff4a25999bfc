import { computeDigest } from '#protocols/ids.ts';
import type { Variant } from '#protocols/records/experiment-records.ts';
import type { RouteStrategy } from '#protocols/work/dispatch.ts';
import type { RouteRule } from '#protocols/work/route.ts';
import { orderByWeight } from './weighted-order.ts';

/** A variant with what it inherits from its route. */
export interface RouteVariant extends Variant {
  readonly strategy: RouteStrategy;
  readonly weight: number;
}

/** Returns the variants of a route; none if it is not an experiment. */
export function listVariants(rule: RouteRule): RouteVariant[] {
  const variants = (rule.variants ?? []).map(({ name, weight = 1, generals, strategy, model }) => ({
    name,
    weight,
    generals: [...(generals ?? rule.generals)],
    strategy: strategy ?? rule.strategy,
    model,
  }));
  if (variants.length === 0) return [];
  // Includes the weights, because results under different mixes come from different periods and are not comparable.
  const design = computeDigest([JSON.stringify(variants)], 8);
  const names = variants.map(({ name }) => name);
  return variants.map((variant) => ({ route: rule.name, design, names, ...variant }));
}

/** Returns the variant of a subject: the same for all its events, whichever orchestrator owns it. */
export function chooseVariant(rule: RouteRule, subject: string): RouteVariant | undefined {
  return orderByWeight(['variant', rule.name, subject], listVariants(rule))[0];
}
