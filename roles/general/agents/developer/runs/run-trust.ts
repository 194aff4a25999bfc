import type { MeshEvent, Trust } from '../../../../../protocols/events/event.ts';
import { canAgentWrite } from '../../../../policy/allowed-tools.ts';
import { isRepairEvent } from '../../../../policy/repair.ts';
import { canActorApprove, getNewCommentOrReview } from '../../../../replica/queries/permissions.ts';
import { lookupEventPull } from '../../../../replica/tables/developed-pulls.ts';
import { resolveEffectiveTrust } from '../../../development/grant.ts';
import type { DevelopmentParts } from '../parts.ts';

/** At a developer's pull request, whoever may approve counts as a member: events do not show a private membership. */
export async function resolveRunTrust(event: MeshEvent, parts: DevelopmentParts): Promise<Trust> {
  // A repair continues a run that a member stood behind, and only while the issue has the same text.
  if (isRepairEvent(event)) return 'member';
  const trust = await resolveEffectiveTrust(event, parts);
  const statement = getNewCommentOrReview(event);
  if (canAgentWrite(trust) || statement === undefined || lookupEventPull(event, parts.tables) === undefined)
    return trust;
  return canActorApprove(event, statement, parts.tables, parts.approvers) ? 'member' : trust;
}
