import type { Scorer } from './rank.ts';

/** Picks the nodes in turn, ordered by id. The cursor advances with every choice. */
export const scoreByTurn: Scorer = (offering, pool, { cursor }) => {
  const index = pool.indexOf(offering);
  const turn = (index - (cursor % pool.length) + pool.length) % pool.length;
  return {
    score: 1 - turn / pool.length,
    reason: turn === 0 ? 'next in rotation' : `position ${turn + 1} in rotation`,
  };
};
