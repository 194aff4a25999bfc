import { CheckFailure } from '#operator/doctor.ts';
import { errorMessage } from '#protocols/errors.ts';
import { findRemedy } from '../../adapters/kube/cluster-errors.ts';
import type { JobProblemDetail } from '../../adapters/kube/job-state.ts';
import type { ProbeResult } from '../../adapters/kube/probe.ts';
import type { ProbeTargets } from '../../adapters/kube/probe-manifest.ts';
import { suggestPolicyEnforcement } from '../../adapters/sandbox/shared/policy-fix.ts';
import type { Config } from '../config/config.ts';

type JobSettings = Pick<Config['jobs'], 'image' | 'namespace'>;

const RETRY_HINT = 'Run `mindmesh doctor` again: it reuses the same Job.';
const JOBS_FIRST_HINT = 'Fix the Jobs check first.';
const DISABLE_HINT = 'If you do not need coding agents, set jobs.host: off.';

/** Uses the probe Job to check whether runs can start. */
export function checkJobs(
  result: ProbeResult,
  { gatewayUrl }: ProbeTargets,
  { image, namespace }: JobSettings,
): string {
  if (result.state === 'starting') {
    throw new CheckFailure(
      `still starting: the probe Job ${namespace}/${result.job} may be pulling ${image}`,
      RETRY_HINT,
      { code: 'job-starting' },
    );
  }
  if (result.state === 'failed') {
    throw new CheckFailure(
      `the probe Job did not run: ${result.problem.message}`,
      `${chooseFix(result.problem, namespace)} ${DISABLE_HINT}`,
    );
  }
  const ran = `a Job with ${image} ran in ${namespace}`;
  if (gatewayUrl === undefined) {
    const fix = `Set model.apiKey or model.baseUrl on the orchestrators. ${DISABLE_HINT}`;
    throw new CheckFailure(`${ran}, but no model is configured, so there is no model gateway`, fix, {
      code: 'no-model',
    });
  }
  const { gateway } = result.report;
  if (gateway === 'ok') return `${ran} and reached the model gateway at ${gatewayUrl}`;
  throw new CheckFailure(
    `${ran}, but did not reach the model gateway at ${gatewayUrl}: ${gateway}`,
    'Set jobs.gateway.url to a Service that targets jobs.gateway.port of the orchestrators, and allow that port and DNS in the NetworkPolicy `runs`.',
  );
}

function chooseFix({ reason, message }: JobProblemDetail, namespace: string): string {
  if (reason === 'image') {
    return 'Build and push the images with `npm run image -- --push NAME:TAG`, and set jobs.image to the agent image. A private registry needs jobs.imagePullSecrets.';
  }
  if (/minimum (cpu|memory) usage per|limit to request ratio/.test(message)) {
    return 'The probe Job requests fewer resources than real runs, which may still work. Try a run, or relax the LimitRange of the namespace.';
  }
  return findRemedy(message, `See \`kubectl get events -n ${namespace}\`.`);
}

/** Uses the probe Job to check whether the cluster enforces NetworkPolicies. */
export async function checkNetworkPolicies(
  probe: Promise<ProbeResult>,
  { pod }: ProbeTargets,
  { namespace }: JobSettings,
): Promise<string> {
  const result = await probe.catch((error: unknown) => {
    throw new CheckFailure(`not tested: ${errorMessage(error)}`, JOBS_FIRST_HINT);
  });
  if (pod === undefined) {
    throw new CheckFailure(
      'not tested, so Jobs may not be isolated: the probe cannot determine this orchestrator’s Pod address and ports',
      'Run `mindmesh doctor` on an orchestrator in a Pod with an IPv4 address, the default http.host and a fixed jobs.gateway.port.',
    );
  }
  if (result.state === 'starting') throw new CheckFailure('not tested: the probe Job is still starting', RETRY_HINT);
  if (result.state === 'failed') throw new CheckFailure('not tested: the probe Job did not run', JOBS_FIRST_HINT);
  const { allowed, denied } = result.report;
  if (denied === 'ok') {
    throw new CheckFailure(
      `not enforced: a Job reached port ${pod.denied} of this orchestrator, so coding agents are not isolated`,
      `${suggestPolicyEnforcement()} Check that the NetworkPolicy \`runs\` exists in ${namespace}.`,
    );
  }
  // Without a model nothing listens on the gateway's port, but a reset also proves that packets arrive.
  if (allowed === 'ok' || (allowed === 'ECONNREFUSED' && denied === 'timeout')) {
    return `enforced: a Job can reach port ${pod.allowed} of this orchestrator, but not port ${pod.denied}`;
  }
  throw new CheckFailure(
    `not tested: a Job cannot even reach the model gateway's port ${pod.allowed} of this orchestrator (${allowed})`,
    'Configure a model, and allow that port in the NetworkPolicy `runs`.',
  );
}
