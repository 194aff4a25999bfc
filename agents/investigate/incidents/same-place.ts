import { DEFAULT_CLUSTER_LABEL } from '#protocols/events/event-constants.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { Alert, AlertLabels } from '#roles/policy/alerts.ts';
import { type Labels, listNamespaces, listObjectNames, listWorkloads, REPLICA_LABEL } from './keys.ts';
import { isExporter } from './labels.ts';

/** Besides those of a replica, these labels differ between the firings of one alert, as after a rollout. */
const FIRING_LABEL =
  /^(?:severity|priority|replicaset|image|image_id|version|revision|pod_template_hash|controller_revision_hash|prometheus_replica|__\w+)$/;

/** These say which rule or scrape has noticed a problem, and not where it is. */
const SOURCE_LABEL = /^(?:alertname|job|endpoint|container|metrics_path)$/;

/** Returns a hash of an alert's name, cluster, namespace and workload. Without a workload, its node or target counts. */
export function computeRecallKey(own: AlertLabels, clusterLabel = DEFAULT_CLUSTER_LABEL): string {
  const parts = [own.alertname, own[clusterLabel], listNamespaces(toLists(own)), listSubjects(own) ?? listTarget(own)];
  return computeDigest([JSON.stringify(parts)], 20);
}

/** Returns a hash of the labels that all firings of an alert have, such as its environment and its tenant. */
export function digestLabels(labels: AlertLabels): string {
  return computeDigest(listLastingLabels(labels).sort().flat(), 20);
}

/** Returns a test for whether an alert is about the same workload or host as one of these, and contradicts it in no label. */
export function matchSamePlace(alerts: readonly Alert[]): (alert: Alert) => boolean {
  const entries = alerts.flatMap(({ labels }) => listPlaces(labels).map((subject) => ({ subject, labels })));
  const bySubject = Map.groupBy(entries, ({ subject }) => subject);
  return ({ labels }) =>
    listPlaces(labels).some((subject) => bySubject.get(subject)?.some((each) => agree(labels, each.labels)));
}

function agree(own: AlertLabels, other: AlertLabels): boolean {
  const theirs = new Map(listPlaceLabels(other));
  return listPlaceLabels(own).every(([name, value]) => (theirs.get(name) ?? value) === value);
}

/** Returns the labels that say where an alert fires, apart from those of a replica. */
export function listPlaceLabels(labels: AlertLabels): [string, string][] {
  return listLastingLabels(labels).filter(([name, value]) => !SOURCE_LABEL.test(name) && !isExporter(value));
}

/** Every change in a storm compares all its alerts again. */
const PLACES = new WeakMap<AlertLabels, readonly string[]>();

function listPlaces(labels: AlertLabels): readonly string[] {
  const { namespace, alertname = '' } = labels;
  // Two alerts that name no place have only their names in common.
  return PLACES.getOrInsertComputed(
    labels,
    () => listSubjects(labels) ?? [listTarget(labels).join('') || namespace || alertname],
  );
}

/** Returns the workloads of an alert, or else its other Kubernetes objects. */
function listSubjects(own: AlertLabels): string[] | undefined {
  const labels = toLists(own);
  const names = [listWorkloads(labels), listObjectNames(labels)].find(({ length }) => length > 0);
  return names && [...new Set(names)].sort();
}

function listTarget({ job = '', instance = '' }: Partial<AlertLabels>): string[] {
  return [...new Set([job, instance])].sort();
}

function listLastingLabels(labels: AlertLabels): [string, string][] {
  return Object.entries(labels).filter(([name]) => !REPLICA_LABEL.test(name) && !FIRING_LABEL.test(name));
}

function toLists(labels: AlertLabels): Labels {
  return new Map(Object.entries(labels).map(([name, value]) => [name, [value]]));
}
