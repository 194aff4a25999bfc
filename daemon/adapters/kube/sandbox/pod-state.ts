import * as z from 'zod';
import { truncate } from '#lib/truncate.ts';
import type { PodLoss } from '../../sandbox/shared/pods.ts';
import { KubePodSchema } from '../object-schemas.ts';

const state = z
  .object({
    waiting: z.object({ reason: z.string().default(''), message: z.string().default('') }).optional(),
    running: z.object({}).optional(),
    terminated: z
      .object({ exitCode: z.int(), reason: z.string().default(''), message: z.string().default('') })
      .optional(),
  })
  .default({});
const container = z.object({
  name: z.string(),
  image: z.string().default(''),
  imageID: z.string().default(''),
  state,
  lastState: state,
});
type Container = z.infer<typeof container>;

export const SandboxPodSchema = KubePodSchema.extend({
  status: KubePodSchema.shape.status
    .unwrap()
    .extend({
      containerStatuses: z.array(container).default([]),
      initContainerStatuses: z.array(container).default([]),
    })
    .prefault({}),
});
export type SandboxPodObject = z.infer<typeof SandboxPodSchema>;

/** Why a Pod has not started yet. */
export interface PodWait {
  readonly problem: string;
  readonly fix: string;
  readonly cause?: 'image' | 'capacity';
}

const IMAGE_FAILURE = /Image|RegistryUnavailable/;
const MAX_LOG_CHARS = 300;

export function explainWait({ status }: SandboxPodObject): PodWait {
  const containers = [...status.initContainerStatuses, ...status.containerStatuses];
  const unpulled = containers.find((each) => IMAGE_FAILURE.test(each.state.waiting?.reason ?? ''));
  if (unpulled !== undefined) {
    const { reason, message } = unpulled.state.waiting ?? {};
    const key = /^(?:directories|helper)$/.test(unpulled.name) ? 'sandbox.jobs.helperImage' : '`.mindmesh.yaml`';
    return {
      problem: `the image ${unpulled.image} cannot be pulled (${shorten(message || reason)})`,
      fix: `Correct its name in ${key}, or set sandbox.jobs.imagePullSecrets or sandbox.jobs.mirror.`,
      cause: 'image',
    };
  }
  const scheduled = status.conditions.find(({ type }) => type === 'PodScheduled');
  if (scheduled?.status === 'False') {
    return {
      problem: `the cluster cannot schedule the Pod (${shorten(scheduled.message)})`,
      fix: 'Add capacity, lower sandbox.disk, or change nodeSelector, tolerations or the requests in sandbox.jobs.',
      cause: 'capacity',
    };
  }
  const waiting = containers.map((each) => each.state.waiting).find((each) => each?.message);
  return {
    problem: `the Pod did not start in time${waiting ? ` (${shorten(waiting.message)})` : ''}`,
    fix: 'Check the events in the namespace of the sandboxes. If the image is large, raise sandbox.time.',
  };
}

/** Returns undefined for a Pod that works, or is still starting. */
export function explainLoss(pod: SandboxPodObject | undefined): PodLoss | undefined {
  if (pod === undefined) return { problem: 'the Pod was deleted' };
  const { conditions, message, reason, phase, containerStatuses, initContainerStatuses } = pod.status;
  const disruption = conditions.find(({ type, status }) => type === 'DisruptionTarget' && status === 'True');
  if (disruption !== undefined || reason === 'Evicted')
    return { problem: `the Pod was evicted (${shorten(message || disruption?.message)})` };
  if (pod.metadata.deletionTimestamp !== undefined) return { problem: 'the Pod was deleted' };
  const [tests] = containerStatuses;
  const end = tests?.state.terminated;
  if (end?.reason === 'OOMKilled') return { problem: 'the Pod exceeded its memory limit', isOutOfMemory: true };
  if (tests !== undefined && end !== undefined) return { problem: `the image ${tests.image} ${describeExit(tests)}` };
  const failed = initContainerStatuses.find((each) => {
    const exit = each.state.terminated ?? each.lastState.terminated;
    return exit !== undefined && (each.name !== 'directories' || exit.exitCode !== 0);
  });
  if (failed?.name.startsWith('service-'))
    return { problem: `the service ${failed.image} ${describeExit(failed)}`, isService: true };
  if (failed !== undefined) return { problem: `the helper ${failed.image} ${describeExit(failed)}` };
  return phase === 'Failed' ? { problem: `the Pod failed (${shorten(message || reason)})` } : undefined;
}

function describeExit({ state, lastState }: Container): string {
  const { exitCode, reason, message = '' } = state.terminated ?? lastState.terminated ?? {};
  if (reason === 'OOMKilled') return 'exceeded its memory limit';
  const log = message.replaceAll(/\s+/g, ' ').trim().slice(-MAX_LOG_CHARS);
  return `exited with code ${exitCode}${log && ` (${log})`}`;
}

function shorten(text = ''): string {
  return truncate(text.replaceAll(/\s+/g, ' ').trim(), MAX_LOG_CHARS);
}
