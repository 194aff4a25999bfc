import { readObject, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { type ClusterKind, type ClusterReader, formatKind } from '#roles/ports/node-tools.ts';
import { formatEvent } from './events.ts';
import { listAll } from './list-all.ts';
import { ACCESS_SUMMARIES } from './summaries/access.ts';
import { CAPACITY_SUMMARIES } from './summaries/capacity.ts';
import { NETWORK_SUMMARIES } from './summaries/network.ts';
import { ROUTING_SUMMARIES } from './summaries/routing.ts';
import type { Summarizer, Summary } from './summaries/summary.ts';
import { summarizeUnknownKind } from './summaries/unknown-kind.ts';
import { WORKLOAD_SUMMARIES } from './summaries/workloads.ts';

/** Kinds that the general summary suits, and whose specification can be shown. */
const PLAIN_KINDS = [
  'namespaces',
  'apiservices.apiregistration.k8s.io',
  'csidrivers.storage.k8s.io',
  'csinodes.storage.k8s.io',
  'leases.coordination.k8s.io',
  'referencegrants.gateway.networking.k8s.io',
  'runtimeclasses.node.k8s.io',
  'validatingadmissionpolicies.admissionregistration.k8s.io',
  'validatingadmissionpolicybindings.admissionregistration.k8s.io',
];

/** Before you add a kind, check that `withholdValues` knows all its free-form fields: the others are shown. */
export const SUMMARIES: ReadonlyMap<string, Summarizer> = new Map(
  Object.entries<Summarizer>({
    ...WORKLOAD_SUMMARIES,
    ...NETWORK_SUMMARIES,
    ...ROUTING_SUMMARIES,
    ...ACCESS_SUMMARIES,
    ...CAPACITY_SUMMARIES,
    configmaps: {
      summarize: (map) => ({
        text: `keys [${Object.keys({ ...readObject(map, 'data'), ...readObject(map, 'binaryData') }).join(', ')}]`,
      }),
    },
    events: { summarize: (event) => ({ text: formatEvent(event), isUnhealthy: event.type === 'Warning' }) },
    ...Object.fromEntries(PLAIN_KINDS.map((kind) => [kind, { summarize: summarizeUnknownKind }])),
  }),
);

interface LoadedSummarizer {
  readonly summarize: (object: JsonObject, now: number) => Summary;
  readonly notes: readonly string[];
}

/** Reads the objects that the summaries of a kind refer to, such as the Pods that Services select. */
export async function loadSummarizer(
  kind: ClusterKind,
  namespace: string | undefined,
  cluster: ClusterReader,
  signal: AbortSignal,
): Promise<LoadedSummarizer> {
  const { related = [], summarize = summarizeUnknownKind } = SUMMARIES.get(formatKind(kind)) ?? {};
  const readNamespace = (object: JsonObject) => readText(object, 'metadata.namespace');
  const lists = await Promise.all(
    related.map(async (resource) => {
      const items = await listAll({ resource, namespace }, cluster, signal);
      return { resource, byNamespace: items && Map.groupBy(items, readNamespace) };
    }),
  );
  const findRelated = (object: JsonObject) =>
    lists.map(({ resource, byNamespace }) => [
      resource,
      byNamespace && (byNamespace.get('') ?? byNamespace.get(readNamespace(object)) ?? []),
    ]);
  const unread = lists.filter(({ byNamespace }) => byNamespace === undefined).map(({ resource }) => resource);
  return {
    summarize: (object, now) => summarize(object, Object.fromEntries(findRelated(object)), now),
    notes: unread.length > 0 ? [`Not checked against ${unread.join(' and ')}, which could not all be read.`] : [],
  };
}
