import type { MeshEvent } from '../../../protocols/events/event.ts';
import { DEFAULT_CLUSTER_LABEL } from '../../../protocols/events/event-constants.ts';
import { computeDigest } from '../../../protocols/ids.ts';
import { readAlertLabels } from '../../../roles/policy/alerts.ts';

/** What related groups may share, the strongest link first. */
export const LINKS = ['name', 'workload', 'node', 'namespace'] as const;

/** A `label` links no groups, but a new one is news in its group. */
export type KeyKind = 'cluster' | (typeof LINKS)[number] | 'label';

type AlertEvent = Pick<MeshEvent, 'type' | 'data'>;
type Labels = ReadonlyMap<string, readonly string[]>;

/** Keeps the record small. */
const MAX_KEYS = 120;

/** Prometheus adds the `pod`, `service` and `namespace` of these to metrics that are about something else. */
const EXPORTER = /kube-state-metrics|exporter|kubelet|cadvisor|pushgateway/;

const WORKLOAD_LABELS = ['deployment', 'statefulset', 'daemonset', 'cronjob', 'workload'];
/** Objects whose namespace an alert has, even if its `pod` is that of an exporter. */
const OBJECT_LABELS = [
  ...WORKLOAD_LABELS,
  'job_name',
  'persistentvolumeclaim',
  'horizontalpodautoscaler',
  'poddisruptionbudget',
  'resourcequota',
];
/** These differ between the Pods of one workload. */
const REPLICA_LABEL = /^(?:exported_)?(?:pod|pod_ip|uid|id|container_id|instance|node|host|hostname|job_name)$/;
/** A URL may contain a timestamp, and severities are compared by rank. */
const IGNORED_LABELS = ['url', 'severity'];

/** The end of a Pod's name: the hash of a ReplicaSet or the time of a Job, then a random suffix or an ordinal. */
const POD_SUFFIX = /(?:-(?:[b-df-hj-np-tv-xz]{6,10}|(?=[a-z]*\d)[a-z\d]{4,10}))?-[a-z\d]+$/;

/** Returns `KIND:HASH` for everything that an alert group is about. The first key is its cluster. */
export function listAlertKeys(event: AlertEvent, clusterLabel = DEFAULT_CLUSTER_LABEL): string[] {
  const labels = readAlertLabels(event);
  const namespaces = listNamespaces(labels);
  const workloads = listWorkloads(labels);
  const others = [...labels]
    .filter(([name]) => !IGNORED_LABELS.includes(name) && !(workloads.length > 0 && REPLICA_LABEL.test(name)))
    .flatMap(([name, values]) => values.map((value) => `${name}=${value}`));
  // Equal names in different namespaces are different workloads.
  const scopes = namespaces.length > 0 ? namespaces : [''];
  const keys = [
    ...toKeys('cluster', [(labels.get(clusterLabel) ?? []).join()]),
    ...toKeys('name', labels.get('alertname') ?? [event.data.alert?.name ?? ''].filter(Boolean)),
    ...toKeys('namespace', namespaces),
    ...toKeys('node', listNodes(labels)),
    ...scopes.flatMap((scope) => workloads.map((name) => toKey('workload', `${scope}/${name}`))),
    ...toKeys('label', others),
  ];
  return [...new Set(keys)].slice(0, MAX_KEYS);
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
function readOwn(labels: Labels, name: string): readonly string[] {
  return labels.get(`exported_${name}`) ?? labels.get(name) ?? [];
}

function isExporter(name: string): boolean {
  return EXPORTER.test(name);
}

function listNamespaces(labels: Labels): readonly string[] {
  const sources = labels.get('pod') ?? labels.get('service') ?? [];
  const isExporters = sources.some(isExporter) && !OBJECT_LABELS.some((name) => labels.has(name));
  return labels.get('exported_namespace') ?? (isExporters ? [] : (labels.get('namespace') ?? []));
}

function listWorkloads(labels: Labels): readonly string[] {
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

function listNodes(labels: Labels): readonly string[] {
  const sources = ['job', 'service', 'pod'].flatMap((name) => labels.get(name) ?? []);
  // Only the metrics of kube-state-metrics that have no object in a namespace are about nodes.
  const isExporters =
    sources.some((name) => name.includes('kube-state-metrics')) &&
    (listWorkloads(labels).length > 0 || OBJECT_LABELS.some((name) => labels.has(name)));
  const hosts = sources.some((name) => /^node$|node[-_]exporter/.test(name)) ? (labels.get('instance') ?? []) : [];
  const nodes = labels.get('node') ?? hosts.map((host) => host.replace(/:\d+$/, ''));
  return labels.get('exported_node') ?? (isExporters ? [] : nodes);
}
