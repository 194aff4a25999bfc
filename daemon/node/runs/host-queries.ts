import { RunLogs } from '#agents/runs/controller/run-logs.ts';
import { deriveLiveStatus, loadRunsSnapshot } from '#agents/runs/controller/runs-snapshot.ts';
import { deriveRunBranch } from '#agents/runs/run-branch.ts';
import type { RunInspector } from '#operator/runs/run-lines.ts';
import type { RunPreview } from '#protocols/api/run.ts';
import { buildEventId, buildSlotId } from '#protocols/ids.ts';
import { deriveRunId, type RunTask } from '#protocols/work/run.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { Core } from '../core.ts';
import { composeOwnEditors, type OpenOwnEditor } from './editors.ts';
import type { JobHost } from './job-host.ts';
import type { composeRunRenderer } from './job-spec.ts';
import type { Kube } from './kube.ts';

/** Queries about runs that only a node with their jobs can answer. */
export interface RunHostQueries {
  /** Shows what a run of this task would get if it were requested now. */
  render(task: RunTask): Promise<RunPreview>;
  readonly logs: RunLogs;
  readonly inspect: RunInspector;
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

export function composeRunHostQueries({ core, host, redact, kube, render }: RunHostParts): RunHostQueries {
  const { jobs, isBare = false } = host;
  const { card, replica: journal, store, blobs } = core;
  const logs = new RunLogs(
    { self: card, isShared: kube !== undefined },
    { journal, tables: store.tables, jobs, blobs, redact },
  );
  return {
    logs,
    isBare,
    inspect: async () => {
      const observed = await loadRunsSnapshot(card, { tables: store.tables, jobs });
      return (row) => {
        // A run without a task has no job, because the requesting general does the work. The status of such a run comes
        // from the log, as does every status until the jobs have been listed.
        const isObserved =
          row.requested?.hasTask === true && observed.jobs !== undefined && !logs.findRemoteLocation(row);
        return isObserved ? deriveLiveStatus(row, observed, store.tables) : undefined;
      };
    },
    openEditor: composeOwnEditors(core, kube),
    render: async (task) => {
      const branch = deriveRunBranch(task, new Date(core.runtime.wall()).toISOString());
      const ids = { eventId: buildEventId('run', 'dry-run'), slot: buildSlotId('dry-run') };
      // The trust that `createRunEvent` gives.
      const request = { ...ids, task, branches: [branch], trust: 'owner' as const };
      const prepared = await render(request);
      const run = deriveRunId(request.eventId, request.slot);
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
