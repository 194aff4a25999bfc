import type { MeshEvent, Trust } from '../../../protocols/event.ts';
import { mayWrite } from '../../policy/allowed-tools.ts';
import { KEY_SEPARATOR, type Tables, tableKey } from '../../ports/tables.ts';
import { isOwnWork, trustIn } from '../../replica/tables/developed.ts';
import { getRow, rangeRows } from '../../replica/tables/rows.ts';

/** Permission to begin a development. */
export interface Grant {
  /** Hash of the approved text of the issue. A different text has no grant. */
  readonly textHash: string;
  /** Person who approved it; absent if no approval is required. */
  readonly by?: string;
}

export interface GrantParts {
  readonly tables: Tables;
  readonly isApprovalWanted?: ((repository: string) => boolean) | undefined;
}

/**
 * Returns the grant for the development that this event starts, as the owner of the issue decided
 * (roles/policy/development.ts). That decision counts, and not the person behind the event: a bot may label a
 * stranger's issue that a member approved before. Undefined while the decision or its approval has not arrived: the
 * task then fails for now and is retried. Undefined too once the approval was withdrawn.
 */
export async function grantFor(
  event: Pick<MeshEvent, 'id' | 'subject' | 'repository' | 'causationid'>,
  { tables, isApprovalWanted = () => true }: GrantParts,
): Promise<Grant | undefined> {
  const rows = await rangeRows(tables, 'developments', { prefix: tableKey(event.subject, '') });
  // A replayed event repeats the development that its original started.
  const began = event.id.startsWith('replay:') ? event.causationid : event.id;
  const [key] = rows.find(([, row]) => row.eventId === began) ?? [];
  const textHash = key?.split(KEY_SEPARATOR).at(-1);
  if (textHash === undefined) return undefined;
  const word = getRow(tables, 'approvals', tableKey(event.subject, textHash));
  if (word?.verdict === 'approved') return { textHash, by: word.by };
  return word === undefined && !isApprovalWanted(event.repository) ? { textHash } : undefined;
}

/**
 * Returns the trust in the person behind a coding agent's task. A stranger's issue counts as a member's once a member
 * has approved it, and what the mesh itself wrote is not a stranger's.
 */
export async function trustBehind(event: MeshEvent, parts: GrantParts): Promise<Trust> {
  const trust = trustIn(event, parts.tables);
  if (mayWrite(trust)) return trust;
  const isVouched = isOwnWork(event, parts.tables) || (await grantFor(event, parts))?.by !== undefined;
  return isVouched ? 'member' : trust;
}
