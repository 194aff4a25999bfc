import type { BorderReply } from '#protocols/orgs/border.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import { isAppliedGeneral } from '#protocols/presence.ts';
import { APPROVAL_GENERAL } from '#protocols/reserved-names.ts';
import { getGeneralAnswerer } from '#protocols/work/answerer.ts';
import type { Member } from '../ports/mesh/roster.ts';
import type { KnownOrg } from '../ports/orgs/org-policy.ts';

type GeneralSummary = Extract<BorderReply, { type: 'generals' }>['generals'][number];

/**
 * Sums the capacity and load of this org's nodes, by cluster and general. Omits generals that only forward to other
 * orgs, because work is never forwarded twice, and applied generals and services, which are never lent (T12, T14).
 */
export function summarizeOwnGenerals(
  members: readonly Member[],
  { org, others }: { readonly org: string; readonly others: readonly Pick<KnownOrg, 'name'>[] },
): GeneralSummary[] {
  const isForwarded = (name: string) => others.some((other) => name.endsWith(borrowedName('', other.name)));
  const sums = new Map<string, GeneralSummary>();
  for (const { live, presence } of members) {
    const { card, load, draining } = presence;
    if (!live || draining || card.org !== org) continue;
    for (const { name, capacity, own, endpoint } of card.generals.filter((each) => !isAppliedGeneral(each))) {
      if (
        name === APPROVAL_GENERAL ||
        !getGeneralAnswerer({ endpoint }).isLendable ||
        (own !== true && isForwarded(name))
      )
        continue;
      const key = `${card.cluster}\n${name}`;
      const known = sums.get(key) ?? { name, cluster: card.cluster, capacity: 0, load: 0 };
      const { running = 0, queued = 0 } = load.find((each) => each.name === name) ?? {};
      sums.set(key, { ...known, capacity: known.capacity + capacity, load: known.load + running + queued });
    }
  }
  return [...sums.values()];
}
