import type { MeshEvent, Trust } from '#protocols/events/event.ts';
import { buildSlotId, computeDigest, type EventId } from '#protocols/ids.ts';
import type { ActionRecord } from '#protocols/records/agent-records.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { PERMISSION_ASKED, type PermissionLookup, PermissionLookupSchema } from '#protocols/repositories/permission.ts';
import { type ApproverOptions, canApprove } from '../../policy/approvers.ts';
import type { CommandName } from '../../policy/command-table.ts';
import { canUseCommand } from '../../policy/commands.ts';
import { canWrite, findUnconfirmedAuthor } from '../../policy/trust.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { resolveTrust } from '../tables/developed-pulls.ts';
import { getRow } from '../tables/rows.ts';

/**
 * Permission lookups are recorded as actions, which every release stores. The action id is derived from the event, and
 * the first record with an id wins.
 */
const PERMISSIONS_SLOT = buildSlotId('permissions');

/**
 * `approval` checks whether the actor may approve, and is never cached. `trust` checks whether the author is an
 * external contributor, and may be cached. `override` is like `approval`, and also reads the pull request.
 */
export type LookupPurpose = 'approval' | 'trust' | 'override';

const NEW_COMMENT_KINDS: readonly string[] = ['issue_commented', 'pr_commented', 'review_commented'];

/** Returns the new comment or the review of an event. Edits do not count. */
export function getNewCommentOrReview({ kind, data }: Pick<MeshEvent, 'kind' | 'data'>) {
  return kind === 'review_submitted' ? data.review : NEW_COMMENT_KINDS.includes(kind) ? data.comment : undefined;
}

/** A failed lookup for an approval reports the permission `none`, so that the event's association does not decide. */
export function getPermissionLookup(
  eventId: EventId,
  tables: Pick<Tables, 'get'>,
  purpose: LookupPurpose = 'approval',
): PermissionLookup | undefined {
  const read = (each: LookupPurpose) => {
    const payload = getLookupPayload(eventId, each, tables);
    return payload === undefined ? undefined : PermissionLookupSchema.safeParse(payload).data;
  };
  const own = read(purpose);
  if (purpose !== 'approval' || own?.permission !== undefined) return own;
  // The lookup of an override asks the same, and may succeed after the other has failed.
  const lookup = read('override') ?? own;
  return lookup && { ...lookup, permission: lookup.permission ?? 'none' };
}

export function getLookupPayload(eventId: EventId, purpose: LookupPurpose, tables: Pick<Tables, 'get'>): unknown {
  const row = getRow(tables, 'agent_actions', deriveActionId(eventId, purpose));
  // Nodes that are not authorised to record lookups could write another action with this id.
  return row?.action_type === PERMISSION_ASKED ? row.payload : undefined;
}

/** Returns the recorded lookup for the author of an apparently untrusted event. An approval lookup also qualifies. */
export function getAuthorLookup(event: MeshEvent, tables: Pick<Tables, 'get'>): PermissionLookup | undefined {
  const author = findUnconfirmedAuthor(event);
  if (author === undefined) return undefined;
  const lookups = [getPermissionLookup(event.id, tables), getPermissionLookup(event.id, tables, 'trust')];
  return lookups.find((lookup) => lookup?.login === author);
}

/** Returns the trust to record before an event is routed (T6). Later steps read the record, not the lookup. */
export function decideTrust(event: MeshEvent, tables: Pick<Tables, 'get'>): Trust {
  const trust = resolveTrust(event, tables);
  return trust === 'stranger' && canWrite(getAuthorLookup(event, tables)?.permission) ? 'collaborator' : trust;
}

/**
 * True if the person who caused an event may approve, according to the recorded lookup. The event itself decides only
 * if no lookup was needed, or if no node has a credential for its forge.
 */
export function canActorApprove(
  event: MeshEvent,
  comment: { readonly author: string },
  tables: Pick<Tables, 'get'>,
  approvers: ApproverOptions = {},
): boolean {
  return canApprove(event, comment, approvers, getPermissionLookup(event.id, tables)?.permission);
}

/** Like `canActorApprove`, for a command in the event's comment. */
export function canActorUse(
  name: CommandName,
  event: MeshEvent,
  tables: Pick<Tables, 'get'>,
  approvers: ApproverOptions = {},
): boolean {
  return canUseCommand(name, event, approvers, getPermissionLookup(event.id, tables)?.permission);
}

export function buildPermissionRecord(
  { id: eventId, subject, actor }: MeshEvent,
  purpose: LookupPurpose,
  payload: PermissionLookup,
  at: number,
): NewRecord<ActionRecord> {
  const base = {
    eventId,
    slot: PERMISSIONS_SLOT,
    actionId: deriveActionId(eventId, purpose),
    conversationId: subject,
    agentType: PERMISSIONS_SLOT,
  };
  return { type: 'action', at, ...base, actionType: PERMISSION_ASKED, payload, actor };
}

/** The ids differ by purpose, so that a cached lookup, or one about another user, is never used for an approval. */
function deriveActionId(eventId: EventId, purpose: LookupPurpose): string {
  const name = purpose === 'approval' ? PERMISSION_ASKED : purpose;
  return `act-${computeDigest([eventId, PERMISSIONS_SLOT, name], 20)}`;
}
