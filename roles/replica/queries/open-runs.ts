import { MeshError } from '../../../protocols/errors.ts';
import { runIdOf } from '../../../protocols/run.ts';
import type { OpenRun } from '../../policy/run-order.ts';
import { jobOfToken, tokenHashOf } from '../../policy/run-token.ts';
import type { Tables } from '../../ports/tables.ts';
import { getRow, type Row, rangeRows } from '../tables/rows.ts';

/** A requested run that has not ended, with the facts that people need. */
export interface KnownRun extends OpenRun, Pick<Row<'runs'>, 'eventId' | 'slot' | 'attempt'> {
  readonly kind: NonNullable<Row<'runs'>['requested']>['kind'];
  /** Home cluster of the repository. */
  readonly cluster: string;
  /** Wall clock, milliseconds; absent while the run waits. */
  readonly admittedAt?: number;
}

export async function loadOpenRuns(tables: Tables): Promise<KnownRun[]> {
  return (await loadOpenRows(tables)).map(knownRun);
}

/** An open run with all stages that it has reached. */
export type OpenRow = Row<'runs'> & { readonly requested: NonNullable<Row<'runs'>['requested']> };

export async function loadOpenRows(tables: Tables): Promise<OpenRow[]> {
  const open = await rangeRows(tables, 'openRuns');
  return open.flatMap(([key]) => {
    const row = getRow(tables, 'runs', key);
    return row?.requested === undefined ? [] : [{ ...row, requested: row.requested }];
  });
}

/** Returns the run to which an agent's token belongs. @throws MeshError `run-token-refused` */
export async function openRowOf(token: string, tables: Tables): Promise<OpenRow> {
  const job = jobOfToken(token);
  if (job === undefined) throw new MeshError('run-token-refused', { problem: 'it is not the token of a run' });
  const tokenHash = tokenHashOf(token);
  const row = (await loadOpenRows(tables)).find(({ begun }) => begun?.tokenHash === tokenHash);
  if (row !== undefined) return row;
  throw new MeshError('run-token-refused', { problem: `the job ${job} has ended, or another has taken its place` });
}

function knownRun({ eventId, slot, attempt, requested, admitted }: OpenRow): KnownRun {
  const { at, kind, repository, branches, cluster } = requested;
  return {
    run: runIdOf(eventId, slot),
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
