import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { compareText } from '#protocols/ids.ts';
import { type ClusterReader, COMMON_KINDS, formatKind } from '#roles/ports/node-tools.ts';
import { formatEvents, readTime } from '../events.ts';
import type { Related, Summary } from '../summaries/summary.ts';
import { SUMMARIES } from '../summaries.ts';
import { loadUsage, type Usage } from '../usage.ts';
import { formatSubject, removeHash, type Subject } from './draft.ts';
import type { Gaps } from './gaps.ts';

const RESOURCES = [
  'pods',
  'events',
  'deployments',
  'statefulsets',
  'daemonsets',
  'jobs',
  'cronjobs',
  'services',
  'ingresses',
  'networkpolicies',
  'horizontalpodautoscalers',
  'persistentvolumeclaims',
  'resourcequotas',
  'nodes',
  'persistentvolumes',
  'storageclasses',
] as const;
export type Resource = (typeof RESOURCES)[number];

/** The objects of some namespaces or of the whole cluster, from one list of each kind. */
export class Inventory {
  readonly now: number;
  podUsage: Usage = { items: [] };
  nodeUsage: Usage = { items: [] };
  readonly #objects = new Map<Resource, Map<string, JsonObject[]>>();
  /** As `pods shop`. An empty namespace stands for all. */
  readonly #complete = new Set<string>();
  #warnings = new Map<string, JsonObject[]>();

  constructor(now: number) {
    this.now = now;
  }

  async load(namespaces: readonly string[], cluster: ClusterReader, signal: AbortSignal, gaps: Gaps): Promise<void> {
    const loadKind = async (resource: Resource) => {
      const scopes = COMMON_KINDS[resource].isNamespaced && namespaces.length > 0 ? namespaces : [undefined];
      const fieldSelector = resource === 'events' ? 'type=Warning' : undefined;
      const lists = await Promise.all(
        scopes.map(async (namespace) => {
          const subject = scopes.length > 1 ? `${resource} of ${namespace}` : resource;
          const list = await gaps.read(subject, signal, cluster.list({ resource, namespace, fieldSelector }, signal));
          if (list?.cut) gaps.add(subject, 'there are too many, so only some were read');
          else if (list) this.#complete.add(`${resource} ${namespace ?? ''}`);
          return list?.items;
        }),
      );
      const items = lists.flatMap((list) => list ?? []);
      if (lists.some(Boolean)) this.#objects.set(resource, Map.groupBy(items, readNamespace));
    };
    // Many clusters have no metrics API, so its absence is no gap.
    const loadUsages = async () => {
      const scopes = namespaces.length > 0 ? namespaces : [undefined];
      const [nodes, ...pods] = await Promise.all([
        loadUsage(undefined, cluster, signal, 'nodemetrics'),
        ...scopes.map((namespace) => loadUsage(namespace, cluster, signal)),
      ]);
      [this.nodeUsage, this.podUsage] = [nodes, { items: pods.flatMap(({ items }) => items) }];
    };
    await Promise.all([...RESOURCES.map(loadKind), gaps.read('metrics', signal, loadUsages())]);
    this.#warnings = Map.groupBy(this.list('events'), (event) => formatSubject(readSubject(event)));
  }

  hasRead(resource: Resource): boolean {
    return this.#objects.has(resource);
  }

  list(resource: Resource, namespace?: string): readonly JsonObject[] {
    const byNamespace = this.#objects.get(resource);
    return namespace === undefined ? [...(byNamespace?.values() ?? [])].flat() : (byNamespace?.get(namespace) ?? []);
  }

  /** Only then may a check conclude that an object does not exist. */
  isComplete(resource: Resource, namespace: string): boolean {
    return this.#complete.has(`${resource} `) || this.#complete.has(`${resource} ${namespace}`);
  }

  /** The newest first. */
  listWarnings(subjects: readonly Subject[]): JsonObject[] {
    const events = subjects.flatMap((subject) => this.#warnings.get(formatSubject(subject)) ?? []);
    // A back-off only repeats that something else failed.
    return events.filter(({ reason }) => reason !== 'BackOff').sort((a, b) => compareText(readTime(b), readTime(a)));
  }

  formatWarnings(subjects: readonly Subject[], max = 2): string[] {
    return formatEvents(this.listWarnings(subjects)).slice(0, max);
  }

  /** Returns what `kube_list` shows. */
  summarize(resource: Resource, object: JsonObject): Summary {
    const namespace = readNamespace(object);
    const related: Related = Object.fromEntries(
      (['pods', 'services'] as const).flatMap((each) =>
        this.isComplete(each, namespace) ? [[each, this.list(each, namespace)]] : [],
      ),
    );
    return SUMMARIES.get(formatKind(COMMON_KINDS[resource]))?.summarize(object, related, this.now) ?? { text: '' };
  }
}

function readNamespace(object: JsonObject): string {
  return readText(object, 'metadata.namespace');
}

/** The events of a ReplicaSet count as those of its Deployment. */
function readSubject(event: JsonObject): Subject {
  const read = (field: string) => readText(event, `involvedObject.${field}`);
  const subject = { kind: read('kind'), namespace: read('namespace'), name: read('name') };
  return subject.kind === 'ReplicaSet' ? { ...subject, kind: 'Deployment', name: removeHash(subject.name) } : subject;
}
