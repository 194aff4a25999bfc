import type { MeshEvent } from '#protocols/events/event.ts';
import { type ApproverOptions, isWrittenByPerson, scopeApprovers } from '#roles/policy/approvers.ts';
import { isAddressed } from '#roles/policy/commands.ts';
import { findLooseCommand } from '#roles/policy/loose-commands.ts';
import { mentionsMesh } from '#roles/policy/question.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getNewCommentOrReview } from '#roles/replica/queries/permissions.ts';
import { lookupEventPull } from '#roles/replica/tables/developed-pulls.ts';
import { findEarlyApproval, getIssueAddition } from '../develop/routing/additions.ts';

/** Returns the comment or review that a person wrote in a repository. No other event needs a lookup for an approval. */
export function findPersonsStatement(event: MeshEvent) {
  const comment = getNewCommentOrReview(event) ?? getIssueAddition(event);
  return comment !== undefined && event.repository !== '' && isWrittenByPerson(event, comment) ? comment : undefined;
}

/** True if the decision depends on whether the person behind the event may approve. For most events it does not. */
export function needsPermissionLookup(
  event: MeshEvent,
  tables: Pick<Tables, 'get'>,
  approvers: ApproverOptions = {},
): boolean {
  const comment = findPersonsStatement(event);
  if (comment === undefined) return false;
  const { isOwn, isAlways } = scopeApprovers(approvers, event.repository);
  if (isOwn?.(event.actor) === true || isAlways?.(event.actor) === true) return false;
  if (event.kind === 'pr_commented' && lookupEventPull(event, tables) !== undefined) return true;
  if (findLooseCommand(event, approvers) !== undefined) return true;
  if (event.kind !== 'review_submitted') {
    return (
      (getNewCommentOrReview(event) !== undefined && isAddressed(comment.body)) ||
      mentionsMesh(event, approvers) ||
      findEarlyApproval(event, tables) !== undefined
    );
  }
  return lookupEventPull(event, tables) !== undefined;
}
