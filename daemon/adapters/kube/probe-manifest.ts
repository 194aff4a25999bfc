import { hash } from 'node:crypto';
import * as z from 'zod';
import { JOB_PATHS } from '#roles/ports/runs/jobs.ts';
import {
  AGENT,
  APP_LABELS,
  buildPodMetadata,
  buildRestrictedPodSpec,
  CONTAINER_SECURITY,
  type JobSettings,
} from './job-manifest.ts';

/** What the probe Job of `mindmesh doctor` connects to. */
export interface ProbeTargets {
  /** Undefined without a model. */
  readonly gatewayUrl: string | undefined;
  /** This orchestrator, with a port that the NetworkPolicy of runs allows and a listening one that it denies. */
  readonly pod: { readonly host: string; readonly allowed: number; readonly denied: number } | undefined;
}

/** Each field is `ok`, `timeout` or an error such as `ECONNREFUSED`, and absent if it had no target. */
export const ProbeReportSchema = z.object({ gateway: z.string(), allowed: z.string(), denied: z.string() }).partial();
export type ProbeReport = z.infer<typeof ProbeReportSchema>;

/**
 * Network plugins apply policies to a new Pod a moment late, and until then some allow everything and others nothing.
 * So both connections are retried until they behave as the policy says. One lost packet must not pass for a policy: the
 * denied port has to fail before and after the allowed one is tried.
 */
const SCRIPT = `
const { gatewayUrl, pod } = JSON.parse(process.env.TARGETS);
const connect = (port) => new Promise((resolve) => {
  const socket = require('node:net').connect({ host: pod.host, port, timeout: 1500 });
  const end = (result) => { socket.destroy(); resolve(result); };
  socket.on('connect', () => end('ok')).on('timeout', () => end('timeout')).on('error', ({ code }) => end(code));
});
const askGateway = async () => {
  try {
    const answer = await fetch(gatewayUrl.replace(/[/]$/, '') + '/v1/messages', { method: 'POST', signal: AbortSignal.timeout(4000) });
    const body = await answer.json().catch(() => undefined);
    return answer.status === 401 && body?.type === 'error' ? 'ok' : 'another server answers with HTTP ' + answer.status;
  } catch (error) {
    return error.name === 'TimeoutError' ? 'timeout' : (error.cause?.code ?? error.cause?.message ?? error.message);
  }
};
const tryPorts = async () => {
  if ((await connect(pod.denied)) === 'ok') return { denied: 'ok' };
  return { allowed: await connect(pod.allowed), denied: await connect(pod.denied) };
};
const retry = async (attempt, isSettled) => {
  for (const deadline = Date.now() + 10000; ; await new Promise((resolve) => setTimeout(resolve, 500))) {
    const result = await attempt();
    if (isSettled(result) || Date.now() > deadline) return result;
  }
};
(async () => {
  const gateway = gatewayUrl && (await retry(askGateway, (result) => result === 'ok'));
  const ports = pod && (await retry(tryPorts, ({ allowed, denied }) => denied !== 'ok' && denied !== allowed));
  require('node:fs').writeFileSync('${JOB_PATHS.LEFT_FILE}', JSON.stringify({ gateway, ...ports }));
  process.exit(0);
})();
`;

/** Enough to pull a large image. */
export const PROBE_DEADLINE_S = 900;
/** How long a result is kept for the next call of doctor. */
const RESULT_TTL_S = 300;

/**
 * Returns a Job with the image, limits and restrictions of a run, but without the label by which the controller finds
 * runs. Its deadline and TTL remove it if the node does not. Its name is a hash of the peer and the Pod, so the next
 * call finds it unless the settings have changed.
 */
export function buildProbeManifest(peer: string, targets: ProbeTargets, settings: JobSettings) {
  const labels = { ...APP_LABELS, 'app.kubernetes.io/component': 'doctor' };
  const container = {
    name: AGENT,
    image: settings.image,
    // Runs need both programs.
    command: ['bash', '-c', 'exec node --eval "$0"', SCRIPT],
    env: [{ name: 'TARGETS', value: JSON.stringify(targets) }],
    resources: {
      requests: { cpu: '10m', memory: '32Mi' },
      limits: { cpu: settings.cpuLimit, memory: settings.memoryLimit },
    },
    securityContext: CONTAINER_SECURITY,
    terminationMessagePath: JOB_PATHS.LEFT_FILE,
    terminationMessagePolicy: 'FallbackToLogsOnError',
  };
  const spec = { ...buildRestrictedPodSpec({ trust: 'owner' }, settings), containers: [container] };
  const template = { metadata: buildPodMetadata(labels, settings), spec };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: `mindmesh-doctor-${hash('sha256', JSON.stringify([peer, template])).slice(0, 10)}`, labels },
    spec: {
      backoffLimit: 0,
      activeDeadlineSeconds: PROBE_DEADLINE_S,
      ttlSecondsAfterFinished: RESULT_TTL_S,
      template,
    },
  };
}
