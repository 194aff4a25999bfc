import { effectKey } from '../../protocols/effects.ts';
import { type RunId, runIdOf } from '../../protocols/run.ts';
import type { SeenJob } from '../ports/jobs.ts';
import type { Journal } from '../ports/journal.ts';
import type { RunNote, ShownRun } from '../ports/run-resources.ts';
import { type Tables, tableKey } from '../ports/tables.ts';
import { isSuspended } from '../replica/queries/session-orders.ts';
import { getRow, type Row } from '../replica/tables/rows.ts';
import { statusOf } from './status.ts';

export interface ShownRunParts {
  readonly journal: Pick<Journal, 'read'>;
  readonly tables: Pick<Tables, 'get'>;
}

/** Returns what people see of a run, from its records and its job. Undefined for a run without a coding agent. */
export async function shownRun(
  row: Row<'runs'>,
  { job, behind }: { readonly job?: SeenJob | undefined; readonly behind: readonly RunId[] },
  { journal, tables }: ShownRunParts,
): Promise<ShownRun | undefined> {
  const { eventId, slot, attempt, requested, begun, ended } = row;
  const asked = requested && (await journal.read(requested));
  if (!asked?.ok || asked.record.type !== 'run-requested' || asked.record.task === undefined) return undefined;
  const end = ended && (await journal.read(ended));
  const said = end?.ok && end.record.type === 'run-ended' ? end.record.message : undefined;
  const status = statusOf(row, job, { behind, isSuspended: isSuspended(row, tables), said });
  const urlOf = (name: string) =>
    getRow(tables, 'effects', tableKey(eventId, slot, effectKey(eventId, slot, name)))?.done?.ref.url;
  // A run that continued an open pull request left a comment there.
  const url = urlOf('pull-request') ?? urlOf('answer')?.replace(/#.*$/, '');
  return {
    ...status,
    eventId,
    attempt,
    run: runIdOf(eventId, slot),
    task: asked.record.task,
    ...(begun && { job: begun.job }),
    ...(url !== undefined && { pullRequestUrl: url }),
    ...(ended && { endedAt: ended.at }),
  };
}

/** Returns what people see of a run that they requested and that no general has started yet. */
export function shownRequest({ eventId, task, at, isTakenDown }: RunNote, tables: Pick<Tables, 'get'>): ShownRun {
  const common = { eventId, task, attempt: 1, conditions: [] };
  const isUnderWay = getRow(tables, 'ids', eventId) !== undefined && getRow(tables, 'settled', eventId) === undefined;
  if (isTakenDown && isUnderWay) return { ...common, phase: 'Pending', message: 'The run is being cancelled.' };
  const endedAt = getRow(tables, 'settled', eventId)?.at ?? at;
  if (isTakenDown) return { ...common, phase: 'Cancelled', message: 'The run was deleted before it began.', endedAt };
  if (isUnderWay) return { ...common, phase: 'Pending', message: 'The request is on its way to a general.' };
  const message = `No general started the run: \`mindmesh explain ${eventId}\` says why.`;
  return { ...common, phase: 'Failed', message, endedAt };
}
