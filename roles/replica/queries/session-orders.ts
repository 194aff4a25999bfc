import { type EventId, type SlotId, slotOf } from '../../../protocols/ids.ts';
import type { OrderedTask, SessionWord } from '../../policy/session-order.ts';
import { type Tables, tableKey } from '../../ports/tables.ts';
import { isEnded, type Story } from '../tables/event-history.ts';
import { getRow } from '../tables/rows.ts';

/** A person's message to the agent. */
interface Said {
  readonly at: number;
  readonly by: string;
  readonly text: string;
}

/** What people told a session to do, as far as this node knows. */
export interface Orders {
  /**
   * - go: nothing holds the session back
   * - paused: it waits until a person resumes it
   * - cancelled: it ends for good
   */
  readonly state: 'go' | 'paused' | 'cancelled';
  /** Who gave the latest order; empty if nobody did. */
  readonly by: string;
  /** Oldest first. */
  readonly said: readonly Said[];
}

export const NO_ORDERS: Orders = { state: 'go', by: '', said: [] };

/** True while the session that requested the run is paused: the run then waits. */
export function isSuspended(run: Parameters<typeof ordersFor>[0], tables: Pick<Tables, 'get'>): boolean {
  return ordersFor(run, tables).state === 'paused';
}

/** True if a person resumed the session at or after `at`, milliseconds: its job was suspended, not lost. */
export function isResumedSince(
  { eventId, slot }: Parameters<typeof ordersFor>[0],
  at: number,
  tables: Pick<Tables, 'get'>,
): boolean {
  const newest = getRow(tables, 'session_orders', tableKey(eventId, slot))?.newest;
  return newest?.order === 'resume' && newest.at >= at;
}

/** Returns the tasks of an event that an order applies to. Those that wait for a general can only be cancelled. */
export function orderedTasks({ eventId, tasks, distribution }: Story, order: SessionWord['order']): OrderedTask[] {
  const waiting = order === 'cancel' ? (distribution?.waiting ?? []) : [];
  return [
    ...tasks.filter((task) => !isEnded(task)).map(({ slot, round }) => ({ eventId, slot, round })),
    ...waiting.map(({ general, cluster }) => ({ eventId, slot: slotOf(general, cluster), round: 0 })),
  ];
}

export function ordersFor(
  { eventId, slot }: { readonly eventId: EventId; readonly slot: SlotId },
  tables: Pick<Tables, 'get'>,
): Orders {
  const row = getRow(tables, 'session_orders', tableKey(eventId, slot));
  if (row === undefined) return NO_ORDERS;
  const { newest, said } = row;
  const state = newest?.order === 'cancel' ? 'cancelled' : newest?.order === 'pause' ? 'paused' : 'go';
  return { state, by: newest?.by ?? '', said };
}
