import type { MeshEvent, Trust } from '#protocols/events/event.ts';
import { canAgentWrite } from '#roles/policy/allowed-tools.ts';
import { KEY_SEPARATOR, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { isOwnWork, resolveTrust } from '#roles/replica/tables/developed-pulls.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';

/** Permission to begin a development. */
export interface Grant {
  /** Hash of the approved text of the issue. A different text has no grant. */
  readonly textHash: string;
  /** Person who approved it; absent if no approval is required. */
  readonly by?: string;
}

export interface GrantParts {
  readonly tables: Tables;
  readonly isApprovalWanted: (repository: string) => boolean;
}

/**
 * Returns the grant for the development that this event starts, as the owner of the issue decided
 * (agents/develop/tables/development-rule.ts). That decision counts, not the event's actor: a bot may label an external contributor's
 * issue that a member has approved. Undefined if the approval was withdrawn, or while the decision or its approval has
 * not been replicated, in which case the task is retried.
 */
export async function findGrant(
  event: Pick<MeshEvent, 'id' | 'subject' | 'repository' | 'causationid'>,
  { tables, isApprovalWanted }: GrantParts,
): Promise<Grant | undefined> {
  const rows = await rangeRows(tables, 'developments', { prefix: tableKey(event.subject, '') });
  // A replayed event repeats the development that its original started.
  const originId = event.id.startsWith('replay:') ? event.causationid : event.id;
  const [key] = rows.find(([, row]) => row.eventId === originId) ?? [];
  const textHash = key?.split(KEY_SEPARATOR).at(-1);
  if (textHash === undefined) return undefined;
  const approval = getRow(tables, 'approvals', tableKey(event.subject, textHash));
  if (approval?.verdict === 'approved') return { textHash, by: approval.by };
  return approval === undefined && !isApprovalWanted(event.repository) ? { textHash } : undefined;
}

/**
 * Returns the trust level for a coding agent's task. An external contributor's issue counts as a member's when a member
 * has approved it, and so does the mesh's own work.
 */
export async function resolveEffectiveTrust(event: MeshEvent, parts: GrantParts): Promise<Trust> {
  const trust = resolveTrust(event, parts.tables);
  if (canAgentWrite(trust)) return trust;
  const isVouched = isOwnWork(event, parts.tables) || (await findGrant(event, parts))?.by !== undefined;
  return isVouched ? 'member' : trust;
}
