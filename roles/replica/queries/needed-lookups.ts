import type { MeshEvent } from '../../../protocols/events/event.ts';
import { type ApproverOptions, isWrittenByPerson, scopeApprovers } from '../../policy/approvers.ts';
import { isAddressed } from '../../policy/commands.ts';
import { mentionsMesh } from '../../policy/question.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { lookupEventPull } from '../tables/developed-pulls.ts';
import { findEarlyApproval, getIssueAddition } from './additions.ts';
import { getNewCommentOrReview } from './permissions.ts';

/** True if the decision depends on whether the person behind the event may approve. For most events it does not. */
export function needsPermissionLookup(
  event: MeshEvent,
  tables: Pick<Tables, 'get'>,
  approvers: ApproverOptions = {},
): boolean {
  const comment = getNewCommentOrReview(event) ?? getIssueAddition(event);
  if (comment === undefined || event.repository === '' || !isWrittenByPerson(event, comment)) return false;
  const { isOwn, isAlways } = scopeApprovers(approvers, event.repository);
  if (isOwn?.(event.actor) === true || isAlways?.(event.actor) === true) return false;
  if (event.kind === 'pr_commented' && lookupEventPull(event, tables) !== undefined) return true;
  if (event.kind !== 'review_submitted') {
    return (
      (getNewCommentOrReview(event) !== undefined && isAddressed(comment.body)) ||
      mentionsMesh(event, approvers) ||
      findEarlyApproval(event, tables) !== undefined
    );
  }
  return lookupEventPull(event, tables) !== undefined;
}
