import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { compareText } from '#protocols/ids.ts';
import type { ClusterReader } from '#roles/ports/node-tools.ts';
import type { LogQuery } from '#roles/ports/pod-logs.ts';
import { readNumber, readObject, readText } from '../../fields.ts';
import { joinParts } from '../../node-tool.ts';
import { formatSelector } from '../selectors.ts';
import { listContainerStatuses } from '../summaries/workloads.ts';
import { type Container, chooseContainer, hasLog, isFailing, listContainers, toLogQuery } from './containers.ts';

export const WORKLOAD_KINDS = ['deployments', 'statefulsets', 'daemonsets', 'replicasets', 'jobs'] as const;

export interface LogTarget {
  readonly namespace: string;
  /** Exactly one of these three. */
  readonly pod?: string;
  readonly workload?: { readonly resource: (typeof WORKLOAD_KINDS)[number]; readonly name: string };
  readonly selector?: string;
  readonly container?: string;
  readonly previous: boolean;
  /** Without `container`: reads all of them, instead of the failing one. */
  readonly readsAll: boolean;
  readonly now: number;
}

/** The log of one container. */
export interface LogSource {
  /** As much of `pod/container` as tells the logs of a call apart. */
  readonly name: string;
  readonly query: LogQuery;
}

export const MAX_PODS = 10;
const MAX_LOGS = 30;

/** Selects the logs to read, and returns notes on the others. */
export async function findSources(
  target: LogTarget,
  cluster: Pick<ClusterReader, 'get' | 'list'>,
  signal: AbortSignal,
): Promise<{ readonly sources: readonly LogSource[]; readonly notes: readonly string[] }> {
  const { namespace, previous, now } = target;
  const { items, cut } = await listPods(target, cluster, signal);
  if (items.length === 0) return { sources: [], notes: ['No Pod matches. The logs of deleted Pods are not kept.'] };
  const scheduled = items.filter(hasNode);
  const unscheduled = items.length - scheduled.length;
  const ranked = scheduled.toSorted((a, b) => comparePods(a, b, now)).map((pod) => selectContainers(pod, target));
  const readable = ranked.map((each) => each.filter((container) => hasLog(container, previous)));
  const withLogs = readable.filter((containers) => containers.length > 0);
  const candidates = withLogs.slice(0, MAX_PODS).flat();
  const read = candidates.slice(0, MAX_LOGS);

  const pods = new Set(read.map(({ pod }) => pod));
  const names = new Set(read.map(({ name }) => name));
  const others = new Set(scheduled.flatMap(listContainers).map(({ name }) => name)).difference(names);
  const restarts = sumBy(read, ({ status }) => readNumber(status, 'restartCount'));
  const withoutLog = scheduled.length - withLogs.length;
  const reason = previous ? 'has restarted' : 'has started';
  const notes = [
    read.length > 0 &&
      `The ${previous ? 'previous ' : ''}log of ${[...names].join(', ')} in ${pods.size > 1 ? `${pods.size} Pods` : [...pods].join()}.`,
    others.size > 0 && `Other containers: ${[...others].slice(0, MAX_LOGS).join(', ')}.`,
    unscheduled > 0 &&
      `${plural(unscheduled, 'Pod is', 'Pods are')} not scheduled to a node, so there is no log yet. kube_describe shows why.`,
    withoutLog > 0 && `In ${plural(withoutLog, 'Pod')}, no such container ${reason}.`,
    (cut || withLogs.length > MAX_PODS) &&
      `Only ${MAX_PODS} of ${withLogs.length}${cut ? ' or more' : ''} Pods were read, unhealthy and new ones first. Set pod or selector for others.`,
    candidates.length > MAX_LOGS && `Only ${MAX_LOGS} of ${candidates.length} logs were read. Set container.`,
    restarts > 0 &&
      !previous &&
      `${read.length > 1 ? 'The containers' : 'The container'} restarted ${plural(restarts, 'time')}. Set previous to read the log before the last restart.`,
  ];
  const sources = read.map((container) => ({
    name: joinParts([pods.size > 1 && container.pod, names.size > 1 && container.name], '/'),
    query: toLogQuery(container, namespace, previous),
  }));
  return { sources, notes: notes.filter((note) => note !== false) };
}

async function listPods(
  { namespace, pod, workload, selector }: LogTarget,
  cluster: Pick<ClusterReader, 'get' | 'list'>,
  signal: AbortSignal,
) {
  if (pod) return { items: [await cluster.get({ resource: 'pods', namespace, name: pod }, signal)], cut: false };
  const labelSelector = workload
    ? formatSelector(readObject(await cluster.get({ ...workload, namespace }, signal), 'spec.selector'))
    : selector;
  return await cluster.list({ resource: 'pods', namespace, labelSelector }, signal);
}

function hasNode(pod: JsonObject): boolean {
  return readText(pod, 'spec.nodeName') !== '' || listContainerStatuses(pod).length > 0;
}

function comparePods(a: JsonObject, b: JsonObject, now: number): number {
  const rank = (pod: JsonObject) => Number(listContainers(pod).some((each) => isFailing(each, now)));
  const readCreation = (pod: JsonObject) => readText(pod, 'metadata.creationTimestamp');
  return rank(b) - rank(a) || compareText(readCreation(b), readCreation(a));
}

function selectContainers(pod: JsonObject, { container, readsAll, previous, now }: LogTarget): Container[] {
  const all = listContainers(pod);
  if (container === undefined && readsAll) return all;
  const wanted = container ?? chooseContainer(pod, previous, now)?.name;
  return all.filter(({ name }) => name === wanted);
}
