import { compareText } from '#protocols/ids.ts';
import type { AlertLabels } from '#roles/policy/alerts.ts';

/** Prometheus adds the `pod`, `service` and `namespace` of these to metrics that are about something else. */
const EXPORTER = /kube-state-metrics|exporter|kubelet|cadvisor|pushgateway/;

export const WORKLOAD_LABELS = ['deployment', 'statefulset', 'daemonset', 'cronjob', 'workload'];

/** Objects whose namespace an alert has, even if its `pod` is that of an exporter. */
export const OBJECT_LABELS = [
  ...WORKLOAD_LABELS,
  'job_name',
  'persistentvolumeclaim',
  'horizontalpodautoscaler',
  'poddisruptionbudget',
  'resourcequota',
];

export function isExporter(name: string): boolean {
  return EXPORTER.test(name);
}

const SUBJECT_LABELS = [...OBJECT_LABELS, 'service', 'app', 'pod', 'node', 'instance'];
const FIRST_LABELS = ['namespace', ...SUBJECT_LABELS, 'cluster'];
const OMITTED_LABELS = ['alertname', 'severity', 'prometheus', 'metrics_path', 'uid'];

/** Returns `name=value` for the labels that say what an alert is about, its namespace and workload first. */
export function listTellingLabels(labels: AlertLabels): string[] {
  const all = Object.entries(labels).filter(([name]) => !OMITTED_LABELS.includes(name));
  const source = `${labels.job} ${labels.service}`;
  const isExporters = ([name, value]: readonly [string, string]) =>
    name === 'instance' || name === 'endpoint'
      ? source.includes('kube-state-metrics')
      : (['job', 'service'].includes(name) && isExporter(value)) || value.includes('kube-state-metrics');
  const own = all.filter((label) => !isExporters(label));
  const rank = (name: string) => FIRST_LABELS.indexOf(name.replace(/^exported_/, '')) + 1 || FIRST_LABELS.length + 1;
  // Without another subject, the alert is about the exporter.
  return (own.some(([name]) => SUBJECT_LABELS.includes(name) || name.startsWith('exported_')) ? own : all)
    .sort(([a], [b]) => rank(a) - rank(b) || compareText(a, b))
    .map(([name, value]) => `${name}=${value}`);
}
