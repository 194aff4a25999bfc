import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { sumBy } from '#lib/sum.ts';
import { compareText } from '#protocols/ids.ts';
import { type ClusterKind, COMMON_KINDS, formatKind } from '#roles/ports/node-tools.ts';
import { formatEvents, readTime } from '../events.ts';
import { listByName } from '../lookups.ts';
import { type Related, readName, type Summary } from '../summaries/summary.ts';
import { SUMMARIES } from '../summaries.ts';
import type { Usage } from '../usage.ts';
import { formatSubject, removeHash, type Subject, toSubject } from './draft.ts';
import type { UnknownKindObject } from './reading/reduce.ts';

/** The kinds whose meaning the checks know. All others are judged by their status alone. */
export const KINDS = {
  pods: 'Pod',
  events: 'Event',
  deployments: 'Deployment',
  statefulsets: 'StatefulSet',
  daemonsets: 'DaemonSet',
  jobs: 'Job',
  cronjobs: 'CronJob',
  services: 'Service',
  ingresses: 'Ingress',
  networkpolicies: 'NetworkPolicy',
  horizontalpodautoscalers: 'HorizontalPodAutoscaler',
  persistentvolumeclaims: 'PersistentVolumeClaim',
  resourcequotas: 'ResourceQuota',
  poddisruptionbudgets: 'PodDisruptionBudget',
  configmaps: 'ConfigMap',
  endpointslices: 'EndpointSlice',
  roles: 'Role',
  rolebindings: 'RoleBinding',
  nodes: 'Node',
  namespaces: 'Namespace',
  persistentvolumes: 'PersistentVolume',
  storageclasses: 'StorageClass',
  ingressclasses: 'IngressClass',
  validatingwebhookconfigurations: 'ValidatingWebhookConfiguration',
  mutatingwebhookconfigurations: 'MutatingWebhookConfiguration',
} as const;
export type Resource = keyof typeof KINDS;

/** Kubernetes adds an ordinal, or random characters without vowels, to the name of a workload. */
const POD_SUFFIX = /^(?:-[b-df-hj-np-tv-z\d]+){1,2}$/;

/** The objects that were read, of some namespaces or of the whole cluster. */
export class Inventory {
  readonly now: number;
  /** By their subjects. */
  readonly others = new Map<string, UnknownKindObject>();
  podUsage: Usage = { items: [] };
  nodeUsage: Usage = { items: [] };
  readonly #objects = new Map<Resource, Map<string, JsonObject[]>>();
  readonly #otherKinds = new Set<string>();
  /** As `pods shop`. An empty namespace stands for all. */
  readonly #complete = new Set<string>();
  #warnings = new Map<string, JsonObject[]>();
  #evictions: JsonObject[] = [];

  constructor(now: number) {
    this.now = now;
  }

  /** @param completes the namespace of which these are all objects, or an empty string for the whole cluster */
  add(resource: Resource, items: readonly JsonObject[], completes?: string): void {
    const byNamespace = this.#objects.getOrInsertComputed(resource, () => new Map());
    for (const [namespace, group] of Map.groupBy(items, readNamespace)) {
      const names = new Set(group.map(readName));
      byNamespace.set(namespace, [
        ...this.list(resource, namespace).filter((each) => !names.has(readName(each))),
        ...group,
      ]);
    }
    if (completes !== undefined) this.#complete.add(`${resource} ${completes}`);
    if (resource !== 'events') return;
    this.#warnings = Map.groupBy(this.list('events'), (event) => formatSubject(readSubject(event)));
    this.#evictions = this.list('events').filter(({ reason }) => reason === 'Evicted');
  }

  addOthers(kind: ClusterKind, others: readonly UnknownKindObject[]): void {
    this.#otherKinds.add(formatKind(kind));
    for (const other of others) this.others.set(formatSubject(toSubject(other.kind, other)), other);
  }

  count(): { kinds: string[]; objects: number } {
    const known = [...this.#objects.keys()];
    const kinds = [...known.map((resource) => formatKind(COMMON_KINDS[resource])), ...this.#otherKinds];
    const objects = sumBy(known, (resource) => this.list(resource).length) + this.others.size;
    return { kinds: kinds.sort(compareText), objects };
  }

  hasRead(resource: Resource): boolean {
    return this.#objects.has(resource);
  }

  list(resource: Resource, namespace?: string): readonly JsonObject[] {
    const byNamespace = this.#objects.get(resource);
    return namespace === undefined ? [...(byNamespace?.values() ?? [])].flat() : (byNamespace?.get(namespace) ?? []);
  }

  find(resource: Resource, namespace: string, name: string): JsonObject | undefined {
    return listByName(this.list(resource, namespace), name)[0];
  }

  /** Only then may a check conclude that an object does not exist. */
  isComplete(resource: Resource, namespace: string): boolean {
    return this.#complete.has(`${resource} `) || this.#complete.has(`${resource} ${namespace}`);
  }

  /** The newest first. */
  listWarnings(subjects: readonly Subject[]): JsonObject[] {
    const events = [...new Set(subjects.map(formatSubject))].flatMap((key) => this.#warnings.get(key) ?? []);
    // A back-off only repeats that something else failed.
    return events.filter(({ reason }) => reason !== 'BackOff').sort((a, b) => compareText(readTime(b), readTime(a)));
  }

  /** Includes those of its Pods that are gone, which only their names connect to it. The newest first. */
  listEvictions({ namespace, name }: Subject): JsonObject[] {
    const own = this.#evictions.filter((event) => {
      const pod = readSubject(event);
      return pod.namespace === namespace && pod.name.startsWith(name) && POD_SUFFIX.test(pod.name.slice(name.length));
    });
    return own.sort((a, b) => compareText(readTime(b), readTime(a)));
  }

  /** Returns lines of evidence. */
  formatWarnings(subjects: readonly Subject[]): string[] {
    return formatEvents(this.listWarnings(subjects))
      .slice(0, 2)
      .map((line) => `event ${line}`);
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

export function readNamespace(object: JsonObject): string {
  return readText(object, 'metadata.namespace');
}

/** The events of a ReplicaSet count as those of its Deployment. */
function readSubject(event: JsonObject): Subject {
  const read = (field: string) => readText(event, `involvedObject.${field}`);
  const subject = { kind: read('kind'), namespace: read('namespace'), name: read('name') };
  return subject.kind === 'ReplicaSet' ? { ...subject, kind: 'Deployment', name: removeHash(subject.name) } : subject;
}
