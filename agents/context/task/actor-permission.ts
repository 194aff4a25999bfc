import type { Permission } from '#protocols/repositories/permission.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { canApprove } from '#roles/policy/approvers.ts';
import { getNewCommentOrReview, getPermissionLookup } from '#roles/replica/queries/permissions.ts';
import type { AgentParts } from './agent-parts.ts';
import { unlessRefused } from './unless-refused.ts';

type ActorTask = Pick<TaskContext, 'event' | 'actorPermission' | 'signal'>;
type ActorParts = Pick<AgentParts, 'tables' | 'approvers' | 'forge'>;

/**
 * Tests the permission of the person behind an event: the one on which the owner based its decision.
 * @throws MeshError while the forge is unavailable
 */
export async function checkActor(
  { event, actorPermission, signal }: ActorTask,
  { tables, forge }: ActorParts,
  allows: (permission: Permission | undefined) => boolean,
): Promise<boolean> {
  if (actorPermission !== undefined) return allows(actorPermission);
  const recorded = getPermissionLookup(event.id, tables);
  const isAllowed = allows(recorded?.permission);
  if (isAllowed || recorded !== undefined || forge === undefined || !allows('admin')) return isAllowed;
  // The offer can arrive before the record of the lookup, and the event does not show a private membership, so the
  // forge is asked before somebody is denied.
  return allows(
    await unlessRefused(forge.permission({ repository: event.repository, login: event.actor }, signal), signal),
  );
}

/** Whether the event is a new comment or a review by somebody who may approve. */
export async function isByApprover(task: ActorTask, parts: ActorParts): Promise<boolean> {
  const statement = getNewCommentOrReview(task.event);
  if (statement === undefined) return false;
  return checkActor(task, parts, (permission) => canApprove(task.event, statement, parts.approvers, permission));
}
