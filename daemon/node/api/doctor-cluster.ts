import { hostname } from 'node:os';
import { CheckFailure, type DoctorCheck } from '#operator/doctor.ts';
import type { RoleName } from '#protocols/names.ts';
import type { KubeClient } from '../../adapters/kube/client.ts';
import { isPod, readPodNamespace } from '../../adapters/kube/is-pod.ts';
import type { ProbeResult } from '../../adapters/kube/probe.ts';
import type { ProbeTargets } from '../../adapters/kube/probe-manifest.ts';
import { suggestPolicyEnforcement } from '../../adapters/sandbox/shared/policy-fix.ts';
import type { Config } from '../config/config.ts';
import type { HealthParts } from '../health/parts.ts';
import { usesKubernetes } from '../runs/kube.ts';
import { findOwnAddress } from '../runs/model-gateway.ts';
import { checkJobs, checkNetworkPolicies } from './doctor-jobs.ts';
import { checkMetrics } from './doctor-metrics.ts';
import { checkStorageClass, checkStoreVolume, joinFindings } from './doctor-volumes.ts';

export interface DoctorParts extends HealthParts {
  readonly servers: ReadonlyMap<RoleName, { readonly url: string | undefined }>;
}

/** Returns the checks of an orchestrator that is a Pod, or starts Jobs, or both. */
export function buildClusterChecks(parts: DoctorParts): readonly DoctorCheck[] {
  const { config } = parts.loaded;
  const hasJobs = usesKubernetes(config.jobs);
  if (parts.roles.runs === undefined || !(hasJobs || isPod())) return [];
  const warningChecks: readonly DoctorCheck[] = [
    ...(hasJobs ? buildProbeChecks(parts) : [{ name: 'NetworkPolicies', run: reportUntestedPolicies }]),
    { name: 'volumes', run: () => checkVolumes(config) },
    ...(isPod() ? [{ name: 'metrics', run: async () => checkMetrics(await connect(readPodNamespace())) }] : []),
  ];
  return [
    ...(hasJobs ? [{ name: 'Kubernetes', run: () => checkKubernetes(config) }] : []),
    ...warningChecks.map((check) => ({ ...check, isWarning: true })),
  ];
}

async function connect(namespace: string): Promise<KubeClient> {
  const { findCluster } = await import('../../adapters/kube/find-cluster.ts');
  const { KubeClient } = await import('../../adapters/kube/client.ts');
  return new KubeClient({ namespace }, { config: findCluster() });
}

async function checkKubernetes({ jobs }: Config): Promise<string> {
  const client = await connect(jobs.namespace);
  for (const resource of ['jobs', 'pods', 'docsruns'] as const) await client.read({ resource, query: { limit: '1' } });
  return `reachable, with access to the namespace ${jobs.namespace}`;
}

function buildProbeChecks(parts: DoctorParts): readonly DoctorCheck[] {
  const { jobs: settings } = parts.loaded.config;
  const { card, runtime } = parts.core;
  const run = async (): Promise<ProbeResult> => {
    const { runProbe } = await import('../../adapters/kube/probe.ts');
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
    { name: 'Jobs', run: async () => checkJobs(await probe(), findTargets(parts), settings) },
    { name: 'NetworkPolicies', run: () => checkNetworkPolicies(probe(), findTargets(parts), settings) },
  ];
}

function findTargets({ loaded: { config }, roles, servers }: DoctorParts): ProbeTargets {
  const host = findOwnAddress();
  const allowed = config.jobs.gateway.port;
  const denied = Number(URL.parse(servers.get('orchestrator')?.url ?? '')?.port);
  // A port that is unreachable anyway would be mistaken for one that a policy blocks.
  const isListening = host !== '127.0.0.1' && ['0.0.0.0', '::', host].includes(config.http.host);
  const isMeasurable = isPod() && isListening && allowed > 0 && denied > 0;
  return { gatewayUrl: roles.gatewayUrl?.(), pod: isMeasurable ? { host, allowed, denied } : undefined };
}

async function reportUntestedPolicies(): Promise<string> {
  throw new CheckFailure(
    'not tested: the test needs a Job, and jobs.host disables Jobs on this node',
    `Ignore this if the cluster enforces them. ${suggestPolicyEnforcement()}`,
  );
}

async function checkVolumes({ node, jobs }: Config): Promise<string> {
  const client = await connect(isPod() ? readPodNamespace() : jobs.namespace);
  const checkStore = async () =>
    checkStoreVolume(await client.read({ resource: 'pods', name: hostname() }), node.dataDir);
  return joinFindings([
    ...(isPod() ? [checkStore()] : []),
    ...(usesKubernetes(jobs) ? [checkStorageClass(client, jobs.storageClass)] : []),
  ]);
}
