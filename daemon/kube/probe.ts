import { setTimeout as delay } from 'node:timers/promises';
import type { Runtime } from '../../roles/ports/runtime.ts';
import type { KubeClient } from './client.ts';
import type { JobSettings } from './job-manifest.ts';
import { type JobObjects, jobStateOf, type Problem } from './job-state.ts';
import {
  PROBE_DEADLINE_S,
  type ProbeReport,
  ProbeReportSchema,
  type ProbeTargets,
  probeManifest,
} from './probe-manifest.ts';
import { isRefusal } from './refusals.ts';
import { SeenEventSchema, SeenJobObjectSchema, SeenPodSchema } from './seen-objects.ts';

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
  | { readonly state: 'failed'; readonly problem: Problem }
  | { readonly state: 'done'; readonly report: ProbeReport };

/** Shorter than the limit of a check. */
const WAIT_MS = 15_000;
const POLL_MS = 500;

/** Starts the probe Job, or continues with that of an earlier call. Deletes it once it has a result. */
export async function runProbe({ peer, targets, settings }: ProbeOptions, parts: ProbeParts): Promise<ProbeResult> {
  const { client, runtime } = parts;
  const deadline = runtime.monotonic() + WAIT_MS;
  const manifest = probeManifest(peer, targets, settings);
  const { name } = manifest.metadata;
  await client.create({ resource: 'jobs' }, manifest).catch((error: unknown) => {
    if (!isRefusal(error, 409)) throw error;
  });
  const look = async () => interpret(await readObjects(name, client), settings, runtime.wall());
  let result = await look();
  while (mayChange(result) && runtime.monotonic() < deadline) {
    await delay(POLL_MS);
    result = await look();
  }
  if (result.state === 'starting') return result;
  await client.remove({ resource: 'jobs', name }).catch((error: unknown) => {
    if (!isRefusal(error, 404)) throw error;
  });
  return result;
}

/** A new namespace refuses Pods until its quota is counted and its service account exists. */
function mayChange(result: ProbeResult): boolean {
  return result.state === 'starting' || (result.state === 'failed' && result.problem.reason === 'unplaceable');
}

async function readObjects(name: string, client: KubeClient): Promise<JobObjects> {
  const job = SeenJobObjectSchema.parse(await client.read({ resource: 'jobs', name }));
  // By uid, because the Pod of an earlier Job of this name may still exist.
  const { uid } = job.metadata;
  const labelSelector = `batch.kubernetes.io/controller-uid=${uid}`;
  const [pod] = await client.list({ resource: 'pods', query: { labelSelector } }, SeenPodSchema);
  if (pod !== undefined) return { job, pod };
  const fieldSelector = `involvedObject.uid=${uid},reason=FailedCreate`;
  const refusals = await client.list({ resource: 'events', query: { fieldSelector } }, SeenEventSchema);
  return { job, refusal: refusals.at(-1)?.message };
}

function interpret(objects: JobObjects, settings: JobSettings, now: number): ProbeResult {
  const exit = objects.pod?.status.containerStatuses[0]?.state.terminated;
  if (exit?.exitCode === 0 && exit.message) {
    return { state: 'done', report: ProbeReportSchema.parse(JSON.parse(exit.message)) };
  }
  const { state, problem } = jobStateOf(objects, { now, settings });
  if (state === 'succeeded') return failure('lost', 'its Pod left no result');
  if (problem === undefined) return { state: 'starting', job: objects.job.metadata.name };
  if (problem.reason === 'deadline') return failure('deadline', `it did not start in ${PROBE_DEADLINE_S / 60} minutes`);
  if (problem.reason !== 'exit') return { state: 'failed', problem };
  return failure(
    'image',
    `${settings.image} cannot run node: ${exit?.message?.trim() ?? `exit code ${exit?.exitCode}`}`,
  );
}

function failure(reason: Problem['reason'], message: string): ProbeResult {
  return { state: 'failed', problem: { reason, message } };
}
