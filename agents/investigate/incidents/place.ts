import type { AlertPlace } from '#protocols/api/incidents.ts';
import { DEFAULT_CLUSTER_LABEL } from '#protocols/events/event-constants.ts';
import { type Labels, listNamespaces, listNodes, listWorkloads, readOwn } from './keys.ts';
import { isExporter, OBJECT_LABELS } from './labels.ts';

/** Says where alerts fire. Omits the labels of the exporter that has only measured it. */
export function findPlace(alerts: readonly Labels[], clusterLabel = DEFAULT_CLUSTER_LABEL): AlertPlace {
  const collect = (read: (labels: Labels) => readonly string[]) => [...new Set(alerts.flatMap(read))].sort();
  const listObjects = (labels: Labels) => OBJECT_LABELS.flatMap((name) => labels.get(name) ?? []);
  const place = {
    clusters: collect((labels) => labels.get(clusterLabel) ?? []),
    namespaces: collect(listNamespaces),
    workloads: collect((labels) => [listObjects(labels), listWorkloads(labels)].find(({ length }) => length > 0) ?? []),
    pods: collect((labels) => readOwn(labels, 'pod').filter((pod) => !isExporter(pod))),
  };
  const hosts = place.workloads.length > 0 ? [] : collect((labels) => labels.get('instance') ?? []);
  const nodes = collect(listNodes);
  return { ...place, hosts: nodes.length > 0 ? nodes : hosts };
}
