import { hostname } from 'node:os';
import type { RoleName } from '../../../protocols/names.ts';
import { Ailment, type Check } from '../../../roles/operator/doctor.ts';
import type { Config } from '../../config/config.ts';
import type { KubeClient } from '../../kube/client.ts';
import { isPod, readPodNamespace } from '../../kube/is-pod.ts';
import type { ProbeResult } from '../../kube/probe.ts';
import type { ProbeTargets } from '../../kube/probe-manifest.ts';
import type { HealthParts } from '../health/parts.ts';
import { usesKubernetes } from '../runs/kube.ts';
import { ownAddress } from '../runs/model-gateway.ts';
import { checkJobs, checkNetworkPolicies } from './doctor-jobs.ts';
import { checkMetrics } from './doctor-metrics.ts';
import { checkStorageClass, checkStoreVolume, joinFindings } from './doctor-volumes.ts';

export interface DoctorParts extends HealthParts {
  readonly servers: ReadonlyMap<RoleName, { readonly url: string | undefined }>;
}

/** Returns the checks of an orchestrator that is a Pod, or starts Jobs, or both. */
export function clusterChecks(parts: DoctorParts): readonly Check[] {
  const { config } = parts.loaded;
  const hasJobs = usesKubernetes(config.jobs);
  if (parts.roles.runs === undefined || !(hasJobs || isPod())) return [];
  const mild: readonly Check[] = [
    ...(hasJobs ? probeChecks(parts) : [{ name: 'NetworkPolicies', look: untestedPolicies }]),
    { name: 'volumes', look: () => volumes(config) },
    ...(isPod() ? [{ name: 'metrics', look: async () => checkMetrics(await connect(readPodNamespace())) }] : []),
  ];
  return [
    ...(hasJobs ? [{ name: 'Kubernetes', look: () => kubernetes(config) }] : []),
    ...mild.map((check) => ({ ...check, isMild: true })),
  ];
}

async function connect(namespace: string): Promise<KubeClient> {
  const { findCluster } = await import('../../kube/find-cluster.ts');
  const { KubeClient } = await import('../../kube/client.ts');
  return new KubeClient({ namespace }, { config: findCluster() });
}

async function kubernetes({ jobs }: Config): Promise<string> {
  const client = await connect(jobs.namespace);
  for (const resource of ['jobs', 'pods', 'docsruns'] as const) await client.read({ resource, query: { limit: '1' } });
  return `reachable, with access to the namespace ${jobs.namespace}`;
}

function probeChecks(parts: DoctorParts): readonly Check[] {
  const { jobs: settings } = parts.loaded.config;
  const { card, runtime } = parts.core;
  const run = async (): Promise<ProbeResult> => {
    const { runProbe } = await import('../../kube/probe.ts');
    const client = await connect(settings.namespace);
    return runProbe({ peer: card.peer, targets: findTargets(parts), settings }, { client, runtime });
  };
  // Both checks, and calls that overlap, share one Job.
  let running: Promise<ProbeResult> | undefined;
  const probe = (): Promise<ProbeResult> => {
    running ??= run().finally(() => {
      running = undefined;
    });
    return running;
  };
  return [
    { name: 'Jobs', look: async () => checkJobs(await probe(), findTargets(parts), settings) },
    { name: 'NetworkPolicies', look: () => checkNetworkPolicies(probe(), findTargets(parts), settings) },
  ];
}

function findTargets({ loaded: { config }, roles, servers }: DoctorParts): ProbeTargets {
  const host = ownAddress();
  const allowed = config.jobs.gateway.port;
  const denied = Number(URL.parse(servers.get('orchestrator')?.url ?? '')?.port);
  // A port that nobody could reach anyway would pass for one that a policy closes.
  const isListening = host !== '127.0.0.1' && ['0.0.0.0', '::', host].includes(config.http.host);
  const isMeasurable = isPod() && isListening && allowed > 0 && denied > 0;
  return { gatewayUrl: roles.gatewayUrl?.(), pod: isMeasurable ? { host, allowed, denied } : undefined };
}

async function untestedPolicies(): Promise<string> {
  throw new Ailment(
    'not tested: the test needs a Job, and jobs.host disables Jobs on this node',
    'Make sure that the network plugin enforces them: Flannel of Talos with kubeNetworkPoliciesEnabled, Cilium or Calico.',
  );
}

async function volumes({ node, jobs }: Config): Promise<string> {
  const client = await connect(isPod() ? readPodNamespace() : jobs.namespace);
  const store = async () => checkStoreVolume(await client.read({ resource: 'pods', name: hostname() }), node.dataDir);
  return joinFindings([
    ...(isPod() ? [store()] : []),
    ...(usesKubernetes(jobs) ? [checkStorageClass(client, jobs.storageClass)] : []),
  ]);
}
