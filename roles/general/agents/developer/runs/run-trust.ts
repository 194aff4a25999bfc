import type { MeshEvent, Trust } from '../../../../../protocols/events/event.ts';
import { canAgentWrite } from '../../../../policy/allowed-tools.ts';
import { isRepairEvent } from '../../../../policy/repair.ts';
import { canActorApprove, getNewCommentOrReview } from '../../../../replica/queries/permissions.ts';
import { lookupEventPull } from '../../../../replica/tables/developed-pulls.ts';
import { resolveEffectiveTrust } from '../../../development/grant.ts';
import type { DevelopmentParts } from '../parts.ts';

/** On a developer's pull request, approvers count as members, because events do not show private memberships. */
export async function resolveRunTrust(event: MeshEvent, parts: DevelopmentParts): Promise<Trust> {
  // A repair continues a run that a member authorised, and only while the issue has the same text.
  if (isRepairEvent(event)) return 'member';
  const trust = await resolveEffectiveTrust(event, parts);
  const statement = getNewCommentOrReview(event);
  if (canAgentWrite(trust) || statement === undefined || lookupEventPull(event, parts.tables) === undefined)
    return trust;
  return canActorApprove(event, statement, parts.tables, parts.approvers) ? 'member' : trust;
}
