import { readNumber, readObject, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { compareText } from '#protocols/ids.ts';
import type { ClusterReader } from '#roles/ports/node-tools.ts';
import type { LogQuery } from '#roles/ports/pod-logs.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { formatSelector } from '../selectors.ts';
import { listContainerStatuses } from '../summaries/workloads.ts';
import { type Container, chooseContainer, hasLog, isFailing, listContainers, toLogQuery } from './containers.ts';

export const WORKLOAD_KINDS = ['deployments', 'statefulsets', 'daemonsets', 'replicasets', 'jobs'] as const;

export interface LogTarget {
  readonly namespace: string;
  /** At most one of these three. Default: the whole namespace. */
  readonly pod?: string;
  readonly workload?: { readonly resource: (typeof WORKLOAD_KINDS)[number]; readonly name: string };
  readonly selector?: string;
  readonly container?: string;
  readonly previous: boolean;
  /** Without `container`: reads all of them, instead of the failing one. */
  readonly readsAll: boolean;
  /** Lines before the last ones are wanted. */
  readonly hasUntil: boolean;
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
/** A survey of many workloads reads more Pods, but of each only the end of one log. */
export const MAX_SURVEY_PODS = 60;
export const SURVEY_LINES = 1_000;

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
  const workloads = new Set(scheduled.map(nameWorkload));
  const isSurvey = workloads.size > MAX_PODS || !(target.pod || target.workload || target.selector);
  const [maxPods, maxLogs] = isSurvey ? [MAX_SURVEY_PODS, MAX_SURVEY_PODS] : [MAX_PODS, MAX_LOGS];
  const tailLines = isSurvey && !target.hasUntil ? SURVEY_LINES : undefined;
  const readsAll = target.readsAll && !isSurvey;
  const ranked = rankPods(scheduled, now).map((pod) => selectContainers(pod, { ...target, readsAll }));
  const readable = ranked.map((each) => each.filter((container) => hasLog(container, previous)));
  const withLogs = readable.filter((containers) => containers.length > 0);
  const candidates = withLogs.slice(0, maxPods).flat();
  const read = candidates.slice(0, maxLogs);

  const pods = new Set(read.map(({ pod }) => pod));
  const names = new Set(read.map(({ name }) => name));
  const others = new Set(scheduled.flatMap(listContainers).map(({ name }) => name)).difference(names);
  const restarts = sumBy(read, ({ status }) => readNumber(status, 'restartCount'));
  const withoutLog = scheduled.length - withLogs.length;
  const reason = previous ? 'has restarted' : 'has started';
  const notes = [
    read.length > 0 &&
      `The ${previous ? 'previous ' : ''}log of ${[...names].join(', ')} in ${pods.size > 1 ? `${pods.size} Pods` : [...pods].join()}.`,
    read.length > 0 &&
      tailLines !== undefined &&
      `At most the last ${tailLines} lines of each log were read. Set workload for whole logs.`,
    others.size > 0 && `Other containers: ${[...others].slice(0, MAX_LOGS).join(', ')}.`,
    unscheduled > 0 &&
      `${plural(unscheduled, 'Pod is', 'Pods are')} not scheduled to a node, so there is no log yet. kube_describe shows why.`,
    withoutLog > 0 && `In ${plural(withoutLog, 'Pod')}, no such container ${reason}.`,
    (cut || withLogs.length > maxPods) &&
      `Only ${pods.size} of ${withLogs.length}${cut ? ' or more' : ''} Pods were read, of each workload the unhealthy and new ones. Set pod or selector for others.`,
    candidates.length > maxLogs && `Only ${maxLogs} of ${candidates.length} logs were read. Set container.`,
    restarts > 0 &&
      !previous &&
      `${read.length > 1 ? 'The containers' : 'The container'} restarted ${plural(restarts, 'time')}. Set previous to read the log before the last restart.`,
  ];
  const sources = read.map((container) => ({
    name: joinParts([pods.size > 1 && container.pod, names.size > 1 && container.name], '/'),
    query: { ...toLogQuery(container, namespace, previous), tailLines },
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

/** Takes one Pod of each workload in turn, so that many replicas cannot displace another workload. */
function rankPods(pods: readonly JsonObject[], now: number): JsonObject[] {
  const rank = (pod: JsonObject) => Number(listContainers(pod).some((each) => isFailing(each, now)));
  const readCreation = (pod: JsonObject) => readText(pod, 'metadata.creationTimestamp');
  const sorted = pods.toSorted((a, b) => rank(b) - rank(a) || compareText(readCreation(b), readCreation(a)));
  return [...Map.groupBy(sorted, nameWorkload).values()]
    .flatMap((replicas) => replicas.map((pod, turn) => ({ pod, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ pod }) => pod);
}

/** The ReplicaSets of a Deployment, and the Jobs of a CronJob, differ only in a suffix. */
function nameWorkload(pod: JsonObject): string {
  const owner = readText(readObjects(pod, 'metadata.ownerReferences')[0], 'name');
  const hash = readText(pod, 'metadata.labels.pod-template-hash');
  return hash === '' ? owner.replace(/-\d{8,}$/, '') : owner.slice(0, -hash.length - 1);
}

function selectContainers(pod: JsonObject, { container, readsAll, previous, now }: LogTarget): Container[] {
  const all = listContainers(pod);
  if (container === undefined && readsAll) return all;
  const wanted = container ?? chooseContainer(pod, previous, now)?.name;
  return all.filter(({ name }) => name === wanted);
}
