import { readNumber, readObject, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { HOUR_MS } from '#protocols/time.ts';
import type { LogQuery } from '#roles/ports/pod-logs.ts';
import { listContainerStatuses } from '../summaries/workloads.ts';

export interface Container {
  readonly pod: string;
  readonly name: string;
  readonly status: JsonObject | undefined;
  /** Its current run has ended with an error. */
  readonly hasFailed: boolean;
  /** It has failed, or should be ready and is not. */
  readonly isDown: boolean;
  /** When its last failed or restarted run ended, or 0. */
  readonly failedAt: number;
}

/** An older restart says nothing about what happens now. */
const RECENT_MS = HOUR_MS;

export function listContainers(pod: JsonObject): Container[] {
  const statuses = listContainerStatuses(pod);
  return ['initContainers', 'containers', 'ephemeralContainers']
    .flatMap((field) => readObjects(pod, `spec.${field}`))
    .map(({ name, restartPolicy }) => {
      const status = statuses.find((each) => each.name === name);
      // Kubernetes stops a sidecar when its Pod ends, so that exit code is no failure.
      const isStopped = restartPolicy === 'Always' && readText(pod, 'status.phase') === 'Failed';
      const hasFailed = readNumber(status, 'state.terminated.exitCode') !== 0 && !isStopped;
      const hasEnded = 'terminated' in readObject(status, 'state');
      return {
        pod: readText(pod, 'metadata.name'),
        name: String(name),
        status,
        hasFailed,
        isDown: hasFailed || (status !== undefined && status.ready !== true && !hasEnded),
        failedAt: Date.parse(readText(status, `${hasFailed ? 'state' : 'lastState'}.terminated.finishedAt`)) || 0,
      };
    });
}

/** Returns the container that failed last, preferring those that are still down, or else the default one. */
export function chooseContainer(pod: JsonObject, previous: boolean, now: number): Container | undefined {
  const all = listContainers(pod);
  const [failing] = all
    .filter((each) => hasLog(each, previous) && (previous || isFailing(each, now)))
    .sort((a, b) => Number(b.isDown) - Number(a.isDown) || b.failedAt - a.failedAt);
  const wanted =
    readObject(pod, 'metadata.annotations')['kubectl.kubernetes.io/default-container'] ??
    readObjects(pod, 'spec.containers')[0]?.name;
  return failing ?? all.find(({ name }) => name === wanted);
}

export function isFailing(container: Container, now: number): boolean {
  return container.isDown || hasFailedRecently(container, now);
}

export function hasFailedRecently({ failedAt }: Container, now: number): boolean {
  return now - failedAt < RECENT_MS;
}

/** For a container that waits for its restart, the kubelet serves the last run as both logs. */
export function hasLog({ status, hasFailed }: Container, previous: boolean): boolean {
  const hasEnded =
    hasFailed || readNumber(status, 'restartCount') > 0 || 'terminated' in readObject(status, 'lastState');
  return hasEnded || !(previous || 'waiting' in readObject(status, 'state'));
}

/** Until a failed container restarts, its crash is in the current log, and the kubelet may have deleted the one before. */
export function toLogQuery({ pod, name, hasFailed }: Container, namespace: string, previous: boolean): LogQuery {
  return { namespace, pod, container: name, previous: previous && !hasFailed };
}
