import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode, renderInline } from '../context/markdown/outgoing.ts';
import { APPROVAL_SOURCE, computeEventTextHash } from '../develop/tables/development-rule.ts';

export function isDecisionEvent(id: EventId): boolean {
  return id.startsWith(`${APPROVAL_SOURCE}:`);
}

/** An operator is not named: the names of tokens and local accounts are not public. */
export function formatDecision(
  { verdict, by, via, reason }: Pick<Row<'approvals'>, 'verdict' | 'by' | 'via' | 'reason'>,
  redact: Redact,
): string {
  const why = reason?.trim() ? ` Reason: ${renderInline(reason, redact)}` : '';
  const who = via === 'comment' ? renderCode(by, redact) : 'An operator of mindmesh';
  return `${who} ${verdict} the development of this issue.${why}`;
}

/** Returns the comment for a new decision that was made in the dashboard, on the command line or through the API. */
export function formatPostedDecision({ id, actor: by, data }: MeshEvent, redact: Redact): string | undefined {
  const { verdict, reason = '' } = data.facts ?? {};
  if (!isDecisionEvent(id) || (verdict !== 'approved' && verdict !== 'denied')) return undefined;
  const text = formatDecision({ verdict, by, via: 'cli', reason: String(reason) }, redact);
  const next = 'The approval command above no longer works. To overrule this decision, add the word `anyway` to it.';
  return verdict === 'denied' ? `${text}\n\n${next}` : text;
}

/** True if the event denied a text that is still denied, and that no other text has replaced. */
export function isStandingDenial(event: MeshEvent, tables: Pick<Tables, 'get'>): boolean {
  const textHash = computeEventTextHash(event) ?? '';
  const row = getRow(tables, 'approvals', tableKey(event.subject, textHash));
  const isByEvent = isDecisionEvent(event.id) ? event.data.facts?.verdict === 'denied' : row?.eventId === event.id;
  const isCurrent = getConversation(event.subject, tables)?.textHash === textHash;
  return isByEvent && isCurrent && row?.verdict === 'denied' && row.lapsed !== true;
}
