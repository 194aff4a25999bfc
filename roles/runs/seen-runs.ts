import type { NodeCard } from '../../protocols/presence.ts';
import { type RunId, runIdOf } from '../../protocols/run.ts';
import type { JobName, Jobs, SeenJob } from '../ports/jobs.ts';
import type { Tables } from '../ports/tables.ts';
import { type KnownRun, loadOpenRuns } from '../replica/queries/open-runs.ts';
import { isSuspended } from '../replica/queries/session-orders.ts';
import type { Row } from '../replica/tables/rows.ts';
import { admit } from './admit.ts';
import { jobNameOf } from './begin-job.ts';
import { type RunStatus, statusOf } from './status.ts';

/** A cluster's open runs, queues and jobs at one moment. */
export interface SeenRuns {
  readonly open: readonly KnownRun[];
  readonly behind: ReadonlyMap<RunId, readonly RunId[]>;
  /** Undefined until the jobs are known. */
  readonly jobs: ReadonlyMap<JobName, SeenJob> | undefined;
}

export interface SeeRunsParts {
  readonly tables: Tables;
  readonly jobs: Pick<Jobs, 'list'>;
}

export async function seeRuns({ cluster }: Pick<NodeCard, 'cluster'>, parts: SeeRunsParts): Promise<SeenRuns> {
  const open = (await loadOpenRuns(parts.tables)).filter((run) => run.cluster === cluster);
  const behind = new Map(admit(open).map((each) => [each.run, each.decision === 'wait' ? each.behind : []]));
  const jobs = parts.jobs.list();
  return { open, behind, jobs: jobs && new Map(jobs.map((job) => [job.name, job])) };
}

/** Returns phase and message of a run that has not ended. */
export function seenStatus(
  row: Row<'runs'>,
  { behind, jobs }: SeenRuns,
  tables: Pick<Tables, 'get'>,
): Pick<RunStatus, 'phase' | 'message'> {
  const known = { behind: behind.get(runIdOf(row.eventId, row.slot)) ?? [], isSuspended: isSuspended(row, tables) };
  const { phase, message } = statusOf(row, jobs?.get(jobNameOf(row)), known);
  return { phase, message };
}
