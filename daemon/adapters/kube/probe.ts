import { setTimeout as delay } from 'node:timers/promises';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { KubeClient } from './client.ts';
import { ignoreKubeStatus } from './cluster-errors.ts';
import type { JobSettings } from './job-manifest.ts';
import { deriveJobState, type JobObjects, type JobProblemDetail } from './job-state.ts';
import { KubeEventSchema, KubeJobSchema, KubePodSchema } from './object-schemas.ts';
import {
  buildProbeManifest,
  PROBE_DEADLINE_S,
  type ProbeReport,
  ProbeReportSchema,
  type ProbeTargets,
} from './probe-manifest.ts';

export interface ProbeOptions {
  readonly peer: string;
  readonly targets: ProbeTargets;
  readonly settings: JobSettings;
}

export interface ProbeParts {
  readonly client: KubeClient;
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic'>;
}

export type ProbeResult =
  | { readonly state: 'starting'; readonly job: string }
  | { readonly state: 'failed'; readonly problem: JobProblemDetail }
  | { readonly state: 'done'; readonly report: ProbeReport };

/** Shorter than the timeout of a check. */
const WAIT_TIMEOUT_MS = 15_000;
const POLL_MS = 500;

/** Starts the probe Job, or resumes the one from an earlier call. Deletes the Job when it has a result. */
export async function runProbe({ peer, targets, settings }: ProbeOptions, parts: ProbeParts): Promise<ProbeResult> {
  const { client, runtime } = parts;
  const deadline = runtime.monotonic() + WAIT_TIMEOUT_MS;
  const manifest = buildProbeManifest(peer, targets, settings);
  const { name } = manifest.metadata;
  await ignoreKubeStatus(409, client.create({ resource: 'jobs' }, manifest));
  const poll = async () => toProbeResult(await readObjects(name, client), settings, runtime.wall());
  let result = await poll();
  while (isTransient(result) && runtime.monotonic() < deadline) {
    await delay(POLL_MS);
    result = await poll();
  }
  if (result.state === 'starting') return result;
  await ignoreKubeStatus(404, client.remove({ resource: 'jobs', name }));
  return result;
}

/** A new namespace refuses Pods until its quota is counted and its service account exists. */
function isTransient(result: ProbeResult): boolean {
  return result.state === 'starting' || (result.state === 'failed' && result.problem.reason === 'unplaceable');
}

async function readObjects(name: string, client: KubeClient): Promise<JobObjects> {
  const job = KubeJobSchema.parse(await client.read({ resource: 'jobs', name }));
  // By uid, because the Pod of an earlier Job of this name may still exist.
  const { uid } = job.metadata;
  const labelSelector = `batch.kubernetes.io/controller-uid=${uid}`;
  const [pod] = await client.list({ resource: 'pods', query: { labelSelector } }, KubePodSchema);
  if (pod !== undefined) return { job, pod };
  const fieldSelector = `involvedObject.uid=${uid},reason=FailedCreate`;
  const refusals = await client.list({ resource: 'events', query: { fieldSelector } }, KubeEventSchema);
  return { job, refusal: refusals.at(-1)?.message };
}

function toProbeResult(objects: JobObjects, settings: JobSettings, now: number): ProbeResult {
  const exit = objects.pod?.status.containerStatuses[0]?.state.terminated;
  if (exit?.exitCode === 0 && exit.message) {
    return { state: 'done', report: ProbeReportSchema.parse(JSON.parse(exit.message)) };
  }
  const { state, problem } = deriveJobState(objects, { now, settings });
  if (state === 'succeeded') return failure('lost', 'the probe Pod reported no result');
  if (problem === undefined) return { state: 'starting', job: objects.job.metadata.name };
  if (problem.reason === 'deadline')
    return failure('deadline', `the probe Job did not start within ${PROBE_DEADLINE_S / 60} minutes`);
  if (problem.reason !== 'exit') return { state: 'failed', problem };
  return failure(
    'image',
    `the image ${settings.image} cannot run Node.js: ${exit?.message?.trim() ?? `exit code ${exit?.exitCode}`}`,
  );
}

function failure(reason: JobProblemDetail['reason'], message: string): ProbeResult {
  return { state: 'failed', problem: { reason, message } };
}
