import type { Scorer } from './rank.ts';
import { scoreByLoad } from './select-load-balanced.ts';

/** Fit counts nine times as much as load: a better fitting node is worth waiting for. */
const FIT_WEIGHT = 0.9;

/**
 * Prefers the node whose specialisations cover most of the requested capabilities; among equals, the less loaded one.
 */
export const scoreByFit: Scorer = (offering, pool, context) => {
  const wanted = [...new Set(context.wanted.map(normalizeCapability))];
  const offered = new Set(offering.specialisations.map(normalizeCapability));
  const fitting = wanted.filter((each) => offered.has(each));
  const fit = wanted.length === 0 ? 0 : fitting.length / wanted.length;
  const load = scoreByLoad(offering, pool, context);
  return {
    score: FIT_WEIGHT * fit + (1 - FIT_WEIGHT) * load.score,
    reason: `${fitting.length > 0 ? `fits ${fitting.join(', ')}` : 'fits nothing that is wanted'}; ${load.reason}`,
  };
};

/** Treats `Code review`, `code-review` and `code_review` as the same word. */
function normalizeCapability(text: string): string {
  return text.toLowerCase().replaceAll(/[^a-z0-9]+/g, '_');
}
