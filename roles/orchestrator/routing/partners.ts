import { borrowedName } from '#protocols/orgs/lent-work.ts';
import type { DistributionRecord } from '#protocols/records/record.ts';
import { type RouteRule, SELF } from '#protocols/work/route.ts';
import type { MeshView } from './mesh-view.ts';

/** Whether the policy shares the event with a general of another org. */
export type IsShared = (org: string, general: string) => boolean;

/** An owner whose policy does not name the org leaves the decision to the node that forwards work to it, if any does. */
export function createSharingCheck({ isShared, offerings }: MeshView): IsShared | undefined {
  return isShared && ((org, general) => isShared(org, general) ?? offerings(borrowedName(general, org)).length > 0);
}

export type KeptHome = NonNullable<DistributionRecord['keptHome']>;

export interface PartnerRouting {
  readonly rules: readonly RouteRule[];
  readonly keptHome: KeptHome;
}

/**
 * Applies the policy to the rules that match an event. A general that a rule wants only at partners is left to later
 * rules if none of them may get the event. Each second opinion becomes a general of its own.
 */
export function resolvePartners(matching: readonly RouteRule[], isShared: IsShared = () => true): PartnerRouting {
  const keptHome: KeptHome = [];
  const selectShared = (rule: RouteRule, general: string, orgs: readonly string[]) => {
    const shared = orgs.filter((org) => isShared(org, general));
    keptHome.push(...orgs.filter((org) => !shared.includes(org)).map((org) => ({ general, org, rule: rule.name })));
    return shared;
  };
  const opinions = matching.flatMap((rule): RouteRule[] => {
    const { name, match, priority, incidents, alsoAsk = [] } = rule;
    const generals = rule.generals.flatMap((general) =>
      selectShared(rule, general, alsoAsk).map((org) => borrowedName(general, org)),
    );
    // Never a broadcast: each cluster here would ask the partner again.
    return generals.length === 0
      ? []
      : [{ name, match, generals, alsoAsk, priority, strategy: 'round_robin', ...(incidents && { incidents }) }];
  });
  const asked = opinions.flatMap(({ generals }) => generals);
  const rules = matching.map((rule) => {
    const { orgs = [] } = rule;
    if (orgs.length === 0 || orgs.includes(SELF)) return rule;
    const hasLender = (general: string) => selectShared(rule, general, omitAsked(general, orgs, asked)).length > 0;
    return { ...rule, generals: rule.generals.filter(hasLender) };
  });
  return { rules: [...rules, ...opinions], keptHome };
}

/** Returns who may do the work of a general that a rule names: its orgs, or the partner of a second opinion. */
export function selectOrgs(general: string, rule?: RouteRule): { partner?: string; orgs?: readonly string[] } {
  const partner = rule?.alsoAsk?.find((org) => general.endsWith(borrowedName('', org)));
  if (partner !== undefined) return { partner };
  return rule?.orgs === undefined ? {} : { orgs: rule.orgs };
}

/** A partner that gives a second opinion cannot also stand in for the local general: both would have one slot. */
export function omitAsked(general: string, orgs: readonly string[], asked: readonly string[]): readonly string[] {
  return orgs.filter((org) => !asked.includes(borrowedName(general, org)));
}
