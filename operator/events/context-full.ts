import type { SlotId } from '#protocols/ids.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { CONTEXT_FULL, type ContextFull, ContextFullSchema } from '#protocols/work/context-window.ts';
import { KEY_SEPARATOR, sortable, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

/** Only this many actions on a subject are read, from the arrival of the event. */
const MAX_ACTIONS = 5_000;
/** Another node may have recorded the actions. */
const CLOCK_MARGIN_MS = HOUR_MS;

/** Sums up, for each task of an event, how the model's context window limited it. */
export async function loadContextFull(
  { eventId, event, receivedAt = 0 }: Pick<EventHistory, 'eventId' | 'event' | 'receivedAt'>,
  tables: Tables,
): Promise<ReadonlyMap<SlotId, ContextFull>> {
  const bySlot = new Map<SlotId, ContextFull>();
  if (event === undefined) return bySlot;
  const prefix = tableKey(event.subject, '');
  const after = prefix + sortable(Math.max(0, receivedAt - CLOCK_MARGIN_MS));
  for (const [key] of await tables.range('agent_actions_subject', { prefix, after, limit: MAX_ACTIONS })) {
    const id = key.slice(key.lastIndexOf(KEY_SEPARATOR) + 1);
    const row = getRow(tables, 'agent_actions', id);
    if (row?.action_type !== CONTEXT_FULL) continue;
    const task = getRow(tables, 'agent_actions_created_at', tableKey(sortable(row.created_at), id));
    const { data } = ContextFullSchema.safeParse(row.payload);
    if (data !== undefined && typeof task === 'object' && task.eventId === eventId)
      bySlot.set(task.slot, add(bySlot.get(task.slot) ?? {}, data));
  }
  return bySlot;
}

function add(a: ContextFull, b: ContextFull): ContextFull {
  return {
    removed: (a.removed ?? 0) + (b.removed ?? 0),
    toolsEnded: a.toolsEnded === true || b.toolsEnded === true,
    isSplit: a.isSplit === true || b.isSplit === true,
    assumed: b.assumed ?? a.assumed,
  };
}
