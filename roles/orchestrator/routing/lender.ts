import { borrowedName } from '../../../protocols/lent-work.ts';
import { hasRoom, hindranceOf, type Offering } from './offering.ts';
import type { Outlook } from './outlook.ts';
import type { SelectionContext } from './rank.ts';
import type { Want } from './routes.ts';
import { scoreByLoad } from './select-load-balanced.ts';

/** Stands for this org in the `orgs` of a rule. */
const SELF = 'self';

/**
 * Returns the general that gets the work: the own one if a node can take it now, otherwise that of the other org which
 * is rated best by what nodes here measured of it.
 */
export function lenderFor(want: Want, outlook: Outlook, context: SelectionContext): string {
  const { general, orgs = [SELF] } = want;
  const roomyFor = (name: string): readonly Offering[] =>
    outlook.offerings(name).filter((each) => hindranceOf(each, outlook.org) === undefined && hasRoom(each));
  const isOwnAllowed = orgs.includes(SELF);
  if (isOwnAllowed && (orgs.length === 1 || roomyFor(general).length > 0)) return general;
  const others = orgs.filter((org) => org !== SELF).map((org) => ({ org, name: borrowedName(general, org) }));
  const shared = others.filter(({ org }) => outlook.isShared?.(org, general) === true);
  const nodes = shared.flatMap(({ name }) =>
    roomyFor(name).flatMap((offering) => (offering.own ? [] : [{ name, offering }])),
  );
  const pool = nodes.map(({ offering }) => offering);
  const rated = nodes.map(({ name, offering }) => ({ name, score: scoreByLoad(offering, pool, context).score }));
  const [best] = rated.sort((a, b) => b.score - a.score);
  return best?.name ?? (isOwnAllowed ? general : (others[0]?.name ?? general));
}

/** Returns the partners of a rule whose general no node offers. */
export function absentOrgs({ general, orgs = [] }: Want, outlook: Outlook): string[] {
  return orgs.filter((org) => org !== SELF && outlook.offerings(borrowedName(general, org)).every(({ own }) => own));
}
