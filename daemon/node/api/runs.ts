import { formatAgentOutput } from '#agents/runs/controller/readable-output.ts';
import { type RunLocation, readSavedOutput } from '#agents/runs/controller/run-logs.ts';
import type { RunChecker } from '#operator/runs/run-checker.ts';
import { RunService } from '#operator/runs/runs.ts';
import type { Handlers } from '#protocols/api/endpoint.ts';
import type { RUN_ENDPOINTS } from '#protocols/api/run.ts';
import { MeshError } from '#protocols/errors.ts';
import { deriveRunId } from '#protocols/work/run.ts';
import type { OperatorApi } from '../../web/http/routes/operator.ts';
import type { Core } from '../core.ts';
import type { RunHostQueries } from '../runs/host-queries.ts';

const ORCHESTRATOR = 'a node with the role orchestrator';

/** Handles requests about coding agents. @param host absent if no coding agents run here */
export function composeRunsApi(
  { replica: journal, store, runtime, card, blobs, roster, redact }: Core,
  checker: Pick<RunChecker, 'check'>,
  host?: RunHostQueries,
): Handlers<typeof RUN_ENDPOINTS> & Pick<OperatorApi, 'runLogs' | 'runOutput'> {
  const inspect = host && { inspect: host.inspect };
  const service = new RunService({
    journal,
    tables: store.tables,
    blobs,
    runtime,
    org: card.org,
    forges: card.forges,
    ...inspect,
  });
  return {
    wantRun: ({ task, by }) => service.request(task, checker, by),
    renderRun: async (task) => {
      if (host === undefined) throw new MeshError('run-elsewhere', { what: 'the input of a run', where: ORCHESTRATOR });
      return host.render(task);
    },
    runs: (filter) => service.list(filter),
    runLogs: async ({ run, follow = false, raw = false }, signal) => {
      const row = await service.find(run);
      const what = `the log of ${deriveRunId(row.eventId, row.slot)}`;
      if (host === undefined && row.ended === undefined)
        throw new MeshError('run-elsewhere', { what, where: ORCHESTRATOR });
      const other = host?.logs.findRemoteLocation(row);
      if (other !== undefined) throw new MeshError('run-elsewhere', { what, where: describeLocation(other, roster) });
      const lines = host?.logs.read(row, { follow, signal }) ?? readSavedOutput(row, { journal, blobs });
      return raw ? lines : formatAgentOutput(lines, redact);
    },
    runOutput: (query) => service.readOutput(query),
  };
}

function describeLocation(location: RunLocation, roster: Core['roster']): string {
  if ('cluster' in location) return `an orchestrator of the cluster ${location.cluster}`;
  return roster.members().find(({ peer }) => peer === location.peer)?.presence.card.name ?? location.peer;
}
