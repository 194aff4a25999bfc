import { EventIdSchema } from '#protocols/ids.ts';
import { findAwaitedEndpoint, type NodeCard } from '#protocols/presence.ts';
import { serviceName } from '#roles/policy/failure.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { findLastNode, type Task } from '#roles/replica/tables/event-history.ts';
import { listRecordRefs, type RecordRef } from '#roles/replica/tables/record-positions.ts';
import { eachRow, getRow } from '#roles/replica/tables/rows.ts';

/** Returns `queued behind EVENT (SUBJECT) on NODE` or `waiting for SERVICE`; undefined if neither is in the way. */
export type DescribeQueue = (task: Task, subject: string) => string | undefined;

interface HeldTask {
  readonly eventId: string;
  readonly subject: string;
  /** Its last start or checkpoint; 0 if it has not started. */
  readonly activeAt: number;
}

const INBOX_EXITS = ['done', 'failed', 'handed-back', 'superseded'];

/** Reads the inboxes of the generals. Call it once for a request: if any is busy, it passes over all open events. */
export async function loadQueues(members: readonly Member[], parts: EventHistoryParts): Promise<DescribeQueue> {
  const generals = members.flatMap(({ live, presence }) =>
    (live ? presence.load : []).map((each) => ({
      ...each,
      card: presence.card,
      isFull: each.running + each.queued >= each.capacity,
      awaited: each.rest?.service && serviceName(each.rest.service, findAwaitedEndpoint(presence, each.name)),
    })),
  );
  const inboxes = generals.some(({ isFull, queued }) => isFull || queued > 0) ? await loadInboxes(parts) : undefined;
  return (task, subject) => {
    const isAccepted = task.state === 'accepted';
    if (!isAccepted && task.state !== 'offered') return undefined;
    const nodes = generals.filter(({ name, card }) => name === task.general && mayRun(task, card));
    if (nodes.length > 0 && nodes.every(({ awaited }) => awaited)) return `waiting for ${nodes[0]?.awaited}`;
    if (inboxes === undefined) return undefined;
    const busy = nodes.filter(({ isFull, queued }) => isFull || (isAccepted && queued > 0));
    const ahead = busy.flatMap(({ card, name, running }) => {
      const inbox = inboxes.get(tableKey(card.peer, name)) ?? [];
      // No record says that a task is parked, but it was last active before the tasks that took its place.
      const active = inbox.slice(0, running).filter(({ activeAt }) => activeAt > 0);
      // A task follows the earlier events of its subject to their node, also if another node has room (W2).
      const earlier = (isAccepted ? active : inbox).find((each) => each.subject === subject);
      const other = earlier ?? (busy.length === nodes.length ? active.at(-1) : undefined);
      return other === undefined ? [] : [{ ...other, node: card.name }];
    });
    const first = ahead.find((each) => each.subject === subject) ?? ahead[0];
    return first && `queued behind ${first.eventId} (${first.subject}) on ${first.node}`;
  };
}

function mayRun(task: Task, { peer, cluster }: NodeCard): boolean {
  if (task.state === 'accepted') return peer === findLastNode(task);
  const isUnfit = task.plan.candidates.some((each) => each.peer === peer && each.missing !== undefined);
  return !isUnfit && cluster === (task.cluster ?? cluster);
}

/**
 * Returns (node, general) → its tasks, the last active first. Reads the records of only those events that are in an
 * inbox, which the capacity of the generals limits.
 */
async function loadInboxes(parts: EventHistoryParts): Promise<ReadonlyMap<string, readonly HeldTask[]>> {
  const inboxes = new Map<string, HeldTask[]>();
  for await (const [key] of eachRow(parts.tables, 'open')) {
    const eventId = EventIdSchema.parse(key);
    if (!isInAnyInbox(listRecordRefs(eventId, parts.tables))) continue;
    const { event, tasks } = await loadEventHistory(eventId, parts);
    for (const task of tasks) {
      if (event === undefined || (task.state !== 'accepted' && task.state !== 'running')) continue;
      const inbox = inboxes.getOrInsertComputed(tableKey(findLastNode(task) ?? '', task.general), () => []);
      inbox.push({ eventId, subject: event.subject, activeAt: findActivity(eventId, task, parts.tables) });
    }
  }
  for (const inbox of inboxes.values()) inbox.sort((a, b) => b.activeAt - a.activeAt);
  return inboxes;
}

function isInAnyInbox(records: readonly RecordRef[]): boolean {
  const accepted = records.filter(({ type }) => type === 'accepted');
  return accepted.length > records.filter(({ type }) => INBOX_EXITS.includes(type)).length;
}

function findActivity(eventId: string, { slot, state, attempts }: Task, tables: Tables): number {
  if (state !== 'running') return 0;
  return Math.max(attempts.at(-1)?.startedAt ?? 0, getRow(tables, 'sessions', tableKey(eventId, slot))?.at ?? 0);
}
