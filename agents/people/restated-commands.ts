import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import { type ApproverOptions, isWrittenByPerson } from '#roles/policy/approvers.ts';
import { isAddressed } from '#roles/policy/commands.ts';
import { findLooseCommand } from '#roles/policy/loose-commands.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { lookupEventPull } from '#roles/replica/tables/developed-pulls.ts';
import { isForDeveloper } from '../repository/issues/pull-feedback.ts';

/** Added to the id of a review, so that it is the id of no comment, and sorts after all of them. */
export const REVIEW_ID_OFFSET = 2 ** 52;

/**
 * Returns the commands in the text of a review, or a request for a review by mention, as the event of a plain comment
 * by the same person. The rules for comments then apply to it.
 */
export function restateCommands(event: MeshEvent, approvers: ApproverOptions, tables: Tables): MeshEvent | undefined {
  const { review, ...data } = event.data;
  const text = event.kind === 'review_submitted' ? review : undefined;
  const comment = text
    ? { id: REVIEW_ID_OFFSET + text.id, body: text.body, author: text.author, url: text.url }
    : data.comment;
  if (comment === undefined || !isWrittenByPerson(event, comment)) return undefined;
  const kind = text ? 'pr_commented' : event.kind;
  const id = `${event.id.slice(0, 150)}-command` as EventId;
  const restated: MeshEvent = { ...event, id, kind, data: { ...data, comment } };
  const body = findLooseCommand(restated, approvers)?.runsAs;
  if (body !== undefined) return { ...restated, data: { ...data, comment: { ...comment, body } } };
  if (text === undefined || !isAddressed(text.body)) return undefined;
  // On its own pull request, the developer takes the review itself as the request.
  return lookupEventPull(event, tables) !== undefined && isForDeveloper(text.body, '') ? undefined : restated;
}
