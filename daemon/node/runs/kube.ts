import { RunResourceSync } from '#agents/runs/controller/resource-sync.ts';
import type { RunLeadership } from '#agents/runs/controller/run-leadership.ts';
import { SessionService } from '#operator/people/sessions.ts';
import { createRunEvent } from '#operator/runs/run-event.ts';
import { EventIdSchema } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import type { JobSpec, Jobs } from '#roles/ports/runs/jobs.ts';
import type { Leadership } from '#roles/ports/runs/leadership.ts';
import type { RunResources } from '#roles/ports/runs/run-resources.ts';
import type { KubeEditors } from '../../adapters/kube/editors.ts';
import { isPod } from '../../adapters/kube/is-pod.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import type { LifecycleStep } from '../lifecycle.ts';

/** Runs coding agents as Jobs of a Kubernetes cluster. */
export interface Kube {
  readonly jobs: Jobs;
  /** The objects of a job, without its ConfigMap and its Secret. */
  manifests(order: JobSpec): readonly { readonly kind: string }[];
  /** Returns the values of a Secret by key; none if it does not exist. */
  readSecret(name: string, signal: AbortSignal): Promise<Record<string, string>>;
  readonly leadership: Leadership;
  readonly resources: RunResources;
  readonly editors: KubeEditors;
  readonly steps: readonly LifecycleStep[];
}

/** Whether coding agents run in Pods. */
export function usesKubernetes({ host }: Pick<Config['jobs'], 'host'>): boolean {
  return host === 'kubernetes' || (host === 'auto' && isPod());
}

/** Undefined, with no module loaded, if coding agents run elsewhere or not at all. */
export async function composeKube({ jobs: settings }: Config, core: Core): Promise<Kube | undefined> {
  if (!usesKubernetes(settings)) return undefined;
  const { card, runtime } = core;
  const { findCluster } = await import('../../adapters/kube/find-cluster.ts');
  const { KubeClient } = await import('../../adapters/kube/client.ts');
  const { KubeEditors } = await import('../../adapters/kube/editors.ts');
  const { KubeJobs } = await import('../../adapters/kube/jobs.ts');
  const { KubeLease } = await import('../../adapters/kube/lease.ts');
  const { readSecret } = await import('../../adapters/kube/read-secret.ts');
  const { KubeRuns } = await import('../../adapters/kube/runs.ts');
  const client = new KubeClient(settings, { config: findCluster() });
  const jobs = new KubeJobs(settings, { client, runtime });
  const leadership = new KubeLease({ self: card.peer }, { client, runtime });
  const resources = new KubeRuns({ keepMs: settings.ttl }, { client, runtime });
  return {
    jobs,
    leadership,
    resources,
    editors: new KubeEditors({ client }),
    readSecret: (name, signal) => readSecret(name, client, signal),
    manifests: (order) => {
      const { claim, job } = jobs.manifests(order);
      return claim === undefined ? [job] : [claim, job];
    },
    steps: [
      { name: 'jobs in Kubernetes', start: () => jobs.start(), stop: () => jobs.stop() },
      { name: 'run objects', start: () => resources.start(), stop: () => resources.stop() },
      { name: 'lease', start: () => leadership.start(), stop: () => leadership.stop() },
    ],
  };
}

/** Keeps the cluster's run objects and the log in sync, on the node that leads the runs. */
export function composeRunResourceSync(
  { jobs, resources }: Kube,
  core: Core,
  runLeadership: RunLeadership,
): RunResourceSync {
  const { card: self, replica: journal, store, runtime } = core;
  const { tables } = store;
  const findEvent = async (id: string) => EventIdSchema.parse(id);
  const sessions = new SessionService({ journal, tables, runtime, findEvent });
  return new RunResourceSync(
    { self },
    {
      leadership: runLeadership,
      journal,
      tables,
      jobs,
      resources,
      runtime,
      request: async (note) => {
        const unique = note.eventId.slice(note.eventId.indexOf(':') + 1);
        const event = createRunEvent(note.task, {
          by: KUBERNETES_ACTOR,
          at: note.at,
          org: self.org,
          forges: self.forges,
          unique,
        });
        await journal.append({ type: 'event', at: timestamp(runtime), event });
      },
      cancel: async (id) => {
        await sessions.order({ id, order: 'cancel', by: KUBERNETES_ACTOR });
      },
    },
  );
}

/**
 * Recorded as the requester of an object: the Kubernetes API does not expose who applied it, only its audit log does.
 */
const KUBERNETES_ACTOR = 'kubernetes';
