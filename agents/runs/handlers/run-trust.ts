import type { Trust } from '#protocols/events/event.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { canAgentWrite } from '#roles/policy/allowed-tools.ts';
import { lookupEventPull } from '#roles/replica/tables/developed-pulls.ts';
import { isByApprover } from '../../context/task/actor-permission.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { isRepairEvent } from '../../develop/routing/repair.ts';
import { resolveEffectiveTrust } from '../../develop/tables/grant.ts';

/** On a developer's pull request, approvers count as members, because events do not show private memberships. */
export async function resolveRunTrust(task: TaskContext, parts: DevelopmentParts): Promise<Trust> {
  const { event } = task;
  // A repair continues a run that a member authorised, and only while the issue has the same text.
  if (isRepairEvent(event)) return 'member';
  const trust = await resolveEffectiveTrust(event, parts);
  if (canAgentWrite(trust) || lookupEventPull(event, parts.tables) === undefined) return trust;
  return (await isByApprover(task, parts)) ? 'member' : trust;
}
