import type { MeshEvent } from '#protocols/events/event.ts';
import { buildEventId, computeDigest } from '#protocols/ids.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getBrief } from '#roles/replica/queries/proposals.ts';
import { lookupDevelopedPull, toPullCandidate } from '#roles/replica/tables/developed-pulls.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { RELAY_SOURCE, type RelayFacts } from '../tables/development-rule.ts';
import { parseSplit } from '../tables/issue-plan.ts';
import { createBlankIssue, createIssueEvent } from './issue-event.ts';

/** A notification for an issue's product owner that no route would deliver. */
export interface Relay {
  readonly subject: string;
  readonly facts: RelayFacts;
}

const PART_ACTIONS: readonly (string | undefined)[] = ['closed', 'reopened', 'edited', 'deleted', 'transferred'];

/** Finds the issue of a pull request that was closed unmerged, a changed brief, or a changed part with its parent. */
export function findRelays(event: MeshEvent, tables: Pick<Tables, 'get'>): readonly Relay[] {
  const { kind, subject, causationid, data } = event;
  if (causationid !== undefined) return [];
  const pull = kind === 'pr_closed' || kind === 'pr_merged' ? toPullCandidate(event) : undefined;
  const developed = pull && lookupDevelopedPull(pull, tables);
  if (developed !== undefined && kind === 'pr_closed')
    return [{ subject: developed.subject, facts: { closedPull: developed.number } }];
  if (developed !== undefined) return findBriefRelays(developed.subject, tables);
  if (data.issue === undefined || data.comment !== undefined || !PART_ACTIONS.includes(data.action)) return [];
  const { partOf } = parseSplit(getConversation(subject, tables));
  // A general records its own edits.
  const isOwnEdit = data.action === 'edited' && event.actortype !== 'unknown' && event.actor === data.issue.author;
  if (partOf === undefined) return isOwnEdit ? [] : findBriefRelays(subject, tables);
  const facts = { part: data.issue.number };
  return [{ subject: partOf, facts }, ...(data.readers === 'nobody' ? [] : [{ subject, facts }])];
}

function findBriefRelays(subject: string, tables: Pick<Tables, 'get'>): readonly Relay[] {
  return getBrief(subject, tables) === undefined ? [] : [{ subject, facts: { isBrief: true } }];
}

/**
 * Returns an event for the issue, so that the product owner reads it in the order of that subject. Its id derives from
 * its cause. It has no labels, and therefore starts no development.
 */
export async function buildRelayRecords(
  { subject, facts }: Relay,
  { cause, at }: { readonly cause: MeshEvent; readonly at: number },
  parts: EventHistoryParts,
): Promise<NewRecord[]> {
  const id = buildEventId(RELAY_SOURCE, computeDigest([cause.id, subject], 24));
  const conversation = getConversation(subject, parts.tables);
  if (conversation === undefined || getRow(parts.tables, 'ids', id) !== undefined) return [];
  const { event: last } = await loadEventHistory(conversation.eventId, parts);
  const known = last?.subject === subject ? last.data.issue : undefined;
  const issue = { ...(known ?? createBlankIssue(conversation.issue_number)), labels: [] };
  const fields = { id, type: 'dev.mindmesh.relay', subject, actor: cause.actor, time: cause.time };
  return [{ type: 'event', at, event: createIssueEvent(cause, fields, { issue, facts: { ...facts } }) }];
}
