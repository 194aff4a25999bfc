import { compareText } from '../../../protocols/ids.ts';
import type { Candidate } from '../../../protocols/records/record.ts';
import { findUnavailableReason, type Offering } from './offering.ts';
import { rankOfferings, type SelectionContext } from './rank.ts';
import { scoreByLoad } from './select-load-balanced.ts';
import type { Selection } from './selection.ts';

/** Picks every cluster that offers the general, and in each cluster the least loaded node (W6). */
export function selectBroadcast(offerings: readonly Offering[], context: SelectionContext): Selection {
  const own = offerings.filter(({ org }) => org === context.org);
  const clusters = [...new Set(own.map(({ cluster }) => cluster))].sort(compareText);
  const parts = clusters.map((cluster) => {
    const here = own.filter((each) => each.cluster === cluster);
    return { cluster, here, candidates: rankOfferings(here, scoreByLoad, context) };
  });
  // A cluster where a person deactivated the general is neither chosen nor waited for.
  const active = parts.filter(({ here }) => here.some(({ status }) => status !== 'inactive'));
  const unranked = [
    ...parts.filter((part) => !active.includes(part)).flatMap((part) => part.candidates),
    ...listForeignCandidates(offerings, context),
  ];
  const [first, ...rest] = active.map(({ cluster, candidates }) => ({ cluster, candidates }));
  return first === undefined
    ? { parts: [{ candidates: unranked }] }
    : { parts: [{ ...first, candidates: [...first.candidates, ...unranked] }, ...rest] };
}

function listForeignCandidates(offerings: readonly Offering[], { org }: SelectionContext): Candidate[] {
  return offerings
    .filter((each) => each.org !== org)
    .map((each) => ({
      peer: each.peer,
      cluster: each.cluster,
      score: 0,
      reason: findUnavailableReason(each, org) ?? 'foreign',
    }));
}
