import { EventIdSchema } from '../../../protocols/ids.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import { timestamp } from '../../../protocols/time.ts';
import { SessionService } from '../../../roles/operator/people/sessions.ts';
import { runEvent } from '../../../roles/operator/runs/run-event.ts';
import type { JobOrder, Jobs } from '../../../roles/ports/jobs.ts';
import type { Leadership } from '../../../roles/ports/leadership.ts';
import type { RunBoard } from '../../../roles/ports/run-resources.ts';
import { BoardKeeper } from '../../../roles/runs/board-keeper.ts';
import type { RunLeadership } from '../../../roles/runs/run-leadership.ts';
import type { Config } from '../../config/config.ts';
import type { KubeEditors } from '../../kube/editors.ts';
import { isPod } from '../../kube/is-pod.ts';
import type { Core } from '../core.ts';
import type { Step } from '../lifecycle.ts';

/** Runs coding agents as Jobs of a Kubernetes cluster. */
export interface Kube {
  readonly jobs: Jobs;
  /** The objects of a job, without its ConfigMap and its Secret. */
  manifests(order: JobOrder): readonly { readonly kind: string }[];
  readonly leadership: Leadership;
  readonly board: RunBoard;
  readonly editors: KubeEditors;
  readonly steps: readonly Step[];
}

/** Whether coding agents run in Pods. */
export function usesKubernetes({ host }: Pick<Config['jobs'], 'host'>): boolean {
  return host === 'kubernetes' || (host === 'auto' && isPod());
}

/** Undefined, with no module loaded, if coding agents run elsewhere or not at all. */
export async function composeKube({ jobs: settings }: Config, core: Core): Promise<Kube | undefined> {
  if (!usesKubernetes(settings)) return undefined;
  const { card, runtime } = core;
  const { findCluster } = await import('../../kube/find-cluster.ts');
  const { KubeClient } = await import('../../kube/client.ts');
  const { KubeEditors } = await import('../../kube/editors.ts');
  const { KubeJobs } = await import('../../kube/jobs.ts');
  const { KubeLease } = await import('../../kube/lease.ts');
  const { KubeRuns } = await import('../../kube/runs.ts');
  const client = new KubeClient(settings, { config: findCluster() });
  const jobs = new KubeJobs(settings, { client, runtime });
  const leadership = new KubeLease({ self: card.peer }, { client, runtime });
  const board = new KubeRuns({ keepMs: settings.ttl }, { client, runtime });
  return {
    jobs,
    leadership,
    board,
    editors: new KubeEditors({ client }),
    manifests: (order) => {
      const { claim, job } = jobs.manifests(order);
      return claim === undefined ? [job] : [claim, job];
    },
    steps: [
      { name: 'jobs in Kubernetes', start: () => jobs.start(), stop: () => jobs.stop() },
      { name: 'run objects', start: () => board.start(), stop: () => board.stop() },
      { name: 'lease', start: () => leadership.start(), stop: () => leadership.stop() },
    ],
  };
}

/** Keeps the cluster's run objects and the log in step, on the node that leads the runs. */
export function composeBoardKeeper({ jobs, board }: Kube, core: Core, runLeadership: RunLeadership): BoardKeeper {
  const { card: self, replica: journal, store, runtime } = core;
  const { tables } = store;
  const findEvent = async (id: string) => EventIdSchema.parse(id);
  const sessions = new SessionService({ journal, tables, runtime, findEvent });
  return new BoardKeeper(
    { self },
    {
      leadership: runLeadership,
      journal,
      tables,
      jobs,
      board,
      runtime,
      request: async (note) => {
        const unique = note.eventId.slice(note.eventId.indexOf(':') + 1);
        const event = runEvent(note.task, { by: KUBERNETES, at: note.at, org: self.org, unique });
        await journal.append({ v: WIRE_VERSION, type: 'event', at: timestamp(runtime), event });
      },
      cancel: async (id) => {
        await sessions.order({ id, order: 'cancel', by: KUBERNETES });
      },
    },
  );
}

/** Recorded as the person behind an object: the API of Kubernetes does not say who applied it, its audit log does. */
const KUBERNETES = 'kubernetes';
