import type { EventId, SlotId } from '#protocols/ids.ts';
import type { SessionOrderRecord } from '#protocols/records/agent-records.ts';
import type { NewRecord } from '#protocols/records/record.ts';

/** An order from a person to a session. */
export interface SessionOrder extends Pick<SessionOrderRecord, 'order' | 'by'> {
  /** Wall-clock milliseconds. */
  readonly at: number;
  readonly text?: string;
}

export interface OrderedTask {
  readonly eventId: EventId;
  readonly slot: SlotId;
  /** Number of retries requested by an operator. */
  readonly round: number;
}

/**
 * Returns the records of an order. Cancelled work stops immediately on every node, and is not listed as a dead letter.
 */
export function buildOrderRecords(
  { eventId, slot, round }: OrderedTask,
  { order, by, at, text }: SessionOrder,
): NewRecord[] {
  const base = { at, eventId, slot } as const;
  const orderRecord: NewRecord = { ...base, type: 'session-order', order, by, text };
  if (order !== 'cancel') return [orderRecord];
  return [
    orderRecord,
    { ...base, type: 'dead', reason: `cancelled by ${by}`, round },
    { ...base, type: 'dropped', round },
  ];
}
