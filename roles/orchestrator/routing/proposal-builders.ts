import type { MeshEvent } from '../../../protocols/events/event.ts';
import { hasTrait } from '../../../protocols/generals.ts';
import { isWaiverEvent } from '../../../protocols/work/waiver.ts';
import { asksForProofs } from '../../policy/proof.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { getVerdict, isAboutProposal, matchesWaiver } from '../../replica/queries/proposals.ts';
import { lookupEventPull } from '../../replica/tables/developed-pulls.ts';
import type { TaskNeeds } from './needs.ts';
import type { Offering } from './offering.ts';

/** Returns what the developer's work on a proposal needs; undefined for any other task. */
export function deriveProposalNeeds(event: MeshEvent, general: string, tables: Tables): TaskNeeds['proposal'] {
  if (!hasTrait(general, 'develops') || asksForProofs(event) || !isAboutProposal(event, tables)) return undefined;
  const started = { subject: event.subject, textHash: String(event.data.facts?.textHash) };
  return { text: isWaiverEvent(event.id) ? started : lookupEventPull(event, tables) };
}

/**
 * Marks the nodes that would not build a proposal. If no node has the waiver any more, any of them reports that.
 * compat: 59284aba would change rule files, and may require no approval.
 */
export function markNonBuilders(
  offerings: readonly Offering[],
  { text }: NonNullable<TaskNeeds['proposal']>,
  tables: Tables,
): readonly Offering[] {
  const isUndecided = text !== undefined && getVerdict(text, tables) === undefined;
  const waiving = isUndecided ? offerings.filter((each) => matchesWaiver(each, text, tables)) : [];
  return offerings.map((each) => {
    if (!each.buildsProposals) return { ...each, missing: 'a version that implements briefs' };
    return waiving.length === 0 || waiving.includes(each) ? each : { ...each, missing: 'an entry in approvals.waive' };
  });
}
