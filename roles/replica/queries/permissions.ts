import type { MeshEvent } from '../../../protocols/event.ts';
import { digestOf, type EventId, slotOf } from '../../../protocols/ids.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import {
  PERMISSION_ASKED,
  type Permission,
  type PermissionAnswer,
  PermissionAnswerSchema,
} from '../../../protocols/permission.ts';
import type { ActionRecord } from '../../../protocols/records/agent-records.ts';
import { type ApproverOptions, isPersons, mayApprove } from '../../policy/approvers.ts';
import { isAddressed, isOnlyCommands } from '../../policy/commands.ts';
import { textHashOf } from '../../policy/development.ts';
import { type Tables, tableKey } from '../../ports/tables.ts';
import { developedBy, pullOf } from '../tables/developed.ts';
import { getRow } from '../tables/rows.ts';

/**
 * GitHub's answers are recorded as actions, which older nodes keep too. The action id follows from the event, and the
 * first record with an id counts.
 */
const SLOT = slotOf('permissions');

const NEW_COMMENTS: readonly string[] = ['issue_commented', 'pr_commented', 'review_commented'];

/** Returns what a person says with an event: a new comment or a review. Edits do not count. */
export function wordIn({ kind, data }: Pick<MeshEvent, 'kind' | 'data'>) {
  return kind === 'review_submitted' ? data.review : NEW_COMMENTS.includes(kind) ? data.comment : undefined;
}

/** Returns a comment that a person wrote or edited on an issue. Such text may become part of what is built. */
function additionIn({ kind, data }: MeshEvent) {
  const { issue, comment, action } = data;
  const isBelowIssue = kind.startsWith('issue_') && issue !== undefined && !issue.isPullRequest;
  const isSaid = comment !== undefined && action !== 'deleted' && !isOnlyCommands(comment.body);
  return isBelowIssue && isSaid ? comment : undefined;
}

/** True if someone who may not approve added something to an issue. */
export function isAddedByOthers(
  event: MeshEvent,
  tables: Pick<Tables, 'get'>,
  approvers: ApproverOptions = {},
): boolean {
  const added = additionIn(event);
  return added !== undefined && isPersons(event, added) && !mayApproveIn(event, added, tables, approvers);
}

/** Returns the hash of an issue's text that was approved before it was ready and whose development has not begun. */
export function approvedEarly(event: MeshEvent, tables: Pick<Tables, 'get'>): string | undefined {
  const textHash = additionIn(event) && textHashOf(event);
  if (textHash === undefined) return undefined;
  const key = tableKey(event.subject, textHash);
  const word = getRow(tables, 'approvals', key);
  const isHeld = word?.verdict === 'approved' && word.early === true;
  return isHeld && getRow(tables, 'developments', key) === undefined ? textHash : undefined;
}

/** True if the decision depends on what the person behind the event may do. For most events it does not. */
export function isPermissionWanted(
  event: MeshEvent,
  tables: Pick<Tables, 'get'>,
  approvers: ApproverOptions = {},
): boolean {
  const word = wordIn(event) ?? additionIn(event);
  if (word === undefined || event.repository === '' || !isPersons(event, word)) return false;
  if (approvers.isOwn?.(event.actor) === true || approvers.isAlways?.(event.actor) === true) return false;
  if (event.kind !== 'review_submitted') {
    return (wordIn(event) !== undefined && isAddressed(word.body)) || approvedEarly(event, tables) !== undefined;
  }
  const pull = pullOf(event);
  return pull !== undefined && developedBy(pull, tables) !== undefined;
}

export function permissionAnswer(eventId: EventId, tables: Pick<Tables, 'get'>): PermissionAnswer | undefined {
  const row = getRow(tables, 'agent_actions', idOf(eventId));
  // Nodes that may not answer could write another action with this id.
  return row?.action_type === PERMISSION_ASKED ? PermissionAnswerSchema.safeParse(row.payload).data : undefined;
}

/**
 * True if the person who caused an event may approve, according to GitHub's answer or, without one, to the event
 * itself.
 */
export function mayApproveIn(
  event: MeshEvent,
  word: { readonly author: string },
  tables: Pick<Tables, 'get'>,
  approvers: ApproverOptions = {},
): boolean {
  return mayApprove(event, word, approvers, permissionAnswer(event.id, tables)?.permission);
}

/** @param permission undefined if no answer could be obtained */
export function permissionRecord(event: MeshEvent, permission: Permission | undefined, at: number): ActionRecord {
  const { id: eventId, subject, actor, repository } = event;
  const payload: PermissionAnswer = { login: actor, repository, ...(permission && { permission }) };
  const about = { eventId, slot: SLOT, actionId: idOf(eventId), conversationId: subject, agentType: SLOT };
  return { v: WIRE_VERSION, type: 'action', at, ...about, actionType: PERMISSION_ASKED, payload, actor };
}

function idOf(eventId: EventId): string {
  return `act-${digestOf([eventId, SLOT, PERMISSION_ASKED], 20)}`;
}
