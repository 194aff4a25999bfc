import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest, type EventId, EventIdSchema, type SlotId } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { type EventHistoryParts, loadFacts } from '../replica/queries/event-histories.ts';

/** Where the spans of an event belong. Every node derives the same ids, so no frame or record carries them. */
export interface TraceContext {
  readonly eventId: EventId;
  /** Absent if no record with it has arrived yet. */
  readonly event: MeshEvent | undefined;
  readonly traceId: string;
  readonly spanId: string;
  /** The task that asked, if the event is its question. */
  readonly parentId: string | undefined;
  readonly records: readonly MeshRecord[];
}

const TYPES = ['event', 'distribution', 'accepted', 'started', 'retried', 'run-begun'] as const;
/** Questions are not nested this deep; the limit only ends a cycle in faulty records. */
const MAX_DEPTH = 8;

export async function loadTraceContext(eventId: EventId, parts: EventHistoryParts, depth = 0): Promise<TraceContext> {
  const records = (await loadFacts(eventId, parts, { types: TYPES })).map(({ record }) => record);
  const [event] = records.flatMap((record) => ('event' in record && record.event) || []);
  const own = { eventId, event, records, spanId: computeDigest(['event', eventId], 16) };
  const asker = event?.data.question?.parent;
  const cause = asker && depth < MAX_DEPTH ? EventIdSchema.safeParse(event.causationid).data : undefined;
  if (asker === undefined || cause === undefined)
    return { ...own, traceId: computeDigest([eventId], 32), parentId: undefined };
  const parent = await loadTraceContext(cause, parts, depth + 1);
  return { ...own, traceId: parent.traceId, parentId: deriveTaskSpanId(parent, asker.slot) };
}

/** A dead letter that is retried gets a new span, because its first one has ended. */
export function deriveTaskSpanId(context: TraceContext, slot: SlotId): string {
  const rounds = listOfSlot(context, slot).map((record) => (record.type === 'retried' ? record.round : 0));
  return computeDigest(['task', context.eventId, slot, String(Math.max(0, ...rounds))], 16);
}

/** Some effects belong to no task, like the summary of all reviews. */
export function findParentId(context: TraceContext, slot: SlotId): string {
  return listOfSlot(context, slot).length > 0 ? deriveTaskSpanId(context, slot) : context.spanId;
}

export function listOfSlot({ records }: TraceContext, slot: SlotId): MeshRecord[] {
  return records.filter((record) =>
    record.type === 'distribution'
      ? record.slots.some((plan) => plan.slot === slot)
      : 'slot' in record && record.slot === slot,
  );
}
