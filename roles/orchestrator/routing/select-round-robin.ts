import type { Score } from './rank.ts';

/** Picks the nodes in turn, ordered by id. The cursor advances with every choice. */
export const scoreByTurn: Score = (offering, pool, { cursor }) => {
  const place = pool.indexOf(offering);
  const turn = (place - (cursor % pool.length) + pool.length) % pool.length;
  return {
    score: 1 - turn / pool.length,
    reason: turn === 0 ? 'next in rotation' : `position ${turn + 1} in rotation`,
  };
};
