import { readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { hasCode } from '#protocols/errors.ts';
import type { ClusterReader } from '#roles/ports/node-tools.ts';
import { joinParts } from '../context/tools/node-tool.ts';
import { parseQuantity } from './summaries/capacity.ts';
import { readName } from './summaries/summary.ts';
import { listContainers } from './summaries/workloads.ts';

/** https://kubernetes.io/docs/tasks/debug/debug-cluster/resource-metrics-pipeline/#metrics-api */
export interface Usage {
  /** PodMetrics or NodeMetrics. */
  readonly items: readonly JsonObject[];
  /** A trusted sentence that says why there are none. */
  readonly unread?: string;
}

const RESOURCES = ['cpu', 'memory'] as const;
type Resource = (typeof RESOURCES)[number];

const NEAR_LIMIT = 0.9;
/** An overloaded metrics server must not delay the objects. */
const TIMEOUT_MS = 3_000;
const REASONS: Readonly<Record<string, string>> = {
  403: 'reading metrics.k8s.io is forbidden. An operator must update or bind the role mindmesh-cluster-reader',
  404: 'the cluster has no metrics API. An operator can install metrics-server',
};

/** Reads the current use of CPU and memory. Does not throw if Kubernetes refuses or fails. */
export async function loadUsage(
  namespace: string | undefined,
  cluster: ClusterReader,
  signal: AbortSignal,
  resource: 'podmetrics' | 'nodemetrics' = 'podmetrics',
): Promise<Usage> {
  try {
    return await cluster.list({ resource, namespace }, cluster.withDeadline(signal, TIMEOUT_MS));
  } catch (error) {
    if (!hasCode(error, 'tool-failed')) throw error;
    const reason = REASONS[readText(error.cause, 'facts.status')] ?? 'the request to metrics.k8s.io failed';
    return { items: [], unread: `The use of CPU and memory is unknown: ${reason}.` };
  }
}

/** The leads look up every Pod of a cluster, several times. */
const INDEXES = new WeakMap<Usage, Map<string, JsonObject>>();

function findMetrics(object: JsonObject, usage: Usage): JsonObject | undefined {
  const toKey = (each: JsonObject) => `${readText(each, 'metadata.namespace')}/${readName(each)}`;
  const index = INDEXES.getOrInsertComputed(usage, () => new Map(usage.items.map((item) => [toKey(item), item])));
  return index.get(toKey(object));
}

/** What is missing is 0. */
function readAmount(object: JsonObject | undefined, path: string, resource: Resource): number {
  return parseQuantity(readText(object, `${path}.${resource}`)) || 0;
}

/** `cpu 250m`, `memory 64Mi (50% of allocatable 128Mi)` */
function formatAmount(resource: Resource, amount: number, bounds: Readonly<Record<string, number>> = {}): string {
  const format = (value: number) =>
    resource === 'cpu' ? `${Math.round(value * 1_000)}m` : `${Math.round(value / 2 ** 20)}Mi`;
  const shares = joinParts(
    Object.entries(bounds).map(
      ([name, bound]) => bound > 0 && `${Math.round((100 * amount) / bound)}% of ${name} ${format(bound)}`,
    ),
  );
  return `${resource} ${format(amount)}${shares && ` (${shares})`}`;
}

function listUses(pod: JsonObject, usage: Usage): { text: string; isNearLimit: boolean }[] {
  return readObjects(findMetrics(pod, usage), 'containers').flatMap((measured) => {
    const container = listContainers(pod).find(({ name }) => name === measured.name);
    return RESOURCES.map((resource) => {
      const used = readAmount(measured, 'usage', resource);
      const request = readAmount(container, 'resources.requests', resource);
      const limit = readAmount(container, 'resources.limits', resource);
      return {
        text: `container ${measured.name} uses ${formatAmount(resource, used, { request, limit })}`,
        isNearLimit: limit > 0 && used >= NEAR_LIMIT * limit,
      };
    });
  });
}

/** Returns a line for each container and resource, with its request and limit. */
export function formatPodUsage(pod: JsonObject, usage: Usage): string[] {
  return listUses(pod, usage).map(({ text }) => text);
}

/** Returns those lines of `formatPodUsage` that are at 90% of a limit or above. */
export function listNearLimits(pod: JsonObject, usage: Usage): string[] {
  return listUses(pod, usage).flatMap(({ text, isNearLimit }) => (isNearLimit ? text : []));
}

/** The use of a whole Pod or node, or nothing if it was not measured. */
export function formatTotalUsage(object: JsonObject, usage: Usage): string {
  const metrics = findMetrics(object, usage);
  return metrics ? `uses ${formatSums(object, [metrics, ...readObjects(metrics, 'containers')], 'usage')}` : '';
}

/** @param pods those of the node that have not ended */
export function formatReserved(node: JsonObject, pods: readonly JsonObject[]): string {
  const sum = (field: string) => formatSums(node, pods.flatMap(listContainers), `resources.${field}`);
  return `runs ${plural(pods.length, 'Pod')} in the readable namespaces, with requests of ${sum('requests')} and limits of ${sum('limits')}`;
}

function formatSums(owner: JsonObject, parts: readonly JsonObject[], path: string): string {
  return joinParts(
    RESOURCES.map((resource) => {
      const total = sumBy(parts, (part) => readAmount(part, path, resource));
      return formatAmount(resource, total, { allocatable: readAmount(owner, 'status.allocatable', resource) });
    }),
  );
}
