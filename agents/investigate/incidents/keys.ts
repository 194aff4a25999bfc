import type { MeshEvent } from '#protocols/events/event.ts';
import { DEFAULT_CLUSTER_LABEL } from '#protocols/events/event-constants.ts';
import { compareText, computeDigest } from '#protocols/ids.ts';
import type { Alert } from '#roles/policy/alerts.ts';
import {
  LINK_LABELS,
  listAlertClusters,
  listResolvedAlerts,
  listStartedAlerts,
  readAlertLabels,
  readSeverity,
} from '#roles/policy/alerts.ts';
import { isExporter, OBJECT_LABELS, WORKLOAD_LABELS } from './labels.ts';

/** What related alerts may share, the strongest link first. */
export const LINKS = ['name', 'workload', 'node', 'namespace'] as const;

/** `alert` and `resolved` stand for all labels of an alert, except those that differ between the Pods of a workload. */
export type KeyKind = 'cluster' | (typeof LINKS)[number] | 'alert' | 'resolved';

export type Labels = ReadonlyMap<string, readonly string[]>;

/** Keeps the record small. */
const MAX_LINKS = 120;

/**
 * The alerts of a dead node and of its workloads, which have no label in common and arrive in any order. They link like
 * one name: https://github.com/kubernetes-monitoring/kubernetes-mixin/tree/master/alerts
 */
const UNAVAILABLE =
  /^(?:Kube\w*(?:NotReady|Unreachable|Down|ReplicasMismatch|RolloutStuck|Scheduled|HealthyPods|Overcommit)|(?:Target|Node|Instance|etcdMembers)Down)$/;

/** These differ between the Pods of one workload. */
export const REPLICA_LABEL = /^(?:exported_)?(?:pod|pod_ip|uid|id|container_id|instance|node|host|hostname|job_name)$/;

/** The end of a Pod's name: the hash of a ReplicaSet or the time of a Job, then a random suffix or an ordinal. */
const POD_SUFFIX = /(?:-(?:[b-df-hj-np-tv-xz]{6,10}|(?=[a-z]*\d)[a-z\d]{4,10}))?-(?:\d+|[a-z\d]{5})$/;

/** Returns `KIND:HASH` for everything that the changes of a notification are about. The first key is its cluster. */
export function listAlertKeys(event: MeshEvent, clusterLabel = DEFAULT_CLUSTER_LABEL): string[] {
  const started = listStartedAlerts(event).map((alert) => toLabels(alert, event));
  const keys = [
    toKey('cluster', listAlertClusters(event, clusterLabel).join()),
    ...[...new Set(started.flatMap(listLinks))].slice(0, MAX_LINKS),
    ...toKeys('alert', started.map(formatIdentity)),
    ...listResolvedAlerts(event).map((alert) => toKey('resolved', formatIdentity(toLabels(alert, event)))),
  ];
  return [...new Set(keys)];
}

/** Returns the hashes of one kind. Those of `alert` and `resolved` are equal for one alert. */
export function listHashes({ keys }: { readonly keys: readonly string[] }, kind: KeyKind): string[] {
  return keys.filter((key) => isKind(key, kind)).map((key) => key.slice(kind.length + 1));
}

export function toLabels({ id, labels }: Alert, event: MeshEvent): Labels {
  const differing = id === undefined ? [...readAlertLabels(event)].filter(([name]) => !LINK_LABELS.includes(name)) : [];
  return new Map([...Object.entries(labels).map(([name, value]) => [name, [value]] as const), ...differing]);
}

function listLinks(labels: Labels): string[] {
  const names = (labels.get('alertname') ?? []).filter(Boolean);
  const namespaces = listNamespaces(labels);
  // Equal names in different namespaces are different workloads.
  const scopes = namespaces.length > 0 ? namespaces : [''];
  return [
    ...toKeys(
      'name',
      names.map((name) => (UNAVAILABLE.test(name) ? 'unavailable' : name)),
    ),
    ...toKeys('namespace', namespaces),
    ...toKeys('node', listNodes(labels)),
    ...scopes.flatMap((scope) => listWorkloads(labels).map((name) => toKey('workload', `${scope}/${name}`))),
  ];
}

function formatIdentity(labels: Labels): string {
  const workloads = listWorkloads(labels);
  // The loss of a second member of a StatefulSet, such as a database, is a worse outage.
  const isMember =
    readSeverity({ severity: labels.get('severity')?.[0] }) === 'critical' &&
    readOwn(labels, 'pod').some((pod) => /-\d{1,3}$/.test(pod));
  const kept = [...labels].filter(([name]) => workloads.length === 0 || isMember || !REPLICA_LABEL.test(name));
  return JSON.stringify([[...new Set(workloads)], kept.sort(([a], [b]) => compareText(a, b))]);
}

export function isKind(key: string, kind: KeyKind): boolean {
  return key.startsWith(`${kind}:`);
}

export function isSameCluster(a: readonly string[], b: readonly string[]): boolean {
  return a[0] === b[0];
}

function toKeys(kind: KeyKind, values: readonly string[]): string[] {
  return values.map((value) => toKey(kind, value));
}

function toKey(kind: KeyKind, value: string): string {
  return `${kind}:${computeDigest([value], 10)}`;
}

/** Without `honor_labels`, Prometheus renames a metric's own label to `exported_NAME`. */
export function readOwn(labels: Labels, name: string): readonly string[] {
  return labels.get(`exported_${name}`) ?? labels.get(name) ?? [];
}

export function listNamespaces(labels: Labels): readonly string[] {
  const sources = labels.get('pod') ?? labels.get('service') ?? [];
  const isExporters = sources.some(isExporter) && !OBJECT_LABELS.some((name) => labels.has(name));
  return labels.get('exported_namespace') ?? (isExporters ? [] : (labels.get('namespace') ?? []));
}

/** Returns the names of the Kubernetes objects that an alert may be about. */
export function listObjectNames(labels: Labels): readonly string[] {
  return [
    ...listWorkloads(labels),
    ...OBJECT_LABELS.flatMap((name) => labels.get(name) ?? []),
    ...readOwn(labels, 'pod').filter((pod) => !isExporter(pod)),
    ...listNodes(labels),
  ];
}

export function listWorkloads(labels: Labels): readonly string[] {
  const derived = [
    ...['app', 'service'].flatMap((name) => readOwn(labels, name)),
    ...readOwn(labels, 'pod').map((pod) => pod.replace(POD_SUFFIX, '')),
  ];
  return [
    ...WORKLOAD_LABELS.flatMap((name) => labels.get(name) ?? []),
    ...(labels.get('job_name') ?? []).map((job) => job.replace(/-\d+$/, '')),
    ...derived.filter((name) => !isExporter(name)),
  ];
}

export function listNodes(labels: Labels): readonly string[] {
  const sources = ['job', 'service', 'pod'].flatMap((name) => labels.get(name) ?? []);
  // Only the metrics of kube-state-metrics that have no object in a namespace are about nodes.
  const isExporters =
    sources.some((name) => name.includes('kube-state-metrics')) &&
    (listWorkloads(labels).length > 0 || OBJECT_LABELS.some((name) => labels.has(name)));
  const hosts = sources.some((name) => /^node$|node[-_]exporter/.test(name)) ? (labels.get('instance') ?? []) : [];
  const nodes = labels.get('node') ?? hosts.map((host) => host.replace(/:\d+$/, ''));
  return labels.get('exported_node') ?? (isExporters ? [] : nodes);
}
