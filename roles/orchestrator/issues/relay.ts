import type { MeshEvent } from '../../../protocols/event.ts';
import { buildEventId, computeDigest } from '../../../protocols/ids.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import { RELAY_SOURCE, type RelayFacts } from '../../policy/development.ts';
import type { Tables } from '../../ports/tables.ts';
import { getConversation } from '../../replica/queries/conversation.ts';
import { type EventHistoryParts, loadEventHistory } from '../../replica/queries/event-histories.ts';
import { lookupDevelopedPull, toPullCandidate } from '../../replica/tables/developed-pulls.ts';
import { getRow } from '../../replica/tables/rows.ts';

/** What an issue must hear of an event that has another subject. */
export interface Relay {
  readonly subject: string;
  readonly facts: RelayFacts;
}

export function findRelay(event: MeshEvent, tables: Pick<Tables, 'get'>): Relay | undefined {
  const pull = event.kind === 'pr_closed' && event.causationid === undefined ? toPullCandidate(event) : undefined;
  const developed = pull && lookupDevelopedPull(pull, tables);
  return developed && { subject: developed.subject, facts: { closedPull: developed.number } };
}

/**
 * Returns an event for the issue, so that the product owner reads it in the order of that subject. Its id derives from
 * its cause. It has no labels, and therefore starts no development.
 */
export async function buildRelayRecords(
  { subject, facts }: Relay,
  { cause, at }: { readonly cause: MeshEvent; readonly at: number },
  parts: EventHistoryParts,
): Promise<MeshRecord[]> {
  const id = buildEventId(RELAY_SOURCE, computeDigest([cause.id, subject], 24));
  const conversation = getConversation(subject, parts.tables);
  if (conversation === undefined || getRow(parts.tables, 'ids', id) !== undefined) return [];
  const { event: last } = await loadEventHistory(conversation.eventId, parts);
  const unknown = { number: conversation.issue_number, title: '', body: '', url: '', author: '', comments: 0 };
  const issue = { ...unknown, state: 'open', isPullRequest: false, ...last?.data.issue, labels: [] };
  const { defaultBranch } = cause.data;
  const { source, time, org, repository, actor, correlationid } = cause;
  const event: MeshEvent = {
    specversion: '1.0',
    id,
    source,
    type: 'dev.mindmesh.relay',
    subject,
    time,
    datacontenttype: 'application/json',
    kind: 'issue_updated',
    org,
    repository,
    actor,
    actortype: 'unknown',
    authorassociation: 'UNKNOWN',
    hops: 0,
    correlationid,
    causationid: cause.id,
    data: { issue, facts: { ...facts }, ...(defaultBranch !== undefined && { defaultBranch }) },
  };
  return [{ v: WIRE_VERSION, type: 'event', at, event }];
}
