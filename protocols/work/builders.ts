import type { NodeCard } from '../presence.ts';

/** False if the cards show that no node may open a pull request, so that the approval of an issue could only fail. */
export function mayBuildIssues(cards: readonly NodeCard[]): boolean {
  const announced = cards.flatMap(({ effects }) => (effects === undefined ? [] : [effects]));
  return announced.length === 0 || announced.some((effects) => effects.includes('pullRequests'));
}
