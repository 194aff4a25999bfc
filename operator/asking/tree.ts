import { sumBy } from '#lib/sum.ts';
import type { AskedTree, ChildLine } from '#protocols/api/ask.ts';
import { MAX_HOPS } from '#protocols/effects/marker.ts';
import type { EventId, SlotId } from '#protocols/ids.ts';
import type { AskedRecord } from '#protocols/records/asked-record.ts';
import { toDisplayState } from '#protocols/work/incomplete.ts';
import { formatAddressee, parsePartner } from '#roles/policy/asking/directory.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { loadAskedRecords } from '#roles/replica/queries/questions.ts';
import { type EventHistory, findLastFailure, type Task } from '#roles/replica/tables/event-history.ts';
import { getTaskUsage } from '#roles/replica/tables/usage.ts';
import { findHold } from '../work/task-hold.ts';

const NANO_USD = 1e9;

/** Returns the questions of each task that has asked some, with their own questions, and what all of that cost. */
export async function loadAskedTrees(
  { eventId, tasks }: EventHistory,
  parts: EventHistoryParts,
): Promise<ReadonlyMap<SlotId, AskedTree>> {
  const trees = new Map<SlotId, AskedTree>();
  for (const task of tasks) {
    const children = await loadChildLines({ eventId, slot: task.slot }, 1, parts);
    if (children.length === 0) continue;
    const all = [readCost(eventId, task, parts), ...children];
    const sum = (key: 'tokens' | 'costUsd') => sumBy(all, (each) => each[key]);
    trees.set(task.slot, { children, tokens: sum('tokens'), costUsd: sum('costUsd') });
  }
  return trees;
}

async function loadChildLines(
  parent: { readonly eventId: EventId; readonly slot: SlotId },
  depth: number,
  parts: EventHistoryParts,
): Promise<ChildLine[]> {
  const lines: ChildLine[] = [];
  for (const asked of depth > MAX_HOPS ? [] : await loadAskedRecords(parent, parts)) {
    const eventId = asked.child;
    const [task] = (await loadEventHistory(eventId, parts)).tasks;
    lines.push({ eventId, depth, ...describeChild(asked, task), ...readCost(eventId, task, parts) });
    if (task !== undefined) lines.push(...(await loadChildLines({ eventId, slot: task.slot }, depth + 1, parts)));
  }
  return lines;
}

function describeChild({ general, cluster, question }: AskedRecord, task: Task | undefined) {
  const asked = formatAddressee({
    general,
    ...(cluster === undefined ? { partner: parsePartner(general) } : { cluster }),
  });
  if (task === undefined) return { asked, question, state: 'asked' };
  const { result } = task.done ?? {};
  const outcome = result?.answer.summary ?? task.dead?.reason ?? findLastFailure(task)?.message;
  const state = findHold(task) ?? toDisplayState(task.state, result?.incomplete?.state);
  return { asked, question, state, outcome };
}

/** Prefers usage records, because they include the calls of failed attempts. */
function readCost(eventId: EventId, task: Task | undefined, { tables }: EventHistoryParts) {
  const booked = task && getTaskUsage({ eventId, slot: task.slot }, tables);
  const { promptTokens = 0, completionTokens = 0 } = booked ?? task?.done?.result.usage ?? {};
  const costUsd = booked === undefined ? (task?.done?.result.usage.costUsd ?? 0) : booked.costNanoUsd / NANO_USD;
  return { tokens: promptTokens + completionTokens, costUsd };
}
