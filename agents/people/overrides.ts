import { type EffectKey, sharedKey } from '#protocols/effects/effects.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { OverrideRecord } from '#protocols/records/override-record.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import type { OverrideFacts, OverrideLookup, OverrideRefusal } from '#protocols/work/override.ts';
import { type ApproverOptions, scopeApprovers } from '#roles/policy/approvers.ts';
import { canUseCommand } from '#roles/policy/commands.ts';
import { MIN_HASH_PREFIX } from '#roles/policy/text-hash.ts';
import { KEY_SEPARATOR, tableKey } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import { listRecordPositions } from '#roles/replica/tables/record-positions.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { decideOverride, listOverrideCommands, type OverrideContext } from '../review/overrides/override.ts';
import { loadHeadEvents } from '../review/queries/review-tasks.ts';
import { getSubjectRepository } from '../review/tables/pulls.ts';
import { buildAuditRecord, buildRefusalRecord, getOverrideLookup } from './override-lookups.ts';

/**
 * Executes the `/mindmesh override` and `accept` commands of a comment (W14), after the wait for the forge has ended.
 * @param at wall-clock time at which the comment was received
 */
export async function buildOverrideRecords(
  event: MeshEvent,
  { at, approvers }: { readonly at: number; readonly approvers: ApproverOptions },
  parts: EventHistoryParts,
): Promise<readonly NewRecord[]> {
  const commands = listOverrideCommands(event);
  if (commands.length === 0) return [];
  const facts = authorize(event, getOverrideLookup(event.id, parts.tables), approvers);
  if ('code' in facts) return [buildRefusalRecord(event, [facts], at)];
  const context = await loadContext(event, facts, parts);
  const decisions = commands.map((command) => decideOverride(command, context));
  const refusals = decisions.filter((decision) => 'code' in decision);
  const source = { subject: event.subject, by: event.actor, eventId: event.id, decidedAt: at };
  const overrides = decisions
    .filter((decision) => 'target' in decision)
    .map((decision): NewRecord<OverrideRecord> => ({ type: 'override', at, ...source, ...decision }))
    .flatMap((override) => [override, buildAuditRecord(override)]);
  return refusals.length === 0 ? overrides : [...overrides, buildRefusalRecord(event, refusals, at)];
}

/** Unlike other commands, an override is never accepted on the association in its event. */
function authorize(
  event: MeshEvent,
  lookup: OverrideLookup | undefined,
  approvers: ApproverOptions,
): OverrideFacts | OverrideRefusal {
  const isListed = scopeApprovers(approvers, event.repository).isAlways?.(event.actor) === true;
  if (lookup === undefined || (lookup.permission === undefined && !isListed)) return { code: 'unconfirmed' };
  if (!canUseCommand('override', event, approvers, lookup.permission)) return { code: 'not-allowed' };
  return lookup.facts ?? { code: lookup.problem === undefined ? 'not-allowed' : 'unconfirmed' };
}

async function loadContext(event: MeshEvent, facts: OverrideFacts, parts: EventHistoryParts): Promise<OverrideContext> {
  const { subject, time } = event;
  const prefix = tableKey(getSubjectRepository(subject), facts.head.slice(0, MIN_HASH_PREFIX));
  const commits = (await rangeRows(parts.tables, 'pull_commits', { prefix })).map(([key, { requests }]) => ({
    head: key.split(KEY_SEPARATOR)[1] ?? '',
    eventIds: Object.keys(requests) as EventId[],
  }));
  // Pull requests that share a commit share its check, which is recorded with an event of any of them.
  const eventIds = new Set([
    ...commits.flatMap(({ head, eventIds }) => (head === facts.head ? eventIds : [])),
    ...(await loadDecidedEventIds(subject, parts.tables)),
  ]);
  const writtenAt = Math.floor(Date.parse(time) / 1_000) * 1_000;
  const from = Math.max(facts.baseChangedAt ?? 0, facts.forcePushedAt ?? 0);
  const key = sharedKey(getSubjectRepository(subject), `check ${facts.head}`);
  const ends = (await loadHeadEvents(subject, facts, parts)).events.flatMap((each) => each.ends);
  return {
    ...facts,
    waiting: ends.flatMap(({ head, waiting = [] }) => (head === facts.head ? waiting.map(({ code }) => code) : [])),
    writtenAt,
    wasChecked: await hasWrittenCheck(eventIds, { key, from, before: writtenAt }, parts),
    similarHeads: commits.map(({ head }) => head).filter((head) => head !== facts.head),
  };
}

/**
 * Reads the records, because a row of `effects` has only the last write. The event of the write must be earlier too:
 * its time is the forge's, so a node whose clock is slow cannot make a later push look earlier.
 */
async function hasWrittenCheck(
  eventIds: Iterable<EventId>,
  { key, from, before }: { readonly key: EffectKey; readonly from: number; readonly before: number },
  parts: EventHistoryParts,
): Promise<boolean> {
  const { journal, tables } = parts;
  for (const eventId of eventIds) {
    const rows = await rangeRows(tables, 'effects', { prefix: tableKey(eventId, '') });
    const [, row] = rows.find(([, each]) => each.key === key) ?? [];
    if (row === undefined) continue;
    const { event } = await loadEventHistory(eventId, parts);
    if (event === undefined || Date.parse(event.time) >= before) continue;
    for (const position of listRecordPositions(eventId, tables, { types: ['effect'], slot: row.slot })) {
      const decoded = await journal.read(position);
      const record = decoded?.ok ? decoded.record : undefined;
      if (record?.type === 'effect' && record.key === key && record.at >= from && record.at < before) return true;
    }
  }
  return false;
}
