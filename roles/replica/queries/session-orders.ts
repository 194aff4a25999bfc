import { buildSlotId, type EventId, type SlotId, type TaskId } from '#protocols/ids.ts';
import type { OrderedTask, SessionOrder } from '../../policy/session-order.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { type EventHistory, isEnded, type Task } from '../tables/event-history.ts';
import { getRow } from '../tables/rows.ts';

/** A person's message to the agent. */
interface SteerMessage {
  readonly at: number;
  readonly by: string;
  readonly text: string;
}

/** People's orders to a session, as far as this node knows. */
export interface SessionOrders {
  /**
   * - go: the session may run
   * - paused: it waits until a person resumes it
   * - cancelled: it has ended permanently
   */
  readonly state: 'go' | 'paused' | 'cancelled';
  /** Who gave the latest order; empty if nobody did. */
  readonly by: string;
  /** Oldest first. */
  readonly said: readonly SteerMessage[];
}

export const NO_ORDERS: SessionOrders = { state: 'go', by: '', said: [] };

/** True while the session that requested the run is paused: the run then waits. */
export function isSuspended(run: Parameters<typeof getSessionOrders>[0], tables: Pick<Tables, 'get'>): boolean {
  return getSessionOrders(run, tables).state === 'paused';
}

/** True if a task is dead because a person cancelled it. */
export function isCancelled(
  eventId: EventId,
  { slot, state }: { readonly slot: SlotId; readonly state: string },
  tables: Pick<Tables, 'get'>,
): boolean {
  return state === 'dead' && getSessionOrders({ eventId, slot }, tables).state === 'cancelled';
}

/** True if a person resumed the session at or after `at`, milliseconds: its job was suspended, not lost. */
export function isResumedSince(
  { eventId, slot }: Parameters<typeof getSessionOrders>[0],
  at: number,
  tables: Pick<Tables, 'get'>,
): boolean {
  const newest = getRow(tables, 'session_orders', tableKey(eventId, slot))?.newest;
  return newest?.order === 'resume' && newest.at >= at;
}

/** Returns the tasks of an event that an order applies to. Those that wait for a general can only be cancelled. */
export function selectTasksForOrder(
  { eventId, tasks, distribution }: EventHistory,
  order: SessionOrder['order'],
): OrderedTask[] {
  const waiting = order === 'cancel' ? (distribution?.waiting ?? []) : [];
  return [
    ...tasks.filter((task) => !isEnded(task)).map(({ slot, round }) => ({ eventId, slot, round })),
    ...waiting.map(({ general, cluster }) => ({ eventId, slot: buildSlotId(general, cluster), round: 0 })),
  ];
}

export function getSessionOrders({ eventId, slot }: TaskId, tables: Pick<Tables, 'get'>): SessionOrders {
  const row = getRow(tables, 'session_orders', tableKey(eventId, slot));
  if (row === undefined) return NO_ORDERS;
  const { newest, said } = row;
  const state = newest?.order === 'cancel' ? 'cancelled' : newest?.order === 'pause' ? 'paused' : 'go';
  return { state, by: newest?.by ?? '', said };
}

export function withPauses(history: EventHistory, tables: Pick<Tables, 'get'>): EventHistory {
  const { eventId, tasks } = history;
  const isPaused = (task: Task) => !isEnded(task) && isSuspended({ eventId, slot: task.slot }, tables);
  return { ...history, tasks: tasks.map((task) => (isPaused(task) ? { ...task, isPaused: true } : task)) };
}
