import type { RunLine } from '../../../protocols/api/run.ts';
import type { RunEndedRecord } from '../../../protocols/records/run-records.ts';
import { PHASE_OF, type RunPhase, runIdOf } from '../../../protocols/run.ts';
import type { Journal } from '../../ports/journal.ts';
import type { Tables } from '../../ports/tables.ts';
import { isSuspended } from '../../replica/queries/session-orders.ts';
import type { Row } from '../../replica/tables/rows.ts';
import { usageOfTask } from '../../replica/tables/usage.ts';

/** Returns undefined if the first record of the run has not arrived yet. */
export function runLineOf(row: Row<'runs'>, tables: Pick<Tables, 'get'>): RunLine | undefined {
  const { eventId, slot, attempt, requested, admitted, begun, ended } = row;
  if (requested === undefined) return undefined;
  const { kind, repository, branches, cluster } = requested;
  const waits = ended === undefined && isSuspended(row, tables);
  const phase: RunPhase =
    (ended && PHASE_OF[ended.outcome]) ??
    (waits ? 'Suspended' : undefined) ??
    (begun && 'Running') ??
    (admitted && 'Pending') ??
    'Locked';
  const since = (ended ?? begun ?? admitted ?? requested).at;
  const run = runIdOf(eventId, slot);
  const usage = usageOfTask(row, tables);
  return { run, eventId, slot, attempt, kind, phase, since, repository, branches, cluster, ...(usage && { usage }) };
}

/** Returns the record of the run's end; undefined while the run is active. */
export async function runEndOf(
  { ended }: Row<'runs'>,
  { journal }: { readonly journal: Pick<Journal, 'read'> },
): Promise<RunEndedRecord | undefined> {
  const decoded = ended && (await journal.read(ended));
  return decoded?.ok && decoded.record.type === 'run-ended' ? decoded.record : undefined;
}

/**
 * Reads the progress of open runs from their jobs. Undefined for a run whose job is not on this node: then the log
 * counts.
 */
export type LookAtRuns = () => Promise<
  (row: Row<'runs'>) => { readonly phase: RunPhase; readonly message: string } | undefined
>;

export interface ToldRunsParts {
  readonly journal: Pick<Journal, 'read'>;
  readonly tables: Pick<Tables, 'get'>;
  /** Absent if no coding agents run here. */
  readonly look?: LookAtRuns;
}

/** Returns the runs, with the reason why each waits or ended, if it is known. */
export async function toldRuns(rows: readonly Row<'runs'>[], parts: ToldRunsParts): Promise<readonly RunLine[]> {
  const statusOf = await parts.look?.();
  const told = rows.map(async (row) => {
    const line = runLineOf(row, parts.tables);
    if (line === undefined) return [];
    if (row.ended === undefined) return [{ ...line, ...statusOf?.(row) }];
    const message = (await runEndOf(row, parts))?.message;
    return [{ ...line, ...(message !== undefined && { message }) }];
  });
  return (await Promise.all(told)).flat();
}
