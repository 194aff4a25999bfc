import { hasFeature, type NodeCard } from '../presence.ts';

/** False if the cards show that no node may open a pull request, so that the approval of an issue could only fail. */
export function mayBuildIssues(cards: readonly NodeCard[]): boolean {
  // compat: 0.3.0 does not announce its effects.
  const isUnknown = (card: NodeCard) => card.roles.includes('general') && !hasFeature(card, 'endpoints');
  return (
    cards.every(({ effects }) => effects === undefined) ||
    cards.some((card) => card.effects?.includes('pullRequests') ?? isUnknown(card))
  );
}
