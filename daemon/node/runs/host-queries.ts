import type { RunRendered } from '../../../protocols/api/run.ts';
import { eventIdOf, slotOf } from '../../../protocols/ids.ts';
import { type RunTask, runIdOf } from '../../../protocols/run.ts';
import type { LookAtRuns } from '../../../roles/operator/runs/run-lines.ts';
import { branchOfRun } from '../../../roles/policy/run-branch.ts';
import { RunLogs } from '../../../roles/runs/run-logs.ts';
import { seenStatus, seeRuns } from '../../../roles/runs/seen-runs.ts';
import type { Redact } from '../../../roles/text/secrets/redact.ts';
import type { Core } from '../core.ts';
import { composeOwnEditors, type OpenOwnEditor } from './editors.ts';
import type { JobHost } from './job-host.ts';
import type { composeRunRenderer } from './job-spec.ts';
import type { Kube } from './kube.ts';

/** Questions about runs that only a node with their jobs can answer. */
export interface RunHostQueries {
  /** Shows what a run of this task would get if it were requested now. */
  render(task: RunTask): Promise<RunRendered>;
  readonly logs: RunLogs;
  readonly look: LookAtRuns;
  readonly openEditor: OpenOwnEditor;
  /** Agents run here without a sandbox. */
  readonly isBare: boolean;
}

interface RunHostParts {
  readonly core: Core;
  readonly host: JobHost;
  readonly redact: Redact;
  readonly kube: Kube | undefined;
  readonly render: ReturnType<typeof composeRunRenderer>;
}

export function runHostQueries({ core, host, redact, kube, render }: RunHostParts): RunHostQueries {
  const { jobs, isBare = false } = host;
  const { card, replica: journal, store, blobs } = core;
  const logs = new RunLogs(
    { self: card, isShared: kube !== undefined },
    { journal, tables: store.tables, jobs, blobs, redact },
  );
  return {
    logs,
    isBare,
    look: async () => {
      const seen = await seeRuns(card, { tables: store.tables, jobs });
      return (row) => {
        // A run without a task has no job: the general that requested it does the work. Only the log knows of such
        // runs, and of all while jobs are unknown.
        const isSeen = row.requested?.hasTask === true && seen.jobs !== undefined && !logs.elsewhere(row);
        return isSeen ? seenStatus(row, seen, store.tables) : undefined;
      };
    },
    openEditor: composeOwnEditors(core, kube),
    render: async (task) => {
      const branch = branchOfRun(task, new Date(core.runtime.wall()).toISOString());
      const which = { eventId: eventIdOf('run', 'dry-run'), slot: slotOf('dry-run') };
      // The trust that `runEvent` gives.
      const request = { ...which, task, branches: [branch], trust: 'owner' as const };
      const prepared = await render(request);
      const run = runIdOf(request.eventId, request.slot);
      const { files, env, gitSecrets } = prepared;
      const manifests = kube?.manifests({ ...prepared, run, name: `${run}-1`, attempt: 1 }) ?? [];
      return {
        branch,
        host: kube === undefined ? 'node' : 'kubernetes',
        files,
        env,
        gitSecrets: [...gitSecrets],
        manifests: manifests.map((each) => ({ ...each })),
      };
    },
  };
}
