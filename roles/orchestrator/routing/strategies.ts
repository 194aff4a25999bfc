import type { Strategy } from '../../../protocols/work/dispatch.ts';
import type { Offering } from './offering.ts';
import { rankOfferings, type Scorer, type SelectionContext } from './rank.ts';
import { selectBroadcast } from './select-broadcast.ts';
import { scoreByFit } from './select-capability.ts';
import { scoreByLoad } from './select-load-balanced.ts';
import { scoreByTurn } from './select-round-robin.ts';
import type { Selection } from './selection.ts';

export type Selector = (offerings: readonly Offering[], context: SelectionContext) => Selection;

/** How each strategy picks the instance of a routed general that gets the work. */
export const SELECTORS: Readonly<Record<Strategy, Selector>> = {
  broadcast: selectBroadcast,
  round_robin: selectOne(scoreByTurn),
  load_balanced: selectOne(scoreByLoad),
  capability: selectOne(scoreByFit),
};

function selectOne(score: Scorer): Selector {
  return (offerings, context) => ({ parts: [{ candidates: rankOfferings(offerings, score, context) }] });
}
