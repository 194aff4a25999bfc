import type { NodeCard } from '#protocols/presence.ts';
import { deriveRunId, type RunId } from '#protocols/work/run.ts';
import type { JobName, Jobs, ObservedJob } from '#roles/ports/runs/jobs.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadOpenRuns, type OpenRunDetails } from '#roles/replica/queries/open-runs.ts';
import { isSuspended } from '#roles/replica/queries/session-orders.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import { admit } from './admit.ts';
import { jobNameOf } from './start-job.ts';
import { computeRunStatus, type RunStatus } from './status.ts';

/** A cluster's open runs, queues and jobs at one moment. */
export interface RunsSnapshot {
  readonly open: readonly OpenRunDetails[];
  readonly behind: ReadonlyMap<RunId, readonly RunId[]>;
  /** Undefined until the jobs are known. */
  readonly jobs: ReadonlyMap<JobName, ObservedJob> | undefined;
}

export interface RunsSnapshotParts {
  readonly tables: Tables;
  readonly jobs: Pick<Jobs, 'list'>;
}

export async function loadRunsSnapshot(
  { cluster }: Pick<NodeCard, 'cluster'>,
  parts: RunsSnapshotParts,
): Promise<RunsSnapshot> {
  const open = (await loadOpenRuns(parts.tables)).filter((run) => run.cluster === cluster);
  const behind = new Map(admit(open).map((each) => [each.run, each.decision === 'wait' ? each.behind : []]));
  const jobs = parts.jobs.list();
  return { open, behind, jobs: jobs && new Map(jobs.map((job) => [job.name, job])) };
}

/** Returns phase and message of a run that has not ended. */
export function deriveLiveStatus(
  row: Row<'runs'>,
  { behind, jobs }: RunsSnapshot,
  tables: Pick<Tables, 'get'>,
): Pick<RunStatus, 'phase' | 'message'> {
  const context = {
    behind: behind.get(deriveRunId(row.eventId, row.slot)) ?? [],
    isSuspended: isSuspended(row, tables),
  };
  const { phase, message } = computeRunStatus(row, jobs?.get(jobNameOf(row)), context);
  return { phase, message };
}
