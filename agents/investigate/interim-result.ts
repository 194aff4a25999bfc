import type { EventId } from '#protocols/ids.ts';
import { type Result, ResultSchema } from '#protocols/work/result.ts';
import { deriveTaskActionId } from '#roles/general/workflow/actions.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import type { Task } from '#roles/replica/tables/event-history.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

/** Records the leads as a result before the model is asked. The task stays open, and waits for the model as any does. */
export const INTERIM_ACTION = { type: 'leads', name: 'leads' } as const;

/** Returns the leads of an investigation that has no result, and the wall-clock time at which they were read (W15). */
export function getInterimResult(
  eventId: EventId,
  { slot, done, superseded }: Task,
  tables: Pick<Tables, 'get'>,
): { readonly result: Result; readonly at: number } | undefined {
  if (done !== undefined || superseded !== undefined) return undefined;
  const row = getRow(tables, 'agent_actions', deriveTaskActionId({ eventId, slot }, INTERIM_ACTION));
  const result = row && ResultSchema.safeParse(row.payload).data;
  return row && result && { result, at: row.created_at };
}
