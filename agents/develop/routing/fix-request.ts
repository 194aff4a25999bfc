import type { MeshEvent } from '#protocols/events/event.ts';
import type { ApproverOptions } from '#roles/policy/approvers.ts';
import { findCommands } from '#roles/policy/commands.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { canActorUse } from '#roles/replica/queries/permissions.ts';
import { lookupEventPull } from '#roles/replica/tables/developed-pulls.ts';
import { isForDeveloper } from '../../repository/issues/pull-feedback.ts';

/** Whether a new comment on a pull request says `/mindmesh fix`, whoever wrote it. */
export function hasFixCommand(event: MeshEvent): boolean {
  return event.data.readers !== 'nobody' && findCommands(event, 'fix').length > 0;
}

/** Whether a maintainer commented `/mindmesh fix`, and the developer does not treat it as feedback. */
export function isFixRequest(event: MeshEvent, tables: Pick<Tables, 'get'>, approvers?: ApproverOptions): boolean {
  return hasFixCommand(event) && canActorUse('fix', event, tables, approvers) && !isFeedbackOnOwnPull(event, tables);
}

/** On its own open pull request the developer answers every comment that is meant for it, and so do coding agents. */
export function isFeedbackOnOwnPull(event: MeshEvent, tables: Pick<Tables, 'get'>): boolean {
  const { comment } = event.data;
  const pullRequest = event.data.pullRequest ?? event.data.issue;
  if (comment === undefined || pullRequest?.state !== 'open') return false;
  return isForDeveloper(comment.body, pullRequest.author) && lookupEventPull(event, tables) !== undefined;
}
