import { effectKey } from '#protocols/effects/effects.ts';
import { deriveRunId, type RunId } from '#protocols/work/run.ts';
import type { ObservedJob } from '#roles/ports/runs/jobs.ts';
import type { ObservedRunResource, RunResourceStatus } from '#roles/ports/runs/run-resources.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { isSuspended } from '#roles/replica/queries/session-orders.ts';
import { readRecord } from '#roles/replica/queries/stored-records.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import { computeRunStatus } from './status.ts';

export interface RunViewParts {
  readonly journal: Pick<Journal, 'read'>;
  readonly tables: Pick<Tables, 'get'>;
}

/** Returns what people see of a run, from its records and its job. Undefined for a run without a coding agent. */
export async function buildRunView(
  row: Row<'runs'>,
  { job, behind }: { readonly job?: ObservedJob; readonly behind: readonly RunId[] },
  { journal, tables }: RunViewParts,
): Promise<RunResourceStatus | undefined> {
  const { eventId, slot, attempt, requested, begun, ended } = row;
  const task = (await readRecord(requested, 'run-requested', { journal }))?.task;
  if (task === undefined) return undefined;
  const endMessage = (await readRecord(ended, 'run-ended', { journal }))?.message;
  const status = computeRunStatus(row, job, { behind, isSuspended: isSuspended(row, tables), endMessage });
  const findEffectUrl = (name: string) =>
    getRow(tables, 'effects', tableKey(eventId, slot, effectKey(eventId, slot, name)))?.done?.ref.url;
  // A run that continued an open pull request left a comment there.
  const url = findEffectUrl('pull-request') ?? findEffectUrl('answer')?.replace(/#.*$/, '');
  return {
    ...status,
    eventId,
    attempt,
    run: deriveRunId(eventId, slot),
    task,
    job: begun?.job,
    pullRequestUrl: url,
    endedAt: ended?.at,
  };
}

/** Returns what people see of a run that they requested and that no general has started yet. */
export function buildRequestView(
  { eventId, task, at, isBeingDeleted }: ObservedRunResource,
  tables: Pick<Tables, 'get'>,
): RunResourceStatus {
  const common = { eventId, task, attempt: 1, conditions: [] };
  const isInProgress = getRow(tables, 'ids', eventId) !== undefined && getRow(tables, 'settled', eventId) === undefined;
  if (isBeingDeleted && isInProgress) return { ...common, phase: 'Pending', message: 'The run is being cancelled.' };
  const endedAt = getRow(tables, 'settled', eventId)?.at ?? at;
  if (isBeingDeleted)
    return { ...common, phase: 'Cancelled', message: 'The run was deleted before it started.', endedAt };
  if (isInProgress) return { ...common, phase: 'Pending', message: 'The request is waiting for a general.' };
  const message = `No general started the run. Run \`mindmesh explain ${eventId}\` to see why.`;
  return { ...common, phase: 'Failed', message, endedAt };
}
