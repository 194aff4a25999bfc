import { borrowedName } from '../../../protocols/orgs/lent-work.ts';
import type { MeshView } from './mesh-view.ts';
import { findUnavailableReason, hasRoom, type Offering } from './offering.ts';
import { SELF } from './partners.ts';
import type { SelectionContext } from './rank.ts';
import type { Demand } from './routes.ts';
import { scoreByLoad } from './select-load-balanced.ts';

/**
 * Returns the general that gets the work: the local one if a node can take it now, otherwise that of the partner org
 * with the best locally measured score.
 */
export function chooseLender(demand: Demand, meshView: MeshView, context: SelectionContext): string {
  const { general, orgs = [SELF] } = demand;
  const listWithCapacity = (name: string): readonly Offering[] =>
    meshView.offerings(name).filter((each) => findUnavailableReason(each, meshView.org) === undefined && hasRoom(each));
  const isOwnAllowed = orgs.includes(SELF);
  if (isOwnAllowed && (orgs.length === 1 || listWithCapacity(general).length > 0)) return general;
  const others = orgs.filter((org) => org !== SELF).map((org) => ({ org, name: borrowedName(general, org) }));
  const shared = others.filter(({ org }) => meshView.isShared?.(org, general) === true);
  const nodes = shared.flatMap(({ name }) =>
    listWithCapacity(name).flatMap((offering) => (offering.own ? [] : [{ name, offering }])),
  );
  const pool = nodes.map(({ offering }) => offering);
  const rated = nodes.map(({ name, offering }) => ({ name, score: scoreByLoad(offering, pool, context).score }));
  const [best] = rated.sort((a, b) => b.score - a.score);
  return best?.name ?? (isOwnAllowed ? general : ((shared[0] ?? others[0])?.name ?? general));
}

/** Returns the partners of a rule whose general no node offers. */
export function findAbsentOrgs({ general, orgs = [], partner }: Demand, meshView: MeshView): string[] {
  if (partner !== undefined) return meshView.offerings(general).length === 0 ? [partner] : [];
  return orgs.filter((org) => org !== SELF && meshView.offerings(borrowedName(general, org)).every(({ own }) => own));
}
