import type { RunLine } from '#protocols/api/run.ts';
import type { EventId } from '#protocols/ids.ts';
import { deriveRunId, PHASE_BY_OUTCOME, type RunPhase } from '#protocols/work/run.ts';
import { getEventTitle } from '#roles/policy/title.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { isSuspended } from '#roles/replica/queries/session-orders.ts';
import { loadStoredEvent, readRecord } from '#roles/replica/queries/stored-records.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import { getTaskUsage } from '#roles/replica/tables/usage.ts';

/** Returns undefined if the first record of the run has not arrived yet. */
export function toRunLine(row: Row<'runs'>, tables: Pick<Tables, 'get'>): RunLine | undefined {
  const { eventId, slot, attempt, requested, admitted, begun, ended } = row;
  if (requested === undefined) return undefined;
  const { kind, repository, branches, cluster } = requested;
  const isPaused = ended === undefined && isSuspended(row, tables);
  const phase: RunPhase =
    (ended && PHASE_BY_OUTCOME[ended.outcome]) ??
    (isPaused ? 'Suspended' : undefined) ??
    (row.interrupted && 'Pending') ??
    (begun && 'Running') ??
    (admitted && 'Pending') ??
    'Locked';
  const paused = isPaused ? getRow(tables, 'session_orders', tableKey(eventId, slot))?.newest : undefined;
  const since = (ended ?? paused ?? row.interrupted ?? begun ?? admitted ?? requested).at;
  const run = deriveRunId(eventId, slot);
  const usage = getTaskUsage(row, tables);
  return { run, eventId, slot, attempt, kind, phase, since, repository, branches, cluster, usage };
}

/**
 * Reads the progress of open runs from their jobs. Undefined for a run whose job is not on this node: the log is used
 * then.
 */
export type RunInspector = () => Promise<
  (row: Row<'runs'>) => { readonly phase: RunPhase; readonly message: string } | undefined
>;

export interface DescribeRunsParts {
  readonly journal: Pick<Journal, 'read'>;
  readonly tables: Pick<Tables, 'get'>;
  /** Absent if no coding agents run here. */
  readonly inspect?: RunInspector;
}

/** Returns the runs, with the reason why each waits or ended, if it is known. */
export async function describeRuns(
  rows: readonly Row<'runs'>[],
  parts: DescribeRunsParts,
): Promise<readonly RunLine[]> {
  const statusOf = await parts.inspect?.();
  const lines = rows.map(async (row) => {
    const line = toRunLine(row, parts.tables);
    if (line === undefined) return [];
    const title = await loadTitle(row.eventId, parts);
    if (row.ended === undefined) return [{ ...line, title, ...statusOf?.(row) }];
    const message = (await readRecord(row.ended, 'run-ended', parts))?.message;
    return [{ ...line, title, message }];
  });
  return (await Promise.all(lines)).flat();
}

async function loadTitle(eventId: EventId, parts: DescribeRunsParts): Promise<string | undefined> {
  const event = await loadStoredEvent(eventId, parts);
  // Viewers may not read what partners sent.
  if (event === undefined || event.data.lentTo !== undefined) return undefined;
  const title = getEventTitle(event);
  return title === event.type ? undefined : title;
}
