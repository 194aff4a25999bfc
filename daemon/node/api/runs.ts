import type { Handlers } from '../../../protocols/api/endpoint.ts';
import type { RUN_ENDPOINTS } from '../../../protocols/api/run.ts';
import { MeshError } from '../../../protocols/errors.ts';
import { runIdOf } from '../../../protocols/run.ts';
import { RunService } from '../../../roles/operator/runs/runs.ts';
import { readableOutput } from '../../../roles/runs/readable-output.ts';
import type { RunPlace } from '../../../roles/runs/run-logs.ts';
import type { OperatorApi } from '../../http/routes/operator.ts';
import type { Core } from '../core.ts';
import type { RunHostQueries } from '../runs/host-queries.ts';

const ORCHESTRATOR = 'a node with the role orchestrator';

/** Answers requests about coding agents. @param host absent if no coding agents run here */
export function composeRunsApi(
  { replica: journal, store, runtime, card, blobs, roster }: Core,
  host?: RunHostQueries,
): Handlers<typeof RUN_ENDPOINTS> & Pick<OperatorApi, 'runLogs' | 'runOutput'> {
  const look = host && { look: host.look };
  const service = new RunService({ journal, tables: store.tables, blobs, runtime, org: card.org, ...look });
  return {
    wantRun: ({ task, by }) => service.want(task, by),
    renderRun: async (task) => {
      if (host === undefined)
        throw new MeshError('run-elsewhere', { what: 'what a run is given', where: ORCHESTRATOR });
      return host.render(task);
    },
    runs: (filter) => service.list(filter),
    runLogs: async ({ run, follow = false, raw = false }, signal) => {
      const row = await service.find(run);
      const what = `what ${runIdOf(row.eventId, row.slot)} says`;
      if (host === undefined) throw new MeshError('run-elsewhere', { what, where: ORCHESTRATOR });
      const other = host.logs.elsewhere(row);
      if (other !== undefined) throw new MeshError('run-elsewhere', { what, where: whereOf(other, roster) });
      const lines = host.logs.read(row, { follow, signal });
      return raw ? lines : readableOutput(lines);
    },
    runOutput: (query) => service.outputOf(query),
  };
}

function whereOf(place: RunPlace, roster: Core['roster']): string {
  if ('cluster' in place) return `an orchestrator of the cluster ${place.cluster}`;
  return roster.members().find(({ peer }) => peer === place.peer)?.presence.card.name ?? place.peer;
}
