import { MeshError } from '#protocols/errors.ts';
import { deriveRunId, type RunId } from '#protocols/work/run.ts';
import type { OpenRun } from '../../policy/run-order.ts';
import { hashRunToken, parseTokenJob } from '../../policy/run-token.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { getRow, type Row, rangeRows } from '../tables/rows.ts';
import { getSessionOrders } from './session-orders.ts';

/** A requested run that has not ended, with details for display. */
export interface OpenRunDetails extends OpenRun, Pick<Row<'runs'>, 'eventId' | 'slot' | 'attempt'> {
  readonly kind: NonNullable<Row<'runs'>['requested']>['kind'];
  /** Home cluster of the repository. */
  readonly cluster: string;
  /** Wall clock, milliseconds; absent while the run waits. */
  readonly admittedAt?: number;
}

/** Returns the runs whose general should have requested the next attempt before this time, by the wall clock. */
export async function listStrandedRuns(before: number, tables: Tables): Promise<RunId[]> {
  return (await loadOpenRunRows(tables))
    .filter((row) => (row.interrupted?.at ?? before) < before && getSessionOrders(row, tables).state !== 'paused')
    .map(({ eventId, slot }) => deriveRunId(eventId, slot));
}

export async function loadOpenRuns(tables: Tables): Promise<OpenRunDetails[]> {
  return (await loadOpenRunRows(tables)).map(toRunDetails);
}

/** An open run with all stages that it has reached. */
export type OpenRunRow = Row<'runs'> & { readonly requested: NonNullable<Row<'runs'>['requested']> };

export async function loadOpenRunRows(tables: Tables): Promise<OpenRunRow[]> {
  const open = await rangeRows(tables, 'openRuns');
  return open.flatMap(([key]) => {
    const row = getRow(tables, 'runs', key);
    return row?.requested === undefined ? [] : [{ ...row, requested: row.requested }];
  });
}

/** Returns the run to which an agent's token belongs. @throws MeshError `run-token-refused` */
export async function findRunByToken(token: string, tables: Tables): Promise<OpenRunRow> {
  const job = parseTokenJob(token);
  if (job === undefined) throw new MeshError('run-token-refused', { problem: 'the token is not a run token' });
  const tokenHash = hashRunToken(token);
  const row = (await loadOpenRunRows(tables)).find(({ begun }) => begun?.tokenHash === tokenHash);
  if (row !== undefined) return row;
  throw new MeshError('run-token-refused', { problem: `the job ${job} has ended, or was replaced by a newer job` });
}

function toRunDetails({ eventId, slot, attempt, requested, admitted }: OpenRunRow): OpenRunDetails {
  const { at, kind, repository, branches, cluster } = requested;
  return {
    run: deriveRunId(eventId, slot),
    eventId,
    slot,
    attempt,
    kind,
    repository,
    branches,
    cluster,
    requestedAt: at,
    isAdmitted: admitted !== undefined,
    ...(admitted && { admittedAt: admitted.at }),
  };
}
