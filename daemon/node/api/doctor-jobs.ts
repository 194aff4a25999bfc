import { messageOf } from '../../../protocols/errors.ts';
import { Ailment } from '../../../roles/operator/doctor.ts';
import type { Config } from '../../config/config.ts';
import type { Problem } from '../../kube/job-state.ts';
import type { ProbeResult } from '../../kube/probe.ts';
import type { ProbeTargets } from '../../kube/probe-manifest.ts';
import { remedyFor } from '../../kube/refusals.ts';

type Settings = Pick<Config['jobs'], 'image' | 'namespace'>;

const AGAIN = 'Run `mindmesh doctor` again: it reuses the same Job.';
const JOBS_FIRST = 'Fix the Jobs check first.';
const OR_OFF = 'If you need no coding agents, set jobs.host: off.';

/** Judges by the probe Job whether runs can start. */
export function checkJobs(result: ProbeResult, { gatewayUrl }: ProbeTargets, { image, namespace }: Settings): string {
  if (result.state === 'starting') {
    throw new Ailment(`still starting: the Job ${namespace}/${result.job}, which may have to pull ${image}`, AGAIN);
  }
  if (result.state === 'failed') {
    throw new Ailment(
      `a Job did not run: ${result.problem.message}`,
      `${chooseFix(result.problem, namespace)} ${OR_OFF}`,
    );
  }
  const ran = `a Job with ${image} ran in ${namespace}`;
  if (gatewayUrl === undefined) {
    const fix = `Give the orchestrators model.apiKey or model.baseUrl. ${OR_OFF}`;
    throw new Ailment(`${ran}, but no model is configured, so there is no model gateway`, fix);
  }
  const { gateway } = result.report;
  if (gateway === 'ok') return `${ran} and reached the model gateway at ${gatewayUrl}`;
  throw new Ailment(
    `${ran}, but did not reach the model gateway at ${gatewayUrl}: ${gateway}`,
    'Set jobs.gateway.url to a Service that targets jobs.gateway.port of the orchestrators, and allow that port and DNS in the NetworkPolicy `runs`.',
  );
}

function chooseFix({ reason, message }: Problem, namespace: string): string {
  if (reason === 'image') {
    return 'Build and push the images with `npm run image -- --push NAME:TAG`, and set jobs.image to that of the agent. A private registry needs jobs.imagePullSecrets.';
  }
  if (/minimum (cpu|memory) usage per|limit to request ratio/.test(message)) {
    return 'This Job requests less than runs do, so they may work: try one, or relax the LimitRange of the namespace.';
  }
  return remedyFor(message, `See \`kubectl get events -n ${namespace}\`.`);
}

/** Judges by the probe Job whether the cluster enforces NetworkPolicies. */
export async function checkNetworkPolicies(
  probe: Promise<ProbeResult>,
  { pod }: ProbeTargets,
  { namespace }: Settings,
): Promise<string> {
  const result = await probe.catch((error: unknown) => {
    throw new Ailment(`not tested: ${messageOf(error)}`, JOBS_FIRST);
  });
  if (pod === undefined) {
    throw new Ailment(
      'not tested: this orchestrator has no Pod ports that a Job could probe',
      'Run it on an orchestrator in a Pod with an IPv4 address, the default http.host and a fixed jobs.gateway.port.',
    );
  }
  if (result.state === 'starting') throw new Ailment('not tested: the probe Job is still starting', AGAIN);
  if (result.state === 'failed') throw new Ailment('not tested: the probe Job did not run', JOBS_FIRST);
  const { allowed, denied } = result.report;
  if (denied === 'ok') {
    throw new Ailment(
      `not enforced: a Job reached port ${pod.denied} of this orchestrator, so coding agents are not isolated`,
      `Check that the NetworkPolicy \`runs\` exists in ${namespace}, and that the network plugin enforces it: on Talos set kubeNetworkPoliciesEnabled: true for Flannel, or use Cilium or Calico.`,
    );
  }
  // Without a model nothing listens on the gateway's port, but its reset shows as well that packets arrive.
  if (allowed === 'ok' || (allowed === 'ECONNREFUSED' && denied === 'timeout')) {
    return `enforced: a Job can reach port ${pod.allowed} of this orchestrator, but not port ${pod.denied}`;
  }
  throw new Ailment(
    `not tested: a Job cannot even reach the model gateway's port ${pod.allowed} of this orchestrator (${allowed})`,
    'Configure a model, and allow that port in the NetworkPolicy `runs`.',
  );
}
